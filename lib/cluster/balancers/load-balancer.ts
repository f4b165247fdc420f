import { LbListener as AwsListener } from "@cdktf/provider-aws/lib/lb-listener";
import { LbTargetGroup as AwsTargetGroup } from "@cdktf/provider-aws/lib/lb-target-group";
import { LbTargetGroupAttachment as AwsTargetGroupAttachment } from "@cdktf/provider-aws/lib/lb-target-group-attachment";
import { Route53Record as AwsRoute53Record } from "@cdktf/provider-aws/lib/route53-record";
import { Construct } from "constructs";
import { ROUTER_HEALTH_PATH } from "../../contracts/router";
import { ValidationError } from "../../errors";
import { validateCidrs } from "../../network/cidr-checks";
import { byFamily } from "../../network/ipv6";
import { Network } from "../../network/network";
import { followProvider } from "../../private/aws-provider";
import { requireAwsProvider } from "../../private/aws-provider-version";
import { checkedProps } from "../../private/checked-props";
import {
  aliasOf,
  APPLICATION_BALANCER,
  type Balancer,
  BalancerParts,
  DOMAIN_NAME,
  healthCheck,
} from "./balancer-parts";
import { validateOpenPort } from "../../access/firewall/firewall";
import { JoinedListener, validateListener } from "./joined-listener";
import type { LoadBalancerProps } from "./load-balancer-props";
import { ROUTER_PORTS, SSH_PORT } from "../../contracts/ports";
import { invalid, shown, validateForm, validateIdentifier } from "../../private/value-checks";
import { preservePath } from "../../private/rename-guard";

/**
 * Security policy that the AWS console suggests: TLS 1.3 and 1.2, only with ciphers that have forward secrecy.
 *
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/application/describe-ssl-policies.html
 */
const TLS_POLICY = "ELBSecurityPolicy-TLS13-1-2-Res-2021-06";

/**
 * An application load balancer that forwards requests to one port of all agents of a cluster. It costs about $26 a month.
 *
 * An agent gets no requests after 2 failed checks, 10 seconds apart. If all fail, all get requests. HTTPS uses TLS 1.2 and 1.3.
 *
 * Creating or deleting it takes some minutes. Your certificate, zone and log bucket stay. It has no web firewall, and no deletion
 * protection, so that one destroy removes everything.
 *
 * With `listener`, it adds rules to a load balancer of your own instead, and a destroy removes only those and the target group.
 */
export class LoadBalancer extends Construct {
  /** URL of the load balancer, like `https://shop.example.com`. */
  public readonly url: string;
  /** DNS name that AWS gives the load balancer. */
  public readonly dnsName: string;
  /** Id of AWS's Route 53 zone for `dnsName`, which an alias record needs. */
  public readonly zoneId: string;
  /** ARN of the load balancer, as for a web firewall. */
  public readonly arn: string;
  /** ARN of the listener that forwards to the agents: that for HTTPS if there is one. */
  public readonly listenerArn: string;
  /** ARN of the target group with the agents. */
  public readonly targetGroupArn: string;
  readonly #props: LoadBalancerProps;

  constructor(scope: Construct, id: string, props: LoadBalancerProps) {
    super(scope, id);
    this.#props = props = checkedProps(this, "LoadBalancerProps", props);
    validateLoadBalancer(this, props);
    requireAwsProvider(this);
    followProvider(this, props.cluster, props.provider);
    const { cluster, port } = props;
    preservePath(this, [`balancer ${cluster.clusterName} ${port}`]);
    const joined = props.listener === undefined ? undefined : new JoinedListener(this, "Joined", props);
    const isHttps = joined?.isHttps ?? props.certificateArn !== undefined;
    this.#register(isHttps, joined);
    const parts = joined?.parts ?? new BalancerParts(this, cluster, APPLICATION_BALANCER);
    const balancer = joined?.balancer ?? this.#createBalancer(parts);
    this.targetGroupArn = this.#createTargets(joined ?? this, parts);
    joined?.forward(this.targetGroupArn, leadsToRouters(props));
    this.listenerArn = joined?.listenerArn ?? this.#listen(balancer, parts);
    this.#nameIt(balancer);
    this.dnsName = balancer.dnsName;
    this.zoneId = balancer.zoneId;
    this.arn = balancer.arn;
    this.url = `${isHttps ? "https" : "http"}://${props.domainName ?? this.dnsName}`;
    cluster._registry.output.addUrl(this, this.url, joined?.isInternal ?? props.internetFacing === false);
    if (leadsToRouters(props)) cluster._routers.addUrl(this, this.url);
  }

  /** Tells the cluster to which port of its agents it forwards. */
  #register(isHttps: boolean, joined?: JoinedListener): void {
    const props = this.#props;
    const { cluster, port, cidrs } = props;
    const { exposure, servedPorts } = cluster._registry;
    servedPorts.add(port);
    cluster._routers.balancedPorts.add(port);
    exposure.open(this, { port, cidrs, via: "load balancer", name: this.node.path });
    // Other machines may be in the group of a balancer that is not ours.
    if (joined) exposure.open(this, { port, cidrs: [], via: "security group", name: this.node.id });
    if (leadsToRouters(props)) {
      const { vpcCidr, secondaryCidrs = [] } = cluster.network;
      cluster._routers.putBehind(this, { proxies: [vpcCidr, ...secondaryCidrs], isPlain: !isHttps });
      cluster._routers.balancedHosts.push(...(joined?.hosts ?? ["*"]));
    }
  }

  #createBalancer(parts: BalancerParts): Balancer {
    const props = this.#props;
    const { accessLogBucket, internetFacing = true } = props;
    const tls = props.certificateArn !== undefined;
    const { ipv4, ipv6 } = byFamily(props.cidrs);
    const allow = (family: string, cidrs: string[]) => {
      parts.allowFromCidrs(`Http${family}`, 80, cidrs, tls ? "HTTP, which is redirected to HTTPS" : "HTTP");
      if (tls) parts.allowFromCidrs(`Https${family}`, 443, cidrs, "HTTPS");
    };
    allow("", ipv4);
    if (ipv6.length > 0) allow("Ipv6", ipv6);
    parts.allowToAgents("", props.port);
    return parts.createBalancer({
      loadBalancerType: "application",
      internal: !internetFacing,
      subnets: subnetsOf(props),
      // Without a value, the provider would keep IPv6 once it was on.
      ipAddressType: ipv6.length > 0 ? "dualstack" : "ipv4",
      dropInvalidHeaderFields: true,
      accessLogs: accessLogBucket === undefined ? undefined : { bucket: accessLogBucket, enabled: true },
    });
  }

  #createTargets(scope: Construct, parts: BalancerParts): string {
    const { cluster, port, healthCheckPath } = this.#props;
    const { arn } = new AwsTargetGroup(scope, "Targets", {
      vpcId: cluster.network.vpcId,
      port,
      protocol: "HTTP",
      targetType: "instance",
      healthCheck: healthCheck(healthCheckPath ?? (leadsToRouters(this.#props) ? ROUTER_HEALTH_PATH : "/")),
      tags: parts.tags(),
      // A changed port replaces the group, and the old one is in use until the listener has moved.
      lifecycle: { createBeforeDestroy: true },
    });
    // More masters must not give the other agents new numbers.
    const masters = cluster._registry.agents.masters?.count ?? 0;
    cluster._eachAgent(
      ({ instanceId }, number, key) =>
        new AwsTargetGroupAttachment(scope, number > masters ? `Agent${number - masters}` : key, {
          targetGroupArn: arn,
          targetId: instanceId as string,
          port,
        }),
    );
    return arn;
  }

  /** @returns the ARN of the listener that forwards */
  #listen(balancer: Balancer, parts: BalancerParts): string {
    const { certificateArn } = this.#props;
    const forward = [{ type: "forward", targetGroupArn: this.targetGroupArn }];
    const redirect = [
      { type: "redirect", redirect: { protocol: "HTTPS", port: "443", statusCode: "HTTP_301" } },
    ];
    const http = new AwsListener(this, "Http", {
      loadBalancerArn: balancer.arn,
      port: 80,
      protocol: "HTTP",
      defaultAction: certificateArn === undefined ? forward : redirect,
      tags: parts.tags(80),
    });
    if (certificateArn === undefined) return http.arn;
    return new AwsListener(this, "Https", {
      loadBalancerArn: balancer.arn,
      port: 443,
      protocol: "HTTPS",
      sslPolicy: TLS_POLICY,
      certificateArn,
      defaultAction: forward,
      tags: parts.tags(443),
    }).arn;
  }

  #nameIt(balancer: Balancer): void {
    const { domainName, hostedZoneId } = this.#props;
    if (domainName === undefined || hostedZoneId === undefined) return;
    new AwsRoute53Record(this, "Record", {
      zoneId: hostedZoneId,
      name: domainName,
      ...aliasOf(this, balancer),
    });
    if (byFamily(this.#props.cidrs).ipv6.length === 0) return;
    const record = { zoneId: hostedZoneId, name: domainName, ...aliasOf(this, balancer), type: "AAAA" };
    new AwsRoute53Record(this, "Ipv6Record", record);
  }
}

const [{ port: ROUTER_HTTP }, { port: ROUTER_HTTPS }] = ROUTER_PORTS;

function leadsToRouters({ cluster, port }: LoadBalancerProps): boolean {
  return cluster._routers.options !== undefined && port === ROUTER_HTTP;
}

function subnetsOf({ cluster: { network }, internetFacing = true }: LoadBalancerProps): string[] {
  return !internetFacing && network.privateSubnetIds.length > 0
    ? network.privateSubnetIds
    : network.publicSubnetIds;
}

function validateSubnets(scope: Construct, props: LoadBalancerProps): void {
  const zones = subnetsOf(props).length;
  if (zones >= 2) return;
  const fix =
    zones === 0
      ? "give its network 'publicSubnetIds', or set 'internetFacing' to false"
      : "give its network another zone";
  throw new ValidationError(
    scope,
    `'cluster' must be in a network with ${props.internetFacing === false ? "" : "public "}subnets in two zones or more, got ${zones}; ${fix}`,
  );
}

function validateIpv6(scope: Construct, props: LoadBalancerProps): void {
  const { network, _routers: routers } = props.cluster;
  const [cidr] = byFamily(props.cidrs).ipv6;
  if (cidr === undefined) return;
  if (!routers.hasIpv6) {
    const fix = "add it to 'router.cidrs' of the cluster too, or remove it";
    throw invalid(scope, "cidrs", "have no IPv6 network while the cluster has none", cidr, fix);
  }
  if (network instanceof Network && subnetsOf(props) !== network.publicSubnetIds) {
    const fix = "remove it, or set 'internetFacing' to true";
    throw invalid(scope, "cidrs", "have no IPv6 network in private subnets, which have IPv4 only", cidr, fix);
  }
}

const CERTIFICATE_ARN = /^arn:aws[a-z-]*:acm:[a-z0-9-]+:\d{12}:certificate\/[A-Za-z0-9-]+$/;

/** Refuses values that AWS would refuse only once the cluster is up. */
function validateLoadBalancer(scope: Construct, props: LoadBalancerProps): void {
  const { cluster, domainName, hostedZoneId, certificateArn, healthCheckPath, accessLogBucket } = props;
  if (props.listener === undefined) validateSubnets(scope, props);
  validateOpenPort(scope, props.port, SSH_PORT, props.cluster._registry.mastersRunTasks);
  if (cluster._routers.options !== undefined && props.port === ROUTER_HTTPS) {
    throw new ValidationError(
      scope,
      `'port' must serve HTTP, got ${props.port}, at which the routers serve HTTPS; use ${ROUTER_HTTP}, or a NetworkLoadBalancer`,
    );
  }
  validateCidrs(scope, "cidrs", props.cidrs, { allowsIpv6: true });
  if (props.listener === undefined) validateIpv6(scope, props);
  validateListener(scope, props);
  validateForm(
    scope,
    "healthCheckPath",
    healthCheckPath,
    /^\/[\w./?=&~+-]{0,1023}$/,
    'a path like "/health"',
  );
  validateForm(scope, "domainName", domainName, DOMAIN_NAME, 'a name like "shop.example.com"');
  const rule = "the ARN of an ACM certificate, like arn:aws:acm:eu-west-1:…";
  validateForm(scope, "certificateArn", certificateArn, CERTIFICATE_ARN, rule);
  validateIdentifier(scope, "hostedZoneId", hostedZoneId);
  validateIdentifier(scope, "accessLogBucket", accessLogBucket);
  if (domainName !== undefined) return;
  for (const [property, value] of Object.entries({ hostedZoneId, certificateArn })) {
    if (value === undefined) continue;
    throw new ValidationError(
      scope,
      `'${property}' must come with 'domainName', got ${shown(value)} alone; give the name it is for`,
    );
  }
}
