/** Options for the routers of a cluster: HAProxy on every agent, which serves the `routes` of all tasks on ports 80 and 443. They also forward `publishedPorts`. */
export interface RouterOptions {
  /**
   * Networks that may use the routes, like `["0.0.0.0/0"]`. The firewall opens both ports to them: those of the agents, or those of a
   * `NetworkLoadBalancer`. With an empty list they stay closed, unless you open them yourself. Each published port has networks of its own.
   *
   * With an IPv6 network, such as `"::/0"`, the routers serve IPv6 too. It must be a literal. On AWS, the cluster's `Network` and its agents
   * then get IPv6 addresses, and no machine is replaced.
   */
  readonly cidrs: string[];
  /**
   * Networks that may use each route that has no `cidrs` of its own, at most 1000. Others get the status 403.
   *
   * It keeps sites private while `cidrs` is open for Let's Encrypt. The routers apply it, so it also covers the routes of other stacks
   * and projects. If you remove it, their routes keep the networks of their last deploy until the next one. To make one route public, give it `cidrs: ["0.0.0.0/0"]`.
   *
   * @default - all that reach the routers
   */
  readonly routeCidrs?: string[];
  /**
   * Networks of your own proxies, at most 1000. The client is the last address in `X-Forwarded-For` that is not in them, behind
   * at most 8 proxies. A visitor in these networks can claim any address, so keep them small.
   *
   * @default - none; with a `LoadBalancer`, the networks of the VPC
   */
  readonly trustedProxies?: string[];
  /**
   * Whether requests come through Cloudflare's proxy. Its networks then count as `trustedProxies`, so tasks and the `cidrs` of routes see
   * the client's address. The `cidrs` of the router must let Cloudflare in.
   *
   * @default false
   */
  readonly behindCloudflare?: boolean;
  /**
   * Mail address of the account at the certificate authority.
   *
   * @default - hostmaster@ and the name of the route
   */
  readonly acmeEmail?: string;
  /**
   * Directory URL of the certificate authority, like `https://acme-staging-v02.api.letsencrypt.org/directory`. The masters must trust
   * its certificate. An order accepts its terms of service.
   *
   * With lego 5, the authority must let an account change its key, as Let's Encrypt does.
   *
   * @default - Let's Encrypt
   */
  readonly acmeServer?: string;
  /**
   * DNS provider by which the masters prove that a name is yours (DNS-01), by its code in lego, like `route53`. Wildcard names need it, and
   * so do routers that the internet cannot reach.
   *
   * For `route53`, give the cluster's `masterRoleArn` the rights that lego lists. For `cloudflare`, put `CF_DNS_API_TOKEN` into
   * `dnsEnvironment`: a token that may read the zone and edit its DNS.
   *
   * @default - the authority asks the routers on port 80 (HTTP-01)
   * @see https://go-acme.github.io/lego/dns/
   */
  readonly dnsProvider?: string;
  /**
   * Variables that lego needs for `dnsProvider`. Tokens and passwords must be Terraform values, like those of ephemeral variables.
   *
   * An order waits up to two minutes for its DNS record, and twice as long after each failure. To choose the first wait, set the
   * provider's polling interval in seconds, like `DESEC_POLLING_INTERVAL`.
   *
   * @default - none
   */
  readonly dnsEnvironment?: Record<string, string>;
  /**
   * Version of `dnsEnvironment`, at most 64 letters, digits and ._-. Change it to send the current values of ephemeral resources.
   *
   * @default - none
   */
  readonly dnsVersion?: string;
  /**
   * Version of the private key of ordered certificates, at most 64 letters, digits and ._-. A renewal keeps the key: if it has leaked,
   * change this, and all certificates are ordered again.
   *
   * @default - none
   */
  readonly keyVersion?: string;
  /**
   * A free IPv4 address in the network of the agents, like `192.168.1.100`, on hosts of your own. One agent has it, and another takes it
   * over when that router fails (VRRP).
   *
   * @default - none: clients use the addresses of the agents
   */
  readonly sharedAddress?: string;
  /**
   * Whether each agent keeps a log of its requests, which the command `requests` searches. Turning it off also deletes it.
   *
   * @default true
   */
  readonly requestLog?: boolean;
  /**
   * Days for which the log keeps a request, from 1 to 365.
   *
   * @default 7
   */
  readonly requestLogDays?: number;
  /**
   * Size of the log on each agent in MiB, from 8 to 100,000. The oldest lines go first. A request takes about 250 bytes.
   *
   * The log is in `/var/lib/cdktf-mesos/router/requests`. It grows beyond 32 MiB only while 15% of the disk, or 4 GiB if that is less,
   * stays free. An overloaded router drops lines.
   *
   * @default 500
   */
  readonly requestLogMiB?: number;
}
