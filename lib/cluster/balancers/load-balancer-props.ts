import type { ITerraformDependable, TerraformProvider } from "cdktf";
import type { MesosCluster } from "../aws/mesos-cluster";

/** Properties for `LoadBalancer`. */
export interface LoadBalancerProps {
  /** The cluster whose agents get the requests. Its network needs at least 2 zones, with public subnets unless `internetFacing` is false. With `listener`, any network will do. */
  readonly cluster: MesosCluster;
  /**
   * Port at which every agent serves HTTP. It must not be one that the machines use among themselves.
   *
   * On a cluster with `router`, 80 forwards to the routers. They then order no certificates, and `router.cidrs` opens no port.
   */
  readonly port: number;
  /**
   * Networks that may connect to the load balancer, like `["203.0.113.0/24"]`.
   *
   * With an IPv6 network, it serves IPv6 too, and `domainName` gets an AAAA record. That needs an IPv6 network in `router.cidrs` of the
   * cluster. In an existing VPC, its subnets need IPv6 ranges and a route for them.
   *
   * With `listener`, they become conditions of its rules, and need nothing of the cluster. Requests from other networks go on to the
   * listener's later rules. A list that only Terraform knows may have 4 networks.
   */
  readonly cidrs: string[];
  /**
   * Path for health checks. An agent gets requests as long as it answers this path with status 200.
   *
   * @default - that of the routers if `port` forwards to them, else "/"
   */
  readonly healthCheckPath?: string;
  /**
   * Domain name of the load balancer, like `shop.example.com`.
   *
   * @default - the name AWS gives it. `listener` needs one
   */
  readonly domainName?: string;
  /**
   * Id of the Route 53 zone that gets a record for `domainName`. For an internal load balancer, it may be a private zone.
   *
   * @default - no record; point `domainName` to `dnsName` yourself
   */
  readonly hostedZoneId?: string;
  /**
   * ARN of the ACM certificate for `domainName`, in the region of the cluster. With it, the load balancer serves HTTPS
   * on port 443, and port 80 redirects there.
   *
   * @default - no certificate: HTTP on port 80
   */
  readonly certificateArn?: string;
  /**
   * Name of the S3 bucket for access logs. Its policy must allow the load balancer to write.
   *
   * @default - no access logs
   * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/application/enable-access-logging.html
   */
  readonly accessLogBucket?: string;
  /**
   * Whether the load balancer has public addresses. If not, it is internal: for clients in the VPC and in networks that are connected to
   * it. Put their private ranges into `cidrs`. It then uses the private subnets if the network has any.
   *
   * A change replaces the load balancer, which takes some minutes and changes `dnsName`. With `listener`, it only tells commands whether
   * they can reach the URL.
   *
   * @default - true, unless `listener` belongs to an internal `Lb` of this program
   */
  readonly internetFacing?: boolean;
  /**
   * A listener to join, of your own application load balancer in the cluster's VPC: an `LbListener`, a `DataAwsLbListener`, or its ARN.
   *
   * It gets rules for `domainName` and `cidrs`, and no load balancer is created. It must serve HTTPS on port 443, with a certificate for
   * your names, or HTTP on port 80. For the routers, its balancer must append to `X-Forwarded-For`, as AWS does by default.
   *
   * @default - a new load balancer
   */
  readonly listener?: ITerraformDependable | string;
  /**
   * More host names whose requests `listener` forwards, like `["api.example.com", "*.preview.example.com"]`. They get no DNS records.
   *
   * @default - only `domainName`
   */
  readonly otherDomainNames?: string[];
  /**
   * Priority of the rule in `listener`, from 1 to 50,000. The lowest comes first. A rule has at most 5 names and networks, so more of them
   * take the following numbers too.
   *
   * @default - after the rules that the listener has at the first deploy
   */
  readonly priority?: number;
  /**
   * Id of a security group of the load balancer of `listener`. All its members may connect to `port` of the agents.
   *
   * @default - the balancer's only group
   */
  readonly securityGroupId?: string;
  /**
   * Whether that security group gets an outbound rule to the agents. Turn it off if the group has inline `egress` rules that let it reach
   * them, or belongs to someone else.
   *
   * @default true
   */
  readonly addOutboundRule?: boolean;
  /**
   * Whether `listener` serves HTTPS. URLs and routes with a password depend on it, so a plan stops if it is wrongly true.
   *
   * @default - true, unless `listener` is an `LbListener` with the protocol HTTP
   */
  readonly https?: boolean;
  /**
   * The `AwsProvider` of the load balancer. It must be for the cluster's region and account.
   *
   * @default - that of the cluster; in another stack, the one with the same alias, or else that stack's default provider
   */
  readonly provider?: TerraformProvider;
}
