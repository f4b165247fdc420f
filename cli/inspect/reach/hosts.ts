import { routesOf } from "./routes";
import {
  allResourcesOf,
  type Block,
  blocksOf,
  listOf,
  referenceOf,
  referencesOf,
  resourcesOf,
  type Template,
  type TemplateResource,
} from "../../../client/stacks/template";

/** An instance, a network interface or a load balancer, which sends and receives packets. */
export interface Host {
  /** Address of its resource. */
  readonly address: string;
  /** Its security groups, sorted. */
  readonly groups: readonly string[];
  /** Ranges of its private addresses; empty if the template does not define them. */
  readonly ranges: readonly string[];
  /** Whether packets from the internet are routed to it. */
  readonly isPublic: boolean;
  /** Whether its packets are routed to the internet. */
  readonly hasWayOut: boolean;
}

/** Types of resources whose use of security groups is known here. */
const KNOWN = [
  "aws_instance",
  "aws_network_interface",
  "aws_lb",
  "aws_vpc_security_group_ingress_rule",
  "aws_vpc_security_group_egress_rule",
  "aws_security_group_rule",
  "aws_security_group",
  "aws_default_security_group",
  // Databases appear as their security groups.
  "aws_db_instance",
  "aws_rds_cluster",
  "aws_elasticache_cluster",
  "aws_elasticache_replication_group",
];

/** Arguments that give a resource security groups, also inside its blocks. */
const GROUP_ARGUMENTS = [
  "security_groups",
  "vpc_security_group_ids",
  "security_group_ids",
  "security_group_id",
];

/**
 * Every host of a template.
 *
 * @throws Error if a resource uses security groups in a way that is not known here
 */
export function hostsOf(template: Template): Host[] {
  refuseUnknown(template);
  return [
    ...resourcesOf(template, "aws_instance").flatMap((host) => instanceHost(template, host)),
    ...resourcesOf(template, "aws_network_interface").map((host) => interfaceHost(template, host)),
    ...resourcesOf(template, "aws_lb").map((host) => balancerHost(template, host)),
  ];
}

function refuseUnknown(template: Template): void {
  for (const { type, address, args } of allResourcesOf(template)) {
    const used = KNOWN.includes(type) ? undefined : groupArgument(args);
    if (used !== undefined) {
      throw new Error(
        `${address} has '${used}', but reach does not know who can connect to a resource of the type ${type}`,
      );
    }
  }
  for (const { address, args } of resourcesOf(template, "aws_lb")) {
    if (listOf(args.security_groups).length === 0) {
      throw new Error(
        `${address} must have security groups, got none; add them, because without any it is unknown who can connect`,
      );
    }
  }
}

function groupArgument(block: unknown): string | undefined {
  if (typeof block !== "object" || block === null) return undefined;
  const found = GROUP_ARGUMENTS.find((name) => (block as Block)[name] !== undefined);
  return found ?? Object.values(block).map(groupArgument).find(Boolean);
}

function instanceHost(template: Template, { address, args }: TemplateResource): Host | [] {
  // An interface that outlives its instance is a host itself.
  if ((args.primary_network_interface ?? args.network_interface) !== undefined) return [];
  const requested = args.associate_public_ip_address ?? subnetGivesAddress(template, args.subnet_id);
  const isAddressed =
    requested === true || hasElasticIp(template, "instance", address) || hasIpv6(template, args);
  return {
    address,
    groups: groupsOf(template, args.vpc_security_group_ids, args.security_groups),
    ...whereabouts(template, args.private_ip, args.subnet_id, isAddressed),
  };
}

function interfaceHost(template: Template, { address, args }: TemplateResource): Host {
  const isAddressed = hasElasticIp(template, "network_interface", address) || hasIpv6(template, args);
  const groups = groupsOf(template, args.security_groups);
  const literals = Array.isArray(args.private_ips) ? args.private_ips[0] : undefined;
  return { address, groups, ...whereabouts(template, literals, args.subnet_id, isAddressed) };
}

function balancerHost(template: Template, { address, args }: TemplateResource): Host {
  const ids = [...listOf(args.subnets), ...blocksOf(args.subnet_mapping).map(({ subnet_id }) => subnet_id)];
  const subnets = (ids.length > 0 ? ids : [undefined]).map((subnet) =>
    whereabouts(template, undefined, subnet, args.internal !== true),
  );
  return {
    address,
    groups: groupsOf(template, args.security_groups),
    ranges: subnets.flatMap(({ ranges }) => ranges),
    isPublic: subnets.some(({ isPublic }) => isPublic),
    hasWayOut: subnets.some(({ hasWayOut }) => hasWayOut),
  };
}

/** Security groups of a host: the VPC's default one if the host names none. */
function groupsOf(template: Template, ...lists: readonly unknown[]): string[] {
  const named = lists.flatMap(referencesOf);
  const defaults = resourcesOf(template, "aws_default_security_group").map(({ address }) => address);
  if (named.length > 0) return named.sort();
  return defaults.length === 1 ? defaults : ["a default security group"];
}

/** Whether a host has IPv6 addresses, which are all public. */
function hasIpv6(template: Template, args: Block): boolean {
  const inSubnet = subnetOf(template, referenceOf(args.subnet_id))?.args.assign_ipv6_address_on_creation;
  return (
    [args.ipv6_address_count, args.ipv6_addresses, args.ipv6_address_list].some(Boolean) || inSubnet === true
  );
}

function whereabouts(template: Template, privateIp: unknown, subnetId: unknown, isAddressed: boolean) {
  const subnet = referenceOf(subnetId);
  const routes = routesOf(template, subnet);
  return {
    ranges: rangesOf(template, privateIp, subnet),
    isPublic: isAddressed && routes.internet,
    hasWayOut: (isAddressed && routes.internet) || routes.outOnly,
  };
}

function rangesOf(template: Template, privateIp: unknown, subnet: string): string[] {
  if (typeof privateIp === "string" && !privateIp.includes("${")) return [`${privateIp}/32`];
  const range = subnetOf(template, subnet)?.args.cidr_block;
  return typeof range === "string" && !range.includes("${") ? [range] : [];
}

/** Whether a subnet gives its machines public addresses. True for subnets outside the template, because they may do so. */
function subnetGivesAddress(template: Template, subnetId: unknown): boolean {
  const subnet = subnetOf(template, referenceOf(subnetId));
  return subnet === undefined || (subnet.args.map_public_ip_on_launch ?? false) !== false;
}

function subnetOf(template: Template, reference: string): TemplateResource | undefined {
  return resourcesOf(template, "aws_subnet").find(({ address }) => address === reference);
}

function hasElasticIp(template: Template, argument: string, address: string): boolean {
  return resourcesOf(template, "aws_eip", "aws_eip_association").some(({ args }) =>
    [args[argument], args[`${argument}_id`]].map(referenceOf).includes(address),
  );
}
