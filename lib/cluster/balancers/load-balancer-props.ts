import type { TerraformProvider } from "cdktf";
import type { MesosCluster } from "../aws/mesos-cluster";

/** Properties for `LoadBalancer`. */
export interface LoadBalancerProps {
  /** The cluster whose agents get the requests. Its network needs at least 2 zones, with public subnets unless `internetFacing` is false. */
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
   * @default - the name AWS gives it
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
   * A change replaces the load balancer, which takes some minutes and changes `dnsName`.
   *
   * @default true
   */
  readonly internetFacing?: boolean;
  /**
   * The `AwsProvider` of the load balancer. It must be for the cluster's region and account.
   *
   * @default - that of the cluster; in another stack, the one with the same alias, or else that stack's default provider
   */
  readonly provider?: TerraformProvider;
}
