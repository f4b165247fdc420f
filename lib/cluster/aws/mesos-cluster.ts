import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { groupResource } from "../../contracts/definition-format";
import type { MachineSize } from "../../machine/instance-type";
import { validateCidrs } from "../../network/cidr-checks";
import type { INetwork } from "../../network/i-network";
import { followProvider } from "../../private/aws-provider";
import { refuseErroredState } from "../../private/errored-state";
import { hideFromGit } from "../../private/hide-from-git";
import { givenDependencies, ownDependencies } from "../../private/own-dependencies";
import { TerraformData } from "../../private/terraform-data";
import { fqnOf } from "../../private/dependable";
import { checkedProps, checkedTexts } from "../../private/checked-props";
import { preserveClusterAccount } from "../live-cluster-rules/preserved-account";
import {
  type AgentGroup,
  type AgentGroupProps,
  planAgentGroup,
  planScalingGroup,
  refuseLateGroup,
  type ScalingGroupProps,
} from "./agent-group";
import { AGENT_PORTS } from "../../task/placement/host-ports";
import { mesosResources } from "../../task/placement/agent-offers";
import type { AgentKind } from "../../task/placement/agent-pool";
import { type ClusterPlan, planCluster, withNetwork } from "./cluster-plan";
import type { MesosClusterOptions, MesosClusterProps } from "./cluster-props";
import {
  Firewall,
  validateDescription,
  validateOpenPort,
  validateRuleId,
} from "../../access/firewall/firewall";
import { savedArtifacts } from "../common/artifact-upload";
import { downloadCheck } from "../common/download-check";
import { Join } from "../common/join";
import { zooKeeperUrl } from "../common/master-addresses";
import { StateCopy } from "../common/state-copy";
import { Nodes } from "./nodes";
import { OfferedTypes } from "./offered-types";
import { Outbound } from "../../access/firewall/outbound";
import { usableRegistryAuth } from "../common/registry-auth";
import { ImportedCluster, type MesosClusterAttributes } from "../imported/imported-cluster";
import { referToCluster } from "../imported/cluster-reference";
import { referToProject } from "../imported/project-reference";
import type { ClusterReferenceOptions, ProjectReferenceOptions } from "../imported/reference-options";
import { TaskRegistry } from "../../deployment/task-registry";
import { preserveDefaultNetwork } from "../live-cluster-rules/preserved-default-network";
import { preserveClusterRegion } from "../live-cluster-rules/preserved-region";
import { MasterCount } from "../live-cluster-rules/master-count";
import { outdatedMachines } from "../live-cluster-rules/outdated-machines";
import { refuseSameName } from "../live-cluster-rules/same-name";
import { preserveNameAndRange } from "../live-cluster-rules/preserved-name-and-range";
import type { NodeArtifacts } from "../../machine/setup/machine-artifacts";
import { ZOOKEEPER_PORT } from "../../contracts/ports";
import { openRoutersToIpv6 } from "../../access/routes/cloud-ipv6";
import { openPublishedPorts, openRouters } from "../../access/routes/cloud-routers";
import { Routers } from "../../access/routes/routers";
import { otherKeyFiles } from "../../ssh/host-logins";
import type { MesosHost } from "../../ssh/mesos-host";
import { checkPrivateKey, waitFor } from "../../ssh/private-key";
import { CloudVolumes } from "../../task/volumes/cloud-volumes";
import type { IVolume, VolumeProps } from "../../task/volumes/volume";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import { validateIdentifier } from "../../private/value-checks";
import { type OutboundRule } from "../../access/firewall/outbound-rule";
import { childOf } from "../../private/shared-children";
import { afterRenameGuard, preserveCluster } from "../../private/rename-guard";

/** A Mesos cluster on AWS: masters with fixed addresses, agents, and a security group for each of the two roles. */
export class MesosCluster extends Construct implements IMesosCluster, ITerraformDependable {
  /**
   * Uses existing hosts as a cluster, in any cloud or on bare metal.
   *
   * They need sshd, sudo, systemd, bash 4 or newer, curl, jq and mesos-execute. A deploy names those that are missing. If this library has
   * not set up the cluster, set `plainMesos`.
   */
  public static fromAttributes(
    scope: Construct,
    id: string,
    attributes: MesosClusterAttributes,
  ): IMesosCluster {
    return new ImportedCluster(scope, id, attributes);
  }

  /**
   * Uses a `MesosCluster` or `HostCluster` of another stack in this program, with its SSH access and protection.
   *
   * @throws ValidationError if the cluster is in the same stack
   */
  public static fromCluster(
    scope: Construct,
    id: string,
    cluster: IMesosCluster,
    options: ClusterReferenceOptions = {},
  ): IMesosCluster {
    return new ImportedCluster(scope, id, (own) => referToCluster(own, cluster, options));
  }

  /**
   * Uses the `MesosCluster` or `HostCluster` of another project, with its SSH access and protection.
   *
   * The synth reads that project's last synth, and each plan reads the current machines from its state. A plan fails if the cluster is not
   * deployed.
   *
   * To switch from `fromAttributes` without restarting a task, keep the id, and pass any `protection` or `fixedAddresses` that differs
   * from the cluster's. If the cluster was destroyed first, set `forget` to destroy this stack.
   *
   * @param folder the folder with that project's cdktf.json, like `../infra`
   * @throws ValidationError if that project is not synthesized, or it is not clear which cluster is meant
   */
  public static fromProject(
    scope: Construct,
    id: string,
    folder: string,
    options: ProjectReferenceOptions = {},
  ): IMesosCluster {
    return new ImportedCluster(scope, id, (own) => referToProject(own, folder, options));
  }

  public readonly clusterName: string;
  public readonly masterUrl: string;
  public readonly masters: MesosHost[];
  /** @internal */
  public readonly _registry: TaskRegistry;
  /** The network the machines are in. */
  public readonly network: INetwork;
  /** The agents. With `mastersRunTasks`, the list begins with the masters. */
  public readonly agents: MesosHost[];
  /** Private addresses of the masters, known at synth. */
  public readonly masterAddresses: string[];
  /** Private addresses of the agents. */
  public readonly agentAddresses: string[];
  /** CPUs and memory each agent offers to tasks, except masters and those of groups. */
  public readonly agentResources: MachineSize;
  /** User that logs in to the machines. */
  public readonly sshUser: string;
  /**
   * Dependencies for resources that need a ready cluster: every master answers, one leads, all agents are registered,
   * and Weave connects all machines.
   */
  public readonly ready: ITerraformDependable[];
  /**
   * ARN of the masters' IAM role.
   *
   * The role may read the secrets that tasks use, and list machines if there is a group that AWS scales.
   */
  public readonly masterRoleArn: string;
  /** Id of the masters' security group, for use in the rules of other groups. Add no rules to this group itself. */
  public readonly masterSecurityGroupId: string;
  /** Id of the agents' security group, for use in the rules of other groups. To open a port, call `allowToAgents`. */
  public readonly agentSecurityGroupId: string;
  /**
   * Sources of the machines' programs, as far as the props name them.
   *
   * @internal
   */
  public readonly _givenArtifacts: NodeArtifacts;
  /**
   * The routers, in front of which load balancers put themselves.
   *
   * @internal
   */
  public readonly _routers: Routers;
  /** @internal */
  public readonly _nodes: Nodes;
  readonly #firewall: Firewall;
  readonly #join: Join;
  readonly #volumes: CloudVolumes;
  readonly #groups: AgentKind[] = [];
  readonly #visitors: ((agent: MesosHost, number: number, key: string) => void)[] = [];

  constructor(scope: Construct, id: string, props: MesosClusterOptions) {
    super(scope, id);
    props = checkedProps(this, "MesosClusterProps", props);
    refuseErroredState(this);
    hideFromGit(this);
    followProvider(this, props?.network, props?.provider);
    const options = withNetwork(this, props);
    const plan = planCluster(this, options);
    const { ssh, agentType, agentCount: count, agentResources: resources } = plan;

    const privateKey = checkPrivateKey(this, ssh.privateKeyFile, otherKeyFiles(ssh));
    const place = { owner: plan.clusterName, vpcId: options.network.vpcId, sshPort: ssh.port };
    this.#firewall = new Firewall(this, "Firewall", { ...options, ...place });
    const { groupIds } = this.#firewall;
    preserveCluster(this, "cluster", props.clusterName);
    preserveNameAndRange(this, props.clusterName, plan.weave.ipRange);
    const [types, ...checks] = createChecks(this, options, plan, this.#firewall);
    const [reachable, record] = checks;
    this._nodes = new Nodes(this, { plan, options, types, securityGroupIds: groupIds, dependsOn: checks });
    if (count > 0) this._nodes.addAgents("Agents", { instanceType: agentType, count, resources });
    const { masters, agents, agentAddresses } = this._nodes;

    this.clusterName = options.clusterName;
    this.network = options.network;
    this.masterUrl = zooKeeperUrl(plan.masterAddresses, ZOOKEEPER_PORT);
    this.masters = masters.hosts;
    this.masterAddresses = plan.masterAddresses;
    this.masterRoleArn = masters.roleArn;
    this.masterSecurityGroupId = groupIds.masters;
    this.agents = agents;
    this.agentAddresses = agentAddresses;
    this.agentResources = resources;
    this.agentSecurityGroupId = groupIds.agents;
    this.sshUser = ssh.user;
    this._givenArtifacts = options.artifacts ?? {};

    this.#join = this.#createJoin(options, plan, privateKey, checks);
    this.ready = [this.#join.ready];
    const volumes = { ...plan, first: privateKey, ready: this.ready };
    this.#volumes = new CloudVolumes(this, "Volumes", volumes, this._nodes.cloudAgents);
    this._routers = this.#createRouters(options, plan);
    this._registry = this.#createRegistry(options, plan, reachable);
    new StateCopy(this, "State-Copy", this._registry, options.forget ? [] : this.masters, { isOnAws: true });
    preserveDefaultNetwork(this, record, props.network);
    preserveClusterRegion(this, options.network);
    preserveClusterAccount(this, record);
    waitFor(privateKey, [this, options.network], this.#volumes.report);
  }

  /** For cdktf: the cluster in `dependsOn` stands for `ready`. */
  public get fqn(): string {
    return fqnOf(this, this.ready[0]);
  }

  /** Number of agents, with those of groups, and with masters that run tasks. */
  public get agentCount(): number | undefined {
    return this.agents.length;
  }

  /**
   * ARNs of the agents' IAM roles: one for each group that AWS scales, and one for all others. With `mastersRunTasks`, the masters' role is among them.
   *
   * The roles may pull the images of tasks from Amazon ECR.
   */
  public get agentRoleArns(): string[] {
    return this._nodes.agentRoleArns;
  }

  /**
   * Names of machines whose image, type or boot scripts differ from what the code declares. A deploy leaves them as they are;
   * `cdktf-mesos renew` replaces them.
   */
  public get outdatedMachines(): string[] {
    return outdatedMachines(this._nodes.machines, this._nodes.outdatedInGroups);
  }

  /**
   * Adds agents of another kind. A `MesosTask` with this `agentGroup` runs only there; others may run on any agent.
   *
   * Add all groups before the first task.
   *
   * @param groupName at most 20 letters and digits that begin with a letter, like `Big`; also the id of a construct
   * @throws ValidationError when a property is not valid, or the cluster has tasks already
   */
  public addAgentGroup(groupName: string, props: AgentGroupProps): AgentGroup {
    props = checkedProps(this, "AgentGroupProps", props, `${groupName}.`);
    const kind = planAgentGroup(this, groupName, props);
    const { count, resources } = kind;
    refuseLateGroup(this, groupName, this._registry.teardown.names);
    const hosts = this._nodes.addAgents(groupName, kind);
    const first = this.agents.length - hosts.length;
    const added = this.#agentsFrom(first);
    for (const [index, [key, host]] of [...added].entries()) {
      for (const visit of this.#visitors) visit(host, first + index + 1, key);
    }
    this.#groups.push({ group: groupName, count, resources });
    this.#join.addAgents(groupName, hosts);
    this._routers.install(added);
    const agentAddresses = this.agentAddresses.slice(first);
    return { groupName, agents: [...hosts], agentAddresses, agentResources: resources };
  }

  /**
   * Adds agents whose number AWS changes, between `minCount` and `maxCount`. They get their secrets from AWS by a role of their own,
   * and leave the cluster before AWS ends them.
   *
   * The deploy needs Terraform 1.11 or newer. Add all groups before the first task.
   *
   * The secrets are in AWS Secrets Manager, and tasks cannot use the agents' role. These agents do not offer a port that `LoadBalancer` or
   * `SockShop` uses, unless a task with this `agentGroup` takes it.
   *
   * @param groupName at most 20 letters and digits that begin with a letter, like `Burst`; also the id of a construct
   * @returns name of the auto scaling group, for scaling policies and schedules. `agentGroup` of a task takes it, as it takes `groupName`
   * @throws ValidationError when a property is not valid, or the cluster has tasks already
   */
  public addScalingGroup(groupName: string, props: ScalingGroupProps): string {
    props = checkedProps(this, "ScalingGroupProps", props, `${groupName}.`);
    const { resources, ...kind } = planScalingGroup(this, groupName, props);
    refuseLateGroup(this, groupName, this._registry.teardown.names);
    const name = this._nodes.addScalingGroup(groupName, {
      ...kind,
      // A replica of what every agent serves would be missing on one of the others.
      offer: () => mesosResources(resources, groupName, this._registry.portsReservedIn(groupName)),
      passwords: this.#join.handed("agent"),
      artifactLock: this.#join.artifactLock,
      reach: this.#join.masters,
    });
    this.#join.acceptMore();
    this.#groups.push({ group: groupName, count: kind.minCount, maxCount: kind.maxCount, resources });
    return name;
  }

  /**
   * Adds a volume, whose data outlives the `MesosTask` that uses it: an EBS disk of its own, or a folder on an agent. A destroy keeps a
   * snapshot of the disk.
   *
   * @param volumeName at most 32 lower-case letters, digits and hyphens, beginning with a letter. Another name is another volume
   * @throws ValidationError when the name is not valid or is taken, or a property is not valid
   */
  public addVolume(volumeName: string, props: VolumeProps = {}): IVolume {
    props = checkedProps(this, "VolumeProps", props, `${volumeName}.`);
    this._registry.files.requireGate();
    return this.#volumes.add(volumeName, props);
  }

  /**
   * Calls a function with each agent, also with those of groups that are added later. The number of an agent depends on the size of
   * the groups before it, and its key does not.
   *
   * @internal
   */
  public _eachAgent(visit: (agent: MesosHost, number: number, key: string) => void): void {
    [...this.#agentsFrom(0)].forEach(([key, agent], index) => visit(agent, index + 1, key));
    this.#visitors.push(visit);
  }

  /**
   * Opens a TCP port of every agent to the given networks.
   *
   * Masters that run no tasks accept only SSH from outside: reach the Mesos web UI through SSH.
   *
   * @param id part of the rule's construct id, a noun
   * @param port the port; not one that the machines use among themselves, nor that of SSH
   * @param cidrs the networks, like `["203.0.113.7/32"]`
   * @param why description of the rule
   * @throws ValidationError when a network is not a CIDR, or the port must not be opened
   */
  public allowToAgents(id: string, port: number, cidrs: string[], why: string): void {
    validateRuleId(this, id);
    validateOpenPort(this, port, this.#firewall.sshPort, this._registry.mastersRunTasks);
    cidrs = checkedTexts(this, "cidrs", cidrs);
    validateCidrs(this, "cidrs", cidrs);
    validateDescription(this, "why", why);
    this.#firewall.allowFromCidrs("agents", id, port, cidrs, why);
    this._registry.exposure.open(this, { port, cidrs });
  }

  /**
   * Opens a TCP port of every agent to the members of a security group of your own. The rules of that group must allow
   * outbound traffic on the port to `agentSecurityGroupId`.
   *
   * @param id part of the rule's construct id, a noun
   * @param port the port; not one that the machines use among themselves, nor that of SSH
   * @param securityGroupId id of the group
   * @param why description of the rule
   * @throws ValidationError when `securityGroupId` is not an id, or the port must not be opened
   */
  public allowGroupToAgents(id: string, port: number, securityGroupId: string, why: string): void {
    validateRuleId(this, id);
    validateOpenPort(this, port, this.#firewall.sshPort, this._registry.mastersRunTasks);
    validateIdentifier(this, "securityGroupId", securityGroupId);
    validateDescription(this, "why", why);
    this.#firewall.allowFromGroup("agents", id, port, securityGroupId, why);
    this._registry.exposure.open(this, { port, cidrs: [], via: "security group", name: id });
  }

  /**
   * Lets tasks connect to a TCP port of any address, unless `outbound` has a rule for that port.
   *
   * @internal
   */
  public _allowOutbound(port: number, why: string): void {
    this.#outbound([]).allowPort(port, why);
  }

  #outbound(rules: OutboundRule[]): Outbound {
    const props = { owner: this.clusterName, agentGroupId: this.agentSecurityGroupId, rules };
    return childOf(this, "Outbound", (id) => new Outbound(this, id, props));
  }

  #createRouters({ router, image }: MesosClusterProps, plan: ClusterPlan): Routers {
    const routers = new Routers(this, "Routers", {
      ...plan,
      options: router,
      masters: this.masters,
      join: this.#join,
      isOnAws: true,
      hasPlainImage: image?._isKnown ?? true,
      scaledGroups: () =>
        this.#groups.flatMap(({ group, maxCount }) =>
          maxCount === undefined ? [] : groupResource(group as string),
        ),
    });
    openRouters(this, routers, this.#firewall);
    openRoutersToIpv6(this, routers, this.#firewall, { ...plan, network: this.network });
    openPublishedPorts(this, routers, this.#firewall);
    routers.install(this.#agentsFrom(0));
    return routers;
  }

  /** The agents from an index on, by keys that do not depend on other groups. */
  #agentsFrom(first: number): Map<string, MesosHost> {
    const members = this._nodes.members.slice(first);
    return new Map(members.map(({ key }, index) => [key, this.agents[first + index] as MesosHost]));
  }

  #createJoin(
    options: MesosClusterProps,
    plan: ClusterPlan,
    privateKey: TerraformData,
    checks: readonly TerraformData[],
  ): Join {
    return new Join(this, "Join", {
      ...plan,
      masters: this.masters,
      agents: this.agents,
      machines: this._nodes.machines,
      agentAddresses: this.agentAddresses,
      privateKey,
      // Unlike on hosts of your own, Mesos does not use Weave's encrypted network.
      options: { ...options, tls: options.tls ?? true },
      saved: savedArtifacts(this, options.artifactFolder, privateKey),
      oldest: checks[0],
      reach: [...checks, ...this._nodes.masters.reach],
    });
  }

  #createRegistry(
    options: MesosClusterProps,
    { ssh, masterType, masterResources, agentCount, agentResources, rebootHours }: ClusterPlan,
    oldest: TerraformData,
  ): TaskRegistry {
    const outbound = options.outbound === undefined ? [] : this.#outbound(options.outbound).rules;
    return new TaskRegistry(this, "Launcher", {
      clusterName: this.clusterName,
      hosts: this.masters,
      ssh,
      masterUrl: this.masterUrl,
      options,
      oldest,
      mirror: options.artifactMirror,
      // services stop, and agents are drained, before their volumes are removed and their routers and outbound rules close
      reach: [...this.ready, this.#volumes.removal, this._routers.removal, ...outbound],
      routers: this._routers,
      volumeAgents: this.#volumes.agents,
      machines: {
        agents: this.agents,
        nameInGroup: (index) => this._nodes.cloudAgents[index]?.group && this.agents[index]?.name,
        addresses: () => [...this.masterAddresses, ...this.agentAddresses],
        outdated: this.outdatedMachines,
        rebootHours,
      },
      agents: {
        count: agentCount,
        resources: agentResources,
        ports: AGENT_PORTS,
        members: this._nodes.members,
        groups: this.#groups,
        masters: masterResources && { count: this.masters.length, resources: masterResources },
      },
      masterType,
      masterRoleArn: this.masterRoleArn,
      agentGroupId: this.agentSecurityGroupId,
      outbound: () => this.#outbound([]),
      agentRoleArns: (group) => this._nodes.rolesOf(group),
    });
  }
}

/** Creates what machines wait for: access to the internet, and the checks of the cluster's downloads, name, instance types and number of masters. */
function createChecks(
  cluster: Construct,
  props: MesosClusterProps,
  plan: ClusterPlan,
  { rules }: Firewall,
): [types: OfferedTypes, reachable: TerraformData, record: TerraformData] {
  const { clusterName, network, registryAuth, allowSameName = false } = props;
  // Security groups must not wait for these: Terraform would pass their `create_before_destroy` on to the user's resources.
  const given = givenDependencies(cluster, props.dependsOn);
  const codename = plan.image._codename;
  const reachable = new TerraformData(cluster, "Reachable", {
    dependsOn: [
      ...rules,
      ...ownDependencies(cluster, network.internetAccess),
      ...given,
      ...afterRenameGuard(cluster),
    ],
    lifecycle: registryAuth === undefined ? undefined : usableRegistryAuth(cluster, registryAuth),
    provisioners: [downloadCheck(cluster, props, { codename, hasOwnImage: codename === undefined })],
  });
  const mayBeNew = allowSameName ? "true" : refuseSameName(cluster, clusterName, reachable);
  const masterCount = new MasterCount(cluster, "MasterCount", {
    clusterName,
    vpcId: network.vpcId,
    masterCount: plan.places.length,
    addresses: plan.masterAddresses,
  });
  const types = new OfferedTypes(cluster, "Offered-Types", { network, masterCount, mayBeNew });
  return [types, reachable, masterCount.record];
}
