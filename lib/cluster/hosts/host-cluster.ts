import { type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import { refuseErroredState } from "../../private/errored-state";
import { hideFromGit } from "../../private/hide-from-git";
import { TerraformData } from "../../private/terraform-data";
import { fqnOf } from "../../private/dependable";
import { checkedProps, checkedTexts } from "../../private/checked-props";
import { AGENT_PORTS } from "../../task/placement/host-ports";
import { validateCidrs } from "../../network/cidr-checks";
import { validateDescription, validateOpenPort, validateRuleId } from "../../access/firewall/firewall";
import { type SavedArtifact, savedArtifacts } from "../common/artifact-upload";
import { Join } from "../common/join";
import { leaveMajority } from "../live-cluster-rules/master-majority";
import { reserveAgentAddress } from "../live-cluster-rules/preserved-roles";
import { TaskRegistry } from "../../deployment/task-registry";
import { zooKeeperUrl } from "../common/master-addresses";
import { MasterCount } from "../live-cluster-rules/master-count";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import { artifactsFile, type NodeArtifacts } from "../../machine/setup/machine-artifacts";
import { nodesOf, rolesOf } from "../../machine/setup/machine-roles";
import { type OpenPort, ROUTER_PORTS, ZOOKEEPER_PORT } from "../../contracts/ports";
import { usableRegistryAuth } from "../common/registry-auth";
import { Routers } from "../../access/routes/routers";
import { otherKeyFiles } from "../../ssh/host-logins";
import { type MesosHost, machineName } from "../../ssh/mesos-host";
import { checkPrivateKey, waitFor } from "../../ssh/private-key";
import { preserveNameAndRange } from "../live-cluster-rules/preserved-name-and-range";
import { HostVolumes } from "../../task/volumes/host-volumes";
import type { HostVolumeProps, IVolume } from "../../task/volumes/volume";
import type { PlannedHost } from "./cluster-host";
import { nftablesRules, portsToOpen, weaveOnlyRules } from "./host-firewall";
import { HostPeers } from "./host-peers";
import { agentId, type HostPlan, planHosts } from "./host-plan";
import { type HostRemovalProps, removeAgents, removeMaster } from "./host-removal";
import { hostSettings } from "./host-settings";
import { HostSetup } from "./host-setup";
import { hostTraffic } from "./host-traffic";
import { MasterGuard } from "./master-guard";
import { SharedHostFiles } from "./shared-host-files";
import { StateCopy } from "../common/state-copy";
import type { HostClusterProps } from "./host-cluster-props";
import { preserveCluster } from "../../private/rename-guard";

/**
 * A Mesos cluster on machines of your own, physical or virtual, in any network. They need Debian or Ubuntu, and SSH.
 *
 * Each gets the same programs and services as a machine of a `MesosCluster`. A destroy removes them again.
 */
export class HostCluster extends Construct implements IMesosCluster, ITerraformDependable {
  public readonly clusterName: string;
  public readonly masterUrl: string;
  public readonly masters: MesosHost[];
  /** @internal */
  public readonly _registry: TaskRegistry;
  /** @internal */
  public readonly _givenArtifacts: NodeArtifacts;
  /** The agents. */
  public readonly agents: MesosHost[];
  /** User that logs in to the hosts. */
  public readonly sshUser: string;
  /** Dependencies for resources that need a ready cluster. */
  public readonly ready: ITerraformDependable[];
  readonly #plan: HostPlan;
  readonly #isAlone: boolean;
  readonly #volumes: HostVolumes;
  readonly #routers: Routers;
  readonly #open: OpenPort[] = [];

  constructor(scope: Construct, id: string, props: HostClusterProps) {
    super(scope, id);
    props = checkedProps(this, "HostClusterProps", props);
    refuseErroredState(this);
    hideFromGit(this);
    const plan = planHosts(this, props);
    preserveCluster(this, "hosts", props.clusterName);
    this.#plan = plan;
    this.#isAlone = nodesOf(plan).length === 1;
    this.clusterName = props.clusterName;
    this.sshUser = plan.ssh.user;
    this._givenArtifacts = props.artifacts ?? {};
    this.masters = plan.masters.map(({ machine }) => machine);
    this.agents = plan.agents.map(({ machine }) => machine);
    const addresses = plan.masters.map(({ nodeAddress }) => nodeAddress);
    this.masterUrl = zooKeeperUrl(addresses, ZOOKEEPER_PORT);

    const { ssh } = plan;
    const privateKey = checkPrivateKey(this, ssh.privateKeyFile, otherKeyFiles(ssh), props.dependsOn);
    const files = this.#createSharedFiles(props);
    const guard = this.#createGuard(props);
    const saved = savedArtifacts(this, props.artifactFolder, privateKey);
    const reach = this.#setUp(props, files, guard, saved);
    const join = new Join(this, "Join", {
      ...plan,
      masters: this.masters,
      agents: this.agents,
      machines: [],
      files: files.archives,
      agentIds: plan.agents.map((agent) => agent.id),
      agentAddresses: plan.agents.map(({ address }) => address),
      privateKey,
      options: props,
      saved,
      mastersStoreSecret: true,
      reach,
    });
    this.#preserveJoinTriggers(join);
    new HostPeers(this, "Peers", { ...plan, joined: join.masters });
    this.ready = [join.ready];
    this.#volumes = this.#createVolumes(privateKey);
    this.#routers = this.#createRouters(props, join);
    this._registry = this.#createRegistry(props, guard);
    this.#protect(props, guard, join);
    waitFor(privateKey, [this], this.#volumes.report);
  }

  /** For cdktf: the cluster in `dependsOn` stands for `ready`. */
  public get fqn(): string {
    return fqnOf(this, this.ready[0]);
  }

  /** Number of agents. */
  public get agentCount(): number | undefined {
    return this.agents.length;
  }

  /** Ports and interfaces that a firewall of your own must open, a line for each. SSH comes on top of them. */
  public get portsToOpen(): string[] {
    return (["masters", "agents"] as const).flatMap((role) =>
      portsToOpen(role, this.#isAlone, this.#open, this.#routers.options, this.#routers.published.all),
    );
  }

  /**
   * Opens a TCP port of every agent to the given networks.
   *
   * @param id name of the port, a noun
   * @param port the port; not one that the nodes use among themselves, nor that of SSH
   * @param cidrs the networks, like `["192.168.0.0/16"]`
   * @param why its purpose
   * @throws ValidationError when a network is not a CIDR, or the port must not be opened
   */
  public allowToAgents(id: string, port: number, cidrs: string[], why: string): void {
    validateRuleId(this, id);
    for (const { port: sshPort = this.#plan.ssh.port } of this.agents)
      validateOpenPort(this, port, sshPort, this._registry.mastersRunTasks);
    cidrs = checkedTexts(this, "cidrs", cidrs);
    validateCidrs(this, "cidrs", cidrs);
    validateDescription(this, "why", why);
    this.#open.push({ id, port, cidrs, why });
    this._registry.exposure.open(this, { port, cidrs });
  }

  /**
   * Adds a volume: a folder on an agent, whose data outlives the `MesosTask` that uses it. A destroy keeps the data.
   *
   * @param volumeName at most 32 lower-case letters, digits and hyphens, beginning with a letter. Another name is another volume
   * @throws ValidationError when the name is not valid or is taken, or the host is no agent
   */
  public addVolume(volumeName: string, props: HostVolumeProps = {}): IVolume {
    props = checkedProps(this, "HostVolumeProps", props, `${volumeName}.`);
    this._registry.files.requireGate();
    return this.#volumes.add(volumeName, props);
  }

  /**
   * A state may have an `instanceId` in another form in the trigger by which a host joins. So such a host keeps that trigger, and
   * joins again whenever it is set up again.
   */
  #preserveJoinTriggers(join: Join): void {
    for (const { id, name, instanceId, machine } of nodesOf(this.#plan)) {
      if (instanceId === name) continue;
      join.resourceOf(machine).lifecycle = {
        ignoreChanges: ['triggers["instance_id"]'],
        replaceTriggeredBy: [
          `null_resource.${(this.node.findChild(id) as HostSetup).adopted.friendlyUniqueId}`,
        ],
      };
    }
  }

  #createVolumes(first: TerraformData): HostVolumes {
    const holders = this.agents.map((host) => ({
      name: machineName(host),
      host,
      master: this.masters.indexOf(host) + 1 || undefined,
    }));
    return new HostVolumes(this, "Volumes", { ...this.#plan, ready: this.ready, first }, holders);
  }

  #createRouters({ router }: HostClusterProps, join: Join): Routers {
    const { agents } = this.#plan;
    const routers = new Routers(this, "Routers", {
      ...this.#plan,
      masters: this.masters,
      join,
      options: router,
      isOnAws: false,
      peers: agents.map(({ address }) => address),
    });
    const setups = agents.map((agent) => ({ ...agent, setup: this.node.findChild(agent.id) as HostSetup }));
    // If another program has a port, no host gets a router, and no firewall opens the way to that program.
    const checked = routers.checkPorts(
      setups.map(({ setup, ...agent }) => ({ ...agent, node: setup.adopted })),
    );
    for (const { setup } of setups) {
      setup.changeFirewallAfter(checked);
      setup.checkFirewallFor(routers.publishedArguments);
    }
    routers.install(new Map(agents.map(({ id, machine }) => [id, machine])), checked);
    const cidrs = router?.cidrs ?? [];
    if (cidrs.length > 0) this.#open.push(...ROUTER_PORTS.map((port) => ({ ...port, cidrs })));
    return routers;
  }

  #createRegistry(props: HostClusterProps, guard: MasterGuard): TaskRegistry {
    const offer = { resources: props.agentResources, ports: AGENT_PORTS };
    const both = this.masters.filter((master) => this.agents.includes(master)).length;
    return new TaskRegistry(this, "Launcher", {
      clusterName: this.clusterName,
      hasOwnHosts: true,
      lacksFirewall: props.firewall === false,
      hosts: this.masters,
      ssh: this.#plan.ssh,
      masterUrl: this.masterUrl,
      options: props,
      oldest: guard.props.oldest,
      mirror: props.artifactMirror,
      // services stop before their volumes are removed and their routers close
      reach: [...this.ready, this.#volumes.removal, this.#routers.removal],
      routers: this.#routers,
      volumeAgents: this.#volumes.agents,
      machines: {
        agents: this.agents,
        addresses: () => [...this.#plan.masters, ...this.#plan.agents].map(({ nodeAddress }) => nodeAddress),
        rebootHours: this.#plan.rebootHours,
      },
      agents: {
        ...offer,
        count: this.agents.length - both,
        masters: both === 0 ? undefined : { ...offer, count: both },
        members: this.#plan.agents.map(({ id: key, instanceId, nodeAddress: address }) => ({
          key,
          instanceId,
          address,
        })),
      },
    });
  }

  #createGuard(props: HostClusterProps): MasterGuard {
    const { clusterName, gone = [] } = props;
    const { masters, ssh } = this.#plan;
    const { record } = new MasterCount(this, "MasterCount", { clusterName, masterCount: masters.length });
    const left = masters.filter(({ name }) => !gone.includes(name)).map(({ machine }) => machine);
    return new MasterGuard(this, { clusterName, ssh, masters: left, oldest: record, sources: props });
  }

  #protect({ forget, clusterSecret }: HostClusterProps, guard: MasterGuard, join: Join): void {
    const joins = nodesOf(this.#plan).map(({ machine }) => join.resourceOf(machine));
    guard.protect(join, [...joins, ...this.#routers.installed]);
    const masters = forget ? [] : guard.props.masters;
    new StateCopy(this, "StateCopy", this._registry, masters, { hasOwnSecret: clusterSecret !== undefined });
  }

  /** Sets up every host, and returns the resources that exist once all are nodes. */
  #setUp(
    props: HostClusterProps,
    shared: SharedHostFiles,
    guard: MasterGuard,
    saved: readonly SavedArtifact[],
  ): ITerraformDependable[] {
    const { masters, agents, ssh, weave, forget } = this.#plan;
    const { registryAuth, gone = [] } = props;
    preserveNameAndRange(this, props.clusterName, weave.ipRange);
    const dependsOn = [guard.passed];
    if (registryAuth !== undefined) {
      const lifecycle = usableRegistryAuth(this, registryAuth);
      dependsOn.push(new TerraformData(this, "Logins", { lifecycle }));
    }
    const removalProps = { clusterName: this.clusterName, isNew: guard.isNew, ssh, forget, gone, dependsOn };
    const setUp = (host: PlannedHost, removal: ITerraformDependable) => {
      const roles = rolesOf(host, this.#plan);
      const { files, archive, rules } = shared.of(roles);
      return new HostSetup(this, host.id, {
        clusterName: this.clusterName,
        host,
        roles,
        ssh,
        removal,
        firewall: rules,
        files: archive,
        traffic: Lazy.stringValue({
          produce: () =>
            hostTraffic(host, this.#plan, this.#open, this.#routers.options, this.#routers.published.all),
        }),
        settings: hostSettings(roles, host, { ...props, ...this.#plan, files }),
        routerPorts: props.router && roles.includes("agent") ? this.#routerPorts() : undefined,
        isAlone: this.#isAlone,
        saved,
      }).done;
    };
    const others = agents.filter((host) => !masters.includes(host));
    const agentRemoval = removeAgents(this, "AgentRemoval", others, removalProps);
    return [
      ...masters.flatMap((host) => setUp(host, this.#createMasterRemoval(host, agentRemoval, removalProps))),
      ...others.flatMap((host) => setUp(host, agentRemoval)),
    ];
  }

  /** Tasks may publish ports until the synth. */
  #routerPorts(): string {
    const published = () => this.#routers.published.all.map(({ protocol, port }) => `${protocol}/${port}`);
    const own = ROUTER_PORTS.map(({ port }) => `tcp/${port}`);
    return Lazy.stringValue({ produce: () => [...own, ...published()].join(" ") });
  }

  #createMasterRemoval(
    host: PlannedHost,
    agentRemoval: TerraformData,
    props: HostRemovalProps,
  ): TerraformData {
    const { masters, agents } = this.#plan;
    const member = { ...this.#plan, master: masters.indexOf(host) + 1, masterCount: masters.length };
    const before = masters.length > 1 ? [leaveMajority(this, member)] : [];
    const place = agents.indexOf(host);
    const reserved =
      place < 0 ? [] : [reserveAgentAddress(this, agentId(host.name, place), host, agentRemoval)];
    return removeMaster(this, `${host.id}Removal`, host, before, {
      ...props,
      dependsOn: [...props.dependsOn, ...reserved],
    });
  }

  #createSharedFiles({
    artifacts = {},
    artifactMirror: mirror,
    firewall = true,
  }: HostClusterProps): SharedHostFiles {
    const network = { tasks: this.#plan.taskRange, nodes: this.#plan.nodeRange, isAlone: this.#isAlone };
    return new SharedHostFiles(this, artifactsFile(this, artifacts, { mirror }), (roles) =>
      firewall
        ? nftablesRules(roles, network, this.#open, this.#routers.options)
        : weaveOnlyRules(this.#isAlone),
    );
  }
}
