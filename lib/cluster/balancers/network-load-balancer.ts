import type { Lb as AwsLb } from "@cdktf/provider-aws/lib/lb";
import { LbListener as AwsListener } from "@cdktf/provider-aws/lib/lb-listener";
import { LbTargetGroup as AwsTargetGroup } from "@cdktf/provider-aws/lib/lb-target-group";
import { LbTargetGroupAttachment as AwsTargetGroupAttachment } from "@cdktf/provider-aws/lib/lb-target-group-attachment";
import { Route53Record as AwsRoute53Record } from "@cdktf/provider-aws/lib/route53-record";
import { TerraformIterator, Token, type TerraformProvider } from "cdktf";
import { Construct } from "constructs";
import { ROUTER_HEALTH_PATH } from "../../contracts/router";
import { ValidationError } from "../../errors";
import { followProvider } from "../../private/aws-provider";
import { requireAwsProvider } from "../../private/aws-provider-version";
import { validateKinds } from "../../private/property-kinds";
import { checkedProps } from "../../private/checked-props";
import { aliasOf, BalancerParts, DOMAIN_PATTERN, healthCheck } from "./balancer-parts";
import type { MesosCluster } from "../aws/mesos-cluster";
import { BALANCED_DNS_PORT, DNS_PORT, ROUTER_PORTS } from "../../contracts/ports";
import type { ClusterPort } from "../../access/routes/published-ports";
import {
  invalid,
  shown,
  validateForm,
  validateIdentifier,
  validateWholeNumber,
} from "../../private/value-checks";
import { withMetadata } from "../../private/with-metadata";
import { preservePath } from "../../private/rename-guard";

/** Properties for `NetworkLoadBalancer`. */
export interface NetworkLoadBalancerProps {
  /** The cluster whose routers get the connections. It needs `router`, and its network needs a public subnet. */
  readonly cluster: MesosCluster;
  /**
   * Names that get a record in `hostedZoneId`, like `["notes.example.com", "*.example.com"]`.
   *
   * @default - no records; point the host names of your routes to `dnsName` yourself
   */
  readonly domainNames?: string[];
  /**
   * Id of the public Route 53 zone that gets a record for each of `domainNames`.
   *
   * @default - no records
   */
  readonly hostedZoneId?: string;
  /**
   * The `AwsProvider` of the load balancer. It must be for the cluster's region and account.
   *
   * @default - that of the cluster; in another stack, the one with the same alias, or else that stack's default provider
   */
  readonly provider?: TerraformProvider;
}

/**
 * Time for which an agent that fails its health check keeps its connections, in seconds. A router fails the check on purpose before it
 * closes. With the default of 0, AWS would end them at once.
 *
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/network/target-group-health.html
 */
const UNHEALTHY_DRAIN_SEC = 3600;

/**
 * The longest time for which AWS lets a TCP connection be idle, in seconds, and the most listeners of a balancer.
 *
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/network/update-idle-timeout.html
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/network/load-balancer-limits.html
 */
const [IDLE_SEC, MOST_LISTENERS] = [6000, 50];

/** A port of the balancer, and the agents to which it forwards. */
interface Listening {
  readonly listener: AwsListener;
  readonly targets: AwsTargetGroup;
}

/**
 * A network load balancer that passes TCP ports 80 and 443 on to the routers of all agents, which see the address of the client.
 *
 * It accepts the networks of `router.cidrs`. The agents themselves then no longer do. It serves no IPv6: for that, use a `LoadBalancer`.
 *
 * It does the same for the `publishedPorts` of all tasks, whether they are declared before or after it. For TCP and UDP alike, an agent
 * gets connections while its router answers over HTTP. A balancer has at most 50 ports.
 *
 * An agent gets no new connections after 2 failed checks, 10 seconds apart. Open ones last up to an hour, or until its router closes.
 * Because the balancer is slow to notice a change, a leaving router serves another 90 seconds, and `renew` and nightly reboots wait 3
 * minutes after each agent. AWS charges for the traffic between zones.
 */
export class NetworkLoadBalancer extends Construct {
  /** DNS name that AWS gives the load balancer. */
  public readonly dnsName: string;
  /** Id of AWS's Route 53 zone for `dnsName`, which an alias record needs. */
  public readonly zoneId: string;
  /** ARN of the load balancer. */
  public readonly arn: string;
  readonly #parts: BalancerParts;
  readonly #balancer: AwsLb;
  readonly #ports = new Map<number, Listening>();
  readonly #props: NetworkLoadBalancerProps;

  constructor(scope: Construct, id: string, props: NetworkLoadBalancerProps) {
    super(scope, id);
    props = checkedProps(this, "NetworkLoadBalancerProps", props);
    this.#props = props;
    validateKinds(this, props, {
      required: { cluster: "object" },
      optional: { domainNames: "texts", hostedZoneId: "text" },
    });
    const { cluster } = props;
    const cidrs = validateCluster(this, cluster);
    validateNames(this, props);
    requireAwsProvider(this);
    followProvider(this, props.cluster, props.provider);
    preservePath(this, [`network-balancer ${cluster.clusterName}`]);
    cluster._routers.putBehind(this, {});
    this.#parts = new BalancerParts(this, cluster, {
      name: "network-balancer",
      title: "network load balancer",
    });
    // Without cross-zone balancing, the address of a zone without a healthy agent would serve nothing.
    this.#balancer = this.#parts.createBalancer({
      loadBalancerType: "network",
      enableCrossZoneLoadBalancing: true,
    });
    this.#passRoutes(cidrs);
    cluster._routers.published.each((port) => this.#publish(port));
    this.node.addValidation({ validate: () => this.#problems() });
    this.#nameIt(this.#balancer);
    this.dnsName = this.#balancer.dnsName;
    this.zoneId = this.#balancer.zoneId;
    this.arn = this.#balancer.arn;
    cluster._routers.addUrl(this, `http://${this.dnsName}`);
    if (cidrs.length > 0) cluster._registry.output.addUrl(this, `http://${this.dnsName}`);
  }

  /**
   * ARN of the listener for a port: 80 or 443 of the routes, or a published one.
   *
   * @throws ValidationError if it has no such port, or the task that publishes it comes later
   */
  public listenerArn(port: number): string {
    return this.#listening(port).listener.arn;
  }

  /**
   * ARN of the target group behind the listener for a port.
   *
   * @throws ValidationError as `listenerArn` does
   */
  public targetGroupArn(port: number): string {
    return this.#listening(port).targets.arn;
  }

  #listening(port: number): Listening {
    validateWholeNumber(this, "port", port, [1, 65535]);
    const found = this.#ports.get(port);
    if (found !== undefined) return found;
    const rule = `be one of the load balancer, ${[...this.#ports.keys()].join(" or ") || "which has none"}`;
    throw invalid(this, "port", rule, port, "declare the task that publishes it first");
  }

  #passRoutes(cidrs: string[]): void {
    const [http] = ROUTER_PORTS;
    // The health checks need that port even then.
    if (cidrs.length === 0) return this.#parts.allowToAgents(http.id, http.port);
    for (const { id, port, why } of ROUTER_PORTS) {
      this.#parts.allowFromCidrs(id, port, cidrs, why);
      this.#parts.allowToAgents(id, port);
      this.#listen(id, port, port);
    }
  }

  /** AWS allows one listener for each number, so TCP and UDP share it. Only pure TCP has the settings that are reset here. */
  #publish({ id, port, protocol, cidrs, why }: ClusterPort): void {
    const agentPort = port === DNS_PORT ? BALANCED_DNS_PORT : port;
    const rule = this.#parts.allowFromCidrs(id, port, cidrs, why, protocol);
    withMetadata(rule, () => ({ isPublishedPort: true }));
    this.#parts.allowToAgents(id, agentPort, protocol);
    const shared = this.#ports.get(port);
    const { listener, targets } = shared ?? this.#listen(`Published-${port}`, port, agentPort);
    if (shared === undefined && protocol === "tcp") {
      listener.tcpIdleTimeoutSeconds = IDLE_SEC;
      return;
    }
    listener.protocol = targets.protocol = shared === undefined ? "UDP" : "TCP_UDP";
    listener.resetTcpIdleTimeoutSeconds();
    targets.resetTargetHealthState();
    targets.resetConnectionTermination();
  }

  #listen(id: string, port: number, agentPort: number): Listening {
    const targets = this.#createTargets(id, agentPort);
    const listener = new AwsListener(this, id, {
      loadBalancerArn: this.#balancer.arn,
      port,
      protocol: "TCP",
      defaultAction: [{ type: "forward", targetGroupArn: targets.arn }],
      tags: this.#parts.tags(port),
    });
    this.#ports.set(port, { listener, targets });
    return { listener, targets };
  }

  #problems(): string[] {
    const { size } = this.#ports;
    if (size === 0) {
      return [
        `${this.node.path}: 'cluster' must have a network in 'router.cidrs', got []; name those that may connect to the load balancer, ` +
          "or give a task 'publishedPorts'",
      ];
    }
    if (size <= MOST_LISTENERS) return [];
    return [
      `${this.node.path}: 'cluster' must have at most ${MOST_LISTENERS} ports behind a load balancer, with those of the routes, got ` +
        `${size}; AWS allows no more, so publish fewer`,
    ];
  }

  #createTargets(id: string, port: number): AwsTargetGroup {
    const { cluster } = this.#props;
    const [http] = ROUTER_PORTS;
    const targets = new AwsTargetGroup(this, `${id}Targets`, {
      vpcId: cluster.network.vpcId,
      port,
      protocol: "TCP",
      targetType: "instance",
      preserveClientIp: "true",
      connectionTermination: false,
      targetHealthState: [
        { enableUnhealthyConnectionTermination: false, unhealthyDrainingInterval: UNHEALTHY_DRAIN_SEC },
      ],
      healthCheck: { protocol: "HTTP", port: String(http.port), ...healthCheck(ROUTER_HEALTH_PATH) },
      tags: this.#parts.tags(port),
      // A group that is replaced is in use until the listener has moved.
      lifecycle: { createBeforeDestroy: true },
    });
    cluster._eachAgent(
      ({ instanceId }, _number, key) =>
        new AwsTargetGroupAttachment(this, `${id}Agent-${key}`, {
          targetGroupArn: targets.arn,
          targetId: instanceId as string,
          port,
        }),
    );
    return targets;
  }

  #nameIt(balancer: AwsLb): void {
    const { domainNames, hostedZoneId } = this.#props;
    if (domainNames === undefined || hostedZoneId === undefined) return;
    const names = TerraformIterator.fromList(domainNames);
    new AwsRoute53Record(this, "Records", {
      forEach: names,
      zoneId: hostedZoneId,
      name: Token.asString(names.value),
      ...aliasOf(this, balancer, "domainNames"),
    });
  }
}

/**
 * @returns the networks that may use the routes
 * @throws ValidationError when the cluster has no routers, or nobody could reach the balancer
 */
function validateCluster(scope: Construct, { _routers: routers, network }: MesosCluster): string[] {
  if (network === undefined) {
    throw new ValidationError(
      scope,
      "'cluster' must be a new MesosCluster, got another kind; hosts of your own can have 'router.sharedAddress'",
    );
  }
  if (routers.options === undefined) {
    throw new ValidationError(
      scope,
      "'cluster' must have 'router', got one without; " +
        'name the networks that may use its routes there, like router: { cidrs: ["0.0.0.0/0"] }',
    );
  }
  if (network.publicSubnetIds.length === 0) {
    throw new ValidationError(
      scope,
      "'cluster' must be in a network with a public subnet, got none; give its network 'publicSubnetIds'",
    );
  }
  return routers.options.cidrs;
}

/** @throws ValidationError naming the property and the value */
function validateNames(scope: Construct, { domainNames, hostedZoneId }: NetworkLoadBalancerProps): void {
  for (const name of Token.isUnresolved(domainNames) ? [] : (domainNames ?? [])) {
    validateForm(
      scope,
      "domainNames",
      name,
      DOMAIN_PATTERN,
      'names like "notes.example.com" or "*.example.com"',
    );
  }
  validateIdentifier(scope, "hostedZoneId", hostedZoneId);
  if (domainNames === undefined && hostedZoneId !== undefined) {
    throw new ValidationError(
      scope,
      `'hostedZoneId' must come with 'domainNames', got ${shown(hostedZoneId)} alone; give the names it is for`,
    );
  }
  if (domainNames !== undefined && hostedZoneId === undefined) {
    throw new ValidationError(
      scope,
      "'domainNames' must come with 'hostedZoneId', got them alone; give the zone, or point the names to 'dnsName' yourself",
    );
  }
}
