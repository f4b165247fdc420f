import { join } from "node:path";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Fn, type ITerraformDependable, Lazy, type TerraformAsset, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { bundlesFolder, scriptPath } from "../../machine/programs";
import { scriptDirectory } from "../../machine/script-directory";
import { byFamily } from "../../network/ipv6";
import { resolvedOnce } from "../../private/resolved-once";
import { secretsHash } from "../../private/secrets-hash";
import { TerraformData } from "../../private/terraform-data";
import { BALANCED_DNS_PORT, DNS_PORT } from "../../contracts/ports";
import type { RouterOptions } from "../../machine/setup/router-options";
import { type MachineProvisioner, onNode, uploadDirectory, UPLOADS } from "../../ssh/connection";
import { isWebPort } from "../../task/properties/published-port";
import { machineList } from "../../ssh/host-keys";
import { localProvisioner, provisionerAccess } from "../../ssh/provisioner";
import type { MesosHost } from "../../ssh/mesos-host";
import { type ClusterBasics, onDestroy, stored, storedAccess } from "../../ssh/on-destroy";
import { definitionText } from "../../task/definition/task-definition";
import { CLOUDFLARE_IPV6_NETWORKS, CLOUDFLARE_NETWORKS } from "./cloudflare-networks";
import { PublishedPorts } from "./published-ports";
import { validateRouter } from "./router-checks";
import { childOf } from "../../private/shared-children";
import { dnsProviderProblem } from "./dns-providers";

/** Properties for `Routers`. */
export interface RoutersProps extends ClusterBasics {
  /** Without them, the cluster has no routers. */
  readonly options?: RouterOptions;
  readonly masters: readonly MesosHost[];
  /** The cluster's `Join`, as far as routers need it. */
  readonly join: {
    readonly ready: NullResource;
    resourceOf(machine: MesosHost): NullResource;
    derived(purpose: string): string;
  };
  /** Whether the machines are on AWS, where one that refuses connections is lost. */
  readonly isOnAws: boolean;
  /**
   * Whether the machines boot a plain image, and so can only have the lego of their distribution.
   *
   * @default false
   */
  readonly hasPlainImage?: boolean;
  /** Addresses at which hosts of your own reach each agent, to share an address. */
  readonly peers?: readonly string[];
  /** Gives the resources of Mesos by which agents without a router are known: those of groups that AWS scales. */
  readonly scaledGroups?: () => string[];
}

/** A load balancer in front of the routers. */
export interface RouterBalancer {
  /** Networks from which it connects, if it ends HTTP and HTTPS itself. The routers then have no certificates. */
  readonly proxies?: readonly string[];
  /** Whether it ends HTTP, and has no HTTPS. */
  readonly isPlain?: boolean;
}

/** The address and scheme at which visitors reach a cluster's routes. */
export interface Entrance {
  /** URL of the routes without a host name. */
  readonly url?: string;
  /** `http` or `https`, if a load balancer decides that for all routes. */
  readonly scheme?: string;
  /** Whether private names get certificates too. */
  readonly hasOwnAuthority?: boolean;
}

const SCRIPTS = scriptPath("router");

const ROOT = "/opt/cdktf-mesos/router";

/** Upload folder for the files, below the home directory of the SSH user. */
const UPLOAD = `${UPLOADS}/router`;

/**
 * Installs the router on each agent, and what keeps the certificates on each master. They get it over SSH, so live machines need no
 * renewal. HAProxy starts only when a task has routes or published ports.
 */
export class Routers extends Construct {
  public readonly options?: RouterOptions;
  /** Closes the router of a machine that goes. It exists without routers too, as Terraform runs no provisioner of a block that has left. */
  public readonly removal: TerraformData;
  /** Resources that exist once all machines have the router. */
  public readonly installed: NullResource[] = [];
  /** Whether tasks of the same stack have routes or published ports. */
  public hasRoutes = false;
  /** The published ports of all tasks. */
  public readonly published = new PublishedPorts(
    () => [...this.agents].map((machine) => machine.port ?? this.props.ssh.port),
    () => this.isOnMasters,
  );
  /** The ports of the agents to which application load balancers forward. */
  public readonly balancedPorts = new Set<number>();
  /** The host names that they forward to the routers. `*` stands for any labels. */
  public readonly balancedHosts: string[] = [];
  /** Path of one of them that has no HTTPS. Any such balancer exposes passwords, also beside one with HTTPS. */
  public plainBalancer?: string;
  private front?: { readonly path: string; readonly balancer: RouterBalancer };
  private readonly balancerUrls = new Map<TerraformStack, string>();
  private readonly machines = new Map<string, MesosHost>();
  private readonly agents = new Set<MesosHost>();

  constructor(
    scope: Construct,
    id: string,
    private readonly props: RoutersProps,
  ) {
    super(scope, id);
    if (props.options !== undefined) validateRouter(scope, props.options);
    this.options = props.options;
    this.removal = this.createRemoval();
  }

  /** Why the masters can certainly order no certificate by DNS-01. */
  public get dnsProblem(): string | undefined {
    return this.props.hasPlainImage === true && this.options !== undefined
      ? dnsProviderProblem(this.options)
      : undefined;
  }

  /** Whether `router.cidrs` has an IPv6 network. */
  public get hasIpv6(): boolean {
    return byFamily(this.options?.cidrs ?? []).ipv6.length > 0;
  }

  /** Whether masters have routers too, because they run tasks. */
  public get isOnMasters(): boolean {
    return this.props.masters.some((master) => this.agents.has(master));
  }

  /** The number of agents so far. It is unlimited with a scaling group, whose agents run tasks too, but have no router. */
  public get agentCount(): number {
    return this.props.scaledGroups?.().length ? Infinity : this.agents.size;
  }

  /** The load balancer in front of them, if there is one. */
  public get balancer(): RouterBalancer | undefined {
    return this.front?.balancer;
  }

  /** Its construct path. */
  public get balancerPath(): string | undefined {
    return this.front?.path;
  }

  /** Whether a load balancer in front of them passes connections on as they are. */
  public get hasNetworkBalancer(): boolean {
    return this.balancer !== undefined && this.balancer.proxies === undefined;
  }

  /** The published ports as words like `tcp/5432`; undefined if there are none, so that a trigger with it is left out. */
  public get publishedArguments(): string {
    const words = () => this.published.all.map(({ protocol, port }) => `${protocol}/${port}`).sort();
    return Lazy.stringValue({ produce: () => words().join(" ") || undefined });
  }

  /**
   * Puts a load balancer in front of the routers. Several may be there only if all of them end HTTPS themselves.
   *
   * @throws ValidationError when another one is there
   */
  public putBehind(scope: Construct, balancer: RouterBalancer): void {
    const { front } = this;
    if (front !== undefined && (front.balancer.proxies === undefined || balancer.proxies === undefined)) {
      throw new ValidationError(
        scope,
        `'cluster' must have no other load balancer in front of its routers, got ${front.path}; remove one of the two`,
      );
    }
    if (balancer.proxies !== undefined && this.options?.behindCloudflare) {
      throw new ValidationError(
        scope,
        "'cluster' must not have 'router.behindCloudflare', because tasks would see Cloudflare's address as the client's; use a NetworkLoadBalancer",
      );
    }
    this.front ??= { path: scope.node.path, balancer };
    if (balancer.isPlain) this.plainBalancer ??= scope.node.path;
  }

  /** Registers the URL of such a load balancer. The first one of each stack counts. */
  public addUrl(balancer: Construct, url: string): void {
    const stack = TerraformStack.of(balancer);
    if (!this.balancerUrls.has(stack)) this.balancerUrls.set(stack, url);
  }

  /**
   * The way to the routes. A load balancer in a third stack gives no URL, because that stack may depend on this one.
   *
   * @param deployed gives the URL that the cluster's own stack has in its state
   */
  public entranceFrom(stack: TerraformStack, deployed: () => string): Entrance {
    const { balancer, options } = this;
    if (options === undefined) return {};
    const home = TerraformStack.of(this);
    const ofHome = balancer === undefined ? this.directUrl() : this.balancerUrls.get(home);
    return {
      url:
        this.balancerUrls.get(stack) ?? (stack !== home && Token.isUnresolved(ofHome) ? deployed() : ofHome),
      scheme: balancer?.proxies && (balancer.isPlain ? "http" : "https"),
      hasOwnAuthority: options.acmeServer === undefined ? undefined : true,
    };
  }

  /** Each agent serves all routes. On AWS only masters keep their addresses, so one that is an agent too comes first. */
  private directUrl(): string | undefined {
    const [agent] = [...this.props.masters.filter((master) => this.agents.has(master)), ...this.agents];
    const host = this.options?.sharedAddress ?? agent?.host;
    return host && `http://${host.includes(":") ? `[${host}]` : host}`;
  }

  /**
   * Installs the router on the masters and these agents.
   *
   * @param agents by the end of their construct ids; a master among them gets both parts at once
   * @param after the result of `checkPorts`
   */
  public install(agents: ReadonlyMap<string, MesosHost>, after: readonly ITerraformDependable[] = []): void {
    if (this.options === undefined) return;
    for (const agent of agents.values()) this.agents.add(agent);
    for (const [index, master] of this.props.masters.entries()) {
      if (!this.machines.has(`Master${index + 1}`)) this.installOn(`Master${index + 1}`, master, after);
    }
    for (const [key, agent] of agents)
      if (!this.props.masters.includes(agent)) this.installOn(`Agent-${key}`, agent, after);
  }

  /**
   * Makes sure that no other program has the ports of the routers, or a published one, on hosts of your own.
   *
   * @param agents each with the end of its construct id, and the resource that makes it a node
   * @returns what exists once all hosts have passed; nothing without routers
   */
  public checkPorts(
    agents: readonly {
      readonly id: string;
      readonly machine: MesosHost;
      readonly node: ITerraformDependable;
    }[],
  ): ITerraformDependable[] {
    if (this.options === undefined) return [];
    // A program may take a port while there are no routes.
    const serves = Lazy.stringValue({ produce: () => String(this.hasRoutes) });
    const published = this.publishedArguments;
    const verb = this.hasIpv6 ? "check-ipv6" : "check";
    const check = Lazy.stringValue({
      produce: () => (this.published.all.length > 0 ? `${verb} ${published}` : verb),
    });
    const checks = agents.map(
      ({ id, machine, node }) =>
        new NullResource(this, `Check-${id}`, {
          triggers: {
            instance_id: machine.instanceId as string,
            serves,
            published,
            ...(this.hasIpv6 && { verb }),
          },
          dependsOn: [node],
          provisioners: onNode(this, this.props.ssh, machine, [
            uploadDirectory(this.asset("Files", SCRIPTS).path, UPLOAD, { after: [setUp(check)] }),
          ]),
        }),
    );
    return [new TerraformData(this, "Checked", { dependsOn: checks })];
  }

  private installOn(id: string, machine: MesosHost, after: readonly ITerraformDependable[]): void {
    const { ssh, masters, join: nodes, clusterName } = this.props;
    const isMaster = masters.includes(machine);
    const settings = Lazy.stringValue({
      produce: () =>
        definitionText({
          ...(isMaster && this.settings(true)),
          ...(this.agents.has(machine) && this.settings(false)),
        }),
    });
    const programs = this.asset("Programs", join(bundlesFolder(), "programs"));
    const files = [{ source: programs.path, destination: UPLOAD }];
    const isOnlyIpv4Out = this.props.isOnAws && this.hasIpv6 && this.agents.has(machine);
    const provisioners: MachineProvisioner[] = [
      uploadDirectory(this.asset("Files", SCRIPTS).path, UPLOAD, { files }),
      { type: "file", content: settings, destination: `${UPLOAD}/settings.json` },
      { type: "file", content: this.secrets(isMaster), destination: `${UPLOAD}/secrets.json` },
      { type: "remote-exec", inline: [setUp("install", ...(isOnlyIpv4Out ? ["--only-ipv4-out"] : []))] },
    ];
    const input = { access: provisionerAccess(ssh, [machine]), root: ROOT, cluster: clusterName };
    const restore = localProvisioner(this, "restore-certificates", input);
    const keys = isMaster
      ? secretsHash(this, "DnsKeysHash", clusterName, this.options?.dnsEnvironment ?? {})
      : undefined;
    const resource = new NullResource(this, id, {
      // A machine joins again when it gets new secrets.
      triggers: {
        joined: nodes.resourceOf(machine).id,
        files: this.asset("Files", SCRIPTS).assetHash,
        programs: programs.assetHash,
        settings,
        ...(keys && { dns_keys: keys }),
      },
      dependsOn: [this.removal, ...after],
      provisioners: [...onNode(this, ssh, machine, provisioners), ...(isMaster ? [restore] : [])],
    });
    this.machines.set(id, machine);
    this.installed.push(resource);
  }

  private asset(id: string, folder: string): TerraformAsset {
    return childOf(this, id, () => scriptDirectory(this, id, folder));
  }

  /** The options that masters or agents need. A change reinstalls the router there, while it keeps serving. */
  private settings(isMaster: boolean): object {
    const options = this.options as RouterOptions;
    const { acmeServer, keyVersion, acmeEmail, dnsProvider, dnsVersion, sharedAddress } = options;
    const proxies = this.balancer?.proxies;
    const networkBalancer = this.hasNetworkBalancer || undefined;
    const common = { acmeServer, keyVersion, behindHttps: proxies !== undefined, networkBalancer };
    if (isMaster)
      return {
        ...common,
        acmeEmail,
        dnsProvider,
        dnsVersion,
        scaledGroups: this.props.scaledGroups?.(),
        proxiedPorts: this.proxiedPorts(options),
        plainBalancer: this.plainBalancer === undefined ? undefined : true,
      };
    const ipv6Cidrs = mayBeIpv6(options.cidrs);
    const cloudflare = [...CLOUDFLARE_NETWORKS, ...(ipv6Cidrs ? CLOUDFLARE_IPV6_NETWORKS : [])];
    const { all } = this.published;
    return {
      ...common,
      trustedProxies: options.trustedProxies ?? [],
      edgeProxies: options.behindCloudflare ? cloudflare : proxies,
      ipv6Cidrs,
      defaultCidrs: options.routeCidrs,
      requestLog: options.requestLog,
      requestLogDays: options.requestLogDays,
      requestLogMiB: options.requestLogMiB,
      sharedAddress,
      peers: sharedAddress && this.props.peers,
      ...(all.length > 0 && { publishesPorts: true, ipv4Cidrs: this.ipv4Cidrs(options) }),
      ...(networkBalancer && all.some(({ port }) => port === DNS_PORT) && { dnsPort: BALANCED_DNS_PORT }),
    };
  }

  /**
   * The networks to which the routers must limit their routes themselves, because a firewall opens their ports to more for a task. That
   * happens before the task takes the ports, and also if its deploy fails.
   */
  private ipv4Cidrs({ cidrs }: RouterOptions): string[] | undefined {
    const opened = this.published.all.filter(isWebPort).flatMap((one) => one.cidrs);
    if (opened.every((one) => cidrs.includes(one))) return undefined;
    return cidrs;
  }

  /** The published ports at which the routers may see a proxy in place of the client; undefined if there are none. */
  private proxiedPorts({ behindCloudflare, trustedProxies = [] }: RouterOptions): number[] | undefined {
    const hasProxy = behindCloudflare || trustedProxies.length > 0;
    const ports = this.published.all
      .filter(({ protocol, port }) => protocol === "tcp" && (hasProxy || this.balancedPorts.has(port)))
      .map(({ port }) => port);
    return ports.length > 0 ? ports.toSorted((one, other) => one - other) : undefined;
  }

  /** JSON with the secret from which machines derive the keys, and for masters the variables of the DNS provider in base64. */
  private secrets(isMaster: boolean): string {
    const variables = Object.entries((isMaster && this.options?.dnsEnvironment) || {}).map(
      ([name, value]) => {
        const encoded = Token.isUnresolved(value)
          ? Token.asString(Fn.sensitive(Fn.base64encode(value)))
          : Buffer.from(value).toString("base64");
        return `"${name}":"${encoded}"`;
      },
    );
    return resolvedOnce(`{"secret":"${this.props.join.derived("routes")}","dns":{${variables.join(",")}}}`);
  }

  private createRemoval(): TerraformData {
    const { ssh, forget, isOnAws, clusterName: cluster, join: nodes } = this.props;
    const access = storedAccess(this, ssh);
    const removal = onDestroy(this, "Removal", {
      ssh,
      forget,
      hosts: "${each.value}",
      root: ROOT,
      destroyProvisioners: [
        localProvisioner(this, "remove-router", { access, root: stored("root"), cluster, isOnAws }),
      ],
      triggersReplace: { machine: '${split("/", each.value)[1]}' },
      dependsOn: [nodes.ready],
    });
    const produce = () => Object.fromEntries([...this.machines].map(([id, one]) => [id, machineList([one])]));
    removal.addOverride("for_each", Lazy.anyValue({ produce }));
    return removal;
  }
}

/** The networks that are IPv6, and those that only Terraform knows. Undefined if there are none. */
function mayBeIpv6(cidrs: string[]): string[] | undefined {
  if (Token.isUnresolved(cidrs)) return cidrs;
  const found = cidrs.filter((one) => one.includes(":") || Token.isUnresolved(one));
  return found.length > 0 ? found : undefined;
}

function setUp(...args: string[]): string {
  return `sudo bash ${UPLOAD}/bin/set-up-router ${args.join(" ")}`;
}
