import { randomBytes } from "node:crypto";

import { sha256 } from "../../../../lib/contracts/hash";
import type { Cloud } from "../cloud";
import { CloudError } from "../problem";
import type { Rules, Settings, World } from "../rules";
import { blocksIn, type Computed, type Fields, type Value } from "../value";
import { vpcOf } from "./addresses";
import { text, texts } from "./checks";
import { refuseDualStack } from "./ipv6";
import { hasInternetGateway } from "./internet-gateway";
import { arn, newName } from "./naming";
import { regionOf } from "./searches";
import { refuseForeignGroups } from "./security-group";

/** Zones of Route 53 in which AWS keeps the names of application and network load balancers of eu-west-1. */
const [APPLICATION_ZONE, NETWORK_ZONE] = ["Z32O12XQLNTSW2", "Z2IFOLAFXWLO4F"];

/** Arguments whose change the provider ignores for other types. The recorded rules are those of an application load balancer. */
const APPLICATION_ONLY = [
  "client_keep_alive",
  "desync_mitigation_mode",
  "drop_invalid_header_fields",
  "enable_http2",
  "enable_tls_version_and_cipher_suite_headers",
  "enable_waf_fail_open",
  "enable_xff_client_port",
  "idle_timeout",
  "preserve_host_header",
  "xff_header_processing_mode",
];

/**
 * Protocols of the target groups to which a listener of a network load balancer can forward.
 *
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/network/load-balancer-target-groups.html
 */
const CARRIED: Readonly<Record<string, readonly string[]>> = {
  TCP: ["TCP", "TCP_UDP"],
  UDP: ["UDP", "TCP_UDP"],
  TCP_UDP: ["TCP_UDP"],
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/lb */
export const LOAD_BALANCER: Rules = {
  plan: ({ prior, planned }) => {
    if (prior === null || planned.load_balancer_type === "application") return [];
    for (const name of APPLICATION_ONLY) if (name in planned) planned[name] = prior[name] ?? null;
    return [];
  },
  create: createBalancer,
  update: (_, after, world) => {
    refuseDualStack(after, world);
    return {};
  },
  remove: ({ enable_deletion_protection, id }) => {
    if (enable_deletion_protection !== true) return;
    throw new CloudError(
      "OperationNotPermitted",
      `Load balancer '${id}' cannot be deleted because deletion protection is enabled`,
    );
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/lb_target_group */
export const TARGET_GROUP: Rules = {
  plan: ({ prior, planned }) => {
    // The provider ignores its change for the protocols of other load balancers.
    if (prior !== null && planned.protocol !== "HTTP" && planned.protocol !== "HTTPS")
      planned.protocol_version = prior.protocol_version ?? null;
    return [];
  },
  create: (object, world) => {
    const name = resourceName("tf-", object);
    return { ...balancingIdentity(`targetgroup/${name}/${someHex()}`, world), name };
  },
  remove: ({ id }, { cloud }) => {
    const users = ["aws_lb_listener", "aws_lb_listener_rule"].flatMap((type) => cloud.objects(type));
    if (!users.some((one) => targetGroups(one).includes(id))) return;
    throw new CloudError("ResourceInUse", `Target group '${id}' is currently in use by a listener or a rule`);
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/lb_listener */
export const LISTENER: Rules = {
  create: (object, world) => {
    refuseListener(object, world);
    const balancer = (text(object.load_balancer_arn) ?? "").replace(/^.*:loadbalancer\//, "listener/");
    return { ...balancingIdentity(`${balancer}/${someHex()}`, world), ...tlsOf(object) };
  },
  update: (before, after, world) => {
    refuseListener({ ...after, id: before.id }, world);
    return tlsOf(after);
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/lb_listener_rule */
export const LISTENER_RULE: Rules = {
  // The recorded format is IPv4, but the provider takes both families.
  limits: { "condition.source_ip.values": {} },
  create: (object, world) => {
    const listener = (text(object.listener_arn) ?? "").replace(/^.*:listener\//, "listener-rule/");
    return { ...balancingIdentity(`${listener}/${someHex()}`, world), priority: priorityOf(object, world) };
  },
  update: (before, after, world) => ({ priority: priorityOf({ ...after, id: before.id }, world) }),
};

/**
 * A listener by its ARN. One that the cloud does not have serves HTTPS, because a stack may name a real one.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/data-sources/lb_listener
 */
export function listenerByArn(config: Fields, _: Settings, cloud: Cloud): Computed {
  const id = text(config.arn) ?? "aws_lb_listener";
  const balancer = text(config.load_balancer_arn) ?? id.replace(/:listener\/(.*)\/\w+$/, ":loadbalancer/$1");
  const found: Fields = cloud.get("aws_lb_listener", id) ?? config;
  const port = Number(found.port ?? 443);
  const protocol = text(found.protocol) ?? (port === 80 ? "HTTP" : "HTTPS");
  return { id, arn: id, protocol, port, load_balancer_arn: balancer };
}

/**
 * A load balancer by its ARN. One that the cloud does not have gets AWS's defaults.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/data-sources/lb
 */
export function balancerByArn(config: Fields, settings: Settings, cloud: Cloud): Computed {
  const id = text(config.arn) ?? "aws_lb";
  const [hash, found]: [string, Fields] = [sha256(id), cloud.get("aws_lb", id) ?? {}];
  return {
    id,
    arn: id,
    dns_name:
      text(found.dns_name) ?? `existing-${hash.slice(0, 8)}.${regionOf(config, settings)}.elb.amazonaws.com`,
    zone_id: text(found.zone_id) ?? APPLICATION_ZONE,
    security_groups: texts(found.security_groups ?? [`sg-${hash.slice(0, 17)}`]),
    xff_header_processing_mode: text(found.xff_header_processing_mode) ?? "append",
  };
}

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/lb_target_group_attachment */
export const TARGET: Rules = {
  create: (object, world) => {
    const group = text(object.target_group_arn) ?? "";
    const target = text(object.target_id) ?? "";
    const vpc = vpcOf(world.cloud.get("aws_instance", target)?.subnet_id, world);
    const own = world.cloud.get("aws_lb_target_group", group)?.vpc_id;
    if (vpc !== undefined && own !== undefined && vpc !== own) {
      throw new CloudError(
        "InvalidTarget",
        `The following targets are not in the target group VPC '${String(own)}': '${target}'`,
      );
    }
    return { id: newName(`${group}-`) };
  },
};

/** @see https://docs.aws.amazon.com/elasticloadbalancing/latest/APIReference/API_CreateLoadBalancer.html */
function createBalancer(object: Fields, world: World): Computed {
  const { cloud, region } = world;
  refuseDualStack(object, world);
  const name = resourceName("tf-lb-", object);
  const subnets = texts(object.subnets);
  const vpc = vpcOf(subnets[0], world);
  refuseForeignGroups(texts(object.security_groups), vpc, world);
  if (cloud.objects("aws_lb").some((other) => other.name === name)) {
    throw new CloudError(
      "DuplicateLoadBalancerName",
      `A load balancer with the same name '${name}' exists, but with different settings`,
    );
  }
  const zones = subnets.map((subnet) => cloud.get("aws_subnet", subnet)?.availability_zone ?? subnet);
  if (object.load_balancer_type === "application" && new Set(zones).size < 2) {
    throw new CloudError(
      "ValidationError",
      "At least two subnets in two different Availability Zones must be specified",
    );
  }
  const internal = object.internal === true;
  if (!internal && vpc !== undefined && !hasInternetGateway(vpc, world)) {
    throw new CloudError("InvalidSubnet", `VPC ${vpc} has no internet gateway`);
  }
  const isNetwork = object.load_balancer_type === "network";
  const hex = someHex();
  const suffix = `${isNetwork ? "net" : "app"}/${name}/${hex}`;
  return {
    ...balancingIdentity(`loadbalancer/${suffix}`, world),
    arn_suffix: suffix,
    name,
    dns_name: isNetwork
      ? `${name}-${hex}.elb.${region}.amazonaws.com`
      : `${internal ? "internal-" : ""}${name}-${randomBytes(4).readUInt32BE()}.${region}.elb.amazonaws.com`,
    zone_id: isNetwork ? NETWORK_ZONE : APPLICATION_ZONE,
    vpc_id: vpc ?? "",
    internal,
    ip_address_type: "ipv4",
    enable_cross_zone_load_balancing: !isNetwork || object.enable_cross_zone_load_balancing === true,
  };
}

function refuseListener(object: Fields, { cloud }: World): void {
  const same = cloud
    .objects("aws_lb_listener")
    .filter(
      ({ id, load_balancer_arn }) => id !== object.id && load_balancer_arn === object.load_balancer_arn,
    );
  if (same.some(({ port }) => port === object.port)) {
    throw new CloudError(
      "DuplicateListener",
      "A listener already exists on this port for this load balancer",
    );
  }
  const groups = targetGroups(object).map((id) => cloud.get("aws_lb_target_group", text(id) ?? ""));
  const carried = CARRIED[text(object.protocol) ?? ""];
  if (
    carried !== undefined &&
    groups.some((group) => group !== undefined && !carried.includes(text(group.protocol) ?? ""))
  ) {
    throw new CloudError(
      "IncompatibleProtocols",
      "The listener and the target group have incompatible protocols",
    );
  }
  if (object.protocol === "HTTPS" && text(object.certificate_arn) === undefined) {
    throw new CloudError("ValidationError", "A certificate must be specified for HTTPS listeners");
  }
}

/** The priority of a rule that AWS accepts. Without one, the provider puts it after all others. */
function priorityOf(rule: Fields, { cloud }: World): number {
  const values = blocksIn(rule.condition).flatMap(({ host_header, path_pattern, source_ip }) =>
    [host_header, path_pattern, source_ip].flatMap(blocksIn).flatMap((one) => texts(one.values)),
  );
  if (values.length > 5)
    throw new CloudError("ValidationError", "A rule can only have '5' condition values and regex values");
  const taken = cloud
    .objects("aws_lb_listener_rule")
    .filter(({ id, listener_arn }) => id !== rule.id && listener_arn === rule.listener_arn)
    .map(({ priority }) => Number(priority));
  const priority = typeof rule.priority === "number" ? rule.priority : Math.max(0, ...taken) + 1;
  if (taken.includes(priority))
    throw new CloudError("PriorityInUse", `Priority '${priority}' is currently in use`);
  return priority;
}

function tlsOf({ protocol, ssl_policy }: Fields): Computed {
  return { ssl_policy: protocol === "HTTPS" ? (text(ssl_policy) ?? "ELBSecurityPolicy-2016-08") : "" };
}

function targetGroups({ action, default_action = action }: Fields): Value[] {
  return blocksIn(default_action).flatMap(({ target_group_arn }) => target_group_arn ?? []);
}

/** Id and ARN of a resource of load balancing. Both are the same. */
function balancingIdentity(resource: string, world: World): { id: string; arn: string } {
  const id = arn("elasticloadbalancing", world, resource);
  return { id, arn: id };
}

/** The name that the user has set, or one of at most 32 characters that the provider generates. */
function resourceName(prefix: string, object: Fields): string {
  return text(object.name) ?? newName(text(object.name_prefix) ?? prefix).slice(0, 32);
}

function someHex(): string {
  return randomBytes(8).toString("hex");
}
