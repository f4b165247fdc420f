import { Annotations, type ITerraformDependable } from "cdktf";
import type { Construct } from "constructs";
import type { MachineSize } from "../../machine/instance-type";
import type { Machine } from "../../machine/machine";
import { terraformLiteral } from "../../private/terraform-literal";
import { mesosResources } from "../../task/placement/agent-offers";
import type { AgentMember } from "../../task/placement/agent-pool";
import { scalingGroupName } from "../../task/placement/groups";
import { loginsHash } from "../common/registry-auth";
import { agentTypeRefusal, refusalOfMasters } from "../live-cluster-rules/type-refusal";
import { leanAgentArchive } from "../../machine/setup/machine-files";
import { nodeUserData, type NodeSettings } from "../../machine/setup/machine-user-data";
import type { NodeRoles } from "../../machine/setup/machine-roles";
import type { Role } from "../../contracts/ports";
import type { MesosHost } from "../../ssh/mesos-host";
import type { CloudAgent } from "../../task/volumes/volume-agent";
import { Agents, type AgentsProps } from "./agents";
import { agentSubnets, groupScope } from "./node-group";
import type { ClusterPlan } from "./cluster-plan";
import type { MesosClusterProps } from "./cluster-props";
import { NodeInstanceProfile } from "./instance-profile";
import { quorum } from "../common/master-addresses";
import { Masters } from "./masters";
import type { OfferedTypes } from "./offered-types";
import { ScalingGroup } from "./scaling-group";
import type { ScalingGroupConfig } from "./scaling-group-config";
import { TaskLogs } from "./task-logs";

/** Properties for `Nodes`. */
export interface NodesProps {
  readonly plan: ClusterPlan;
  readonly options: MesosClusterProps;
  readonly types: OfferedTypes;
  readonly securityGroupIds: Readonly<Record<Role, string>>;
  /** Resources that must exist before a machine boots. */
  readonly dependsOn: ITerraformDependable[];
}

/** Properties in which the kinds of agents differ. */
export interface AgentKindProps extends Pick<
  AgentsProps,
  "instanceType" | "count" | "group" | "spot" | "subnetIds" | "rootDiskGiB"
> {
  readonly resources: MachineSize;
}

/** Properties of a group that AWS scales, in which it differs from other agents. */
export type ScalingKindProps = Pick<
  ScalingGroupConfig,
  "instanceType" | "minCount" | "maxCount" | "spot" | "passwords" | "artifactLock" | "reach" | "rootDiskGiB"
> & {
  readonly subnetIds?: string[];
  /** Resources that its agents offer, in the format of Mesos. Later tasks may still change them. */
  readonly offer: () => string;
};

/** Default sizes of the root volumes, in GiB. A master that runs tasks has that of an agent, as images take most of it. */
const [MASTER_VOLUME_GIB, AGENT_VOLUME_GIB] = [20, 50];

/** The masters and agents of a cluster on AWS. Each kind is a construct of its own in the cluster. */
export class Nodes {
  public readonly masters: Masters;
  /** The agents as Terraform reaches them, also those that are added later. Masters that run tasks come first. */
  public readonly agents: MesosHost[] = [];
  /** The agents as masters know them. */
  public readonly members: AgentMember[] = [];
  /** The agents with their machines and groups. */
  public readonly cloudAgents: CloudAgent[] = [];
  /** Private addresses of the agents. */
  public readonly agentAddresses: string[] = [];
  /** The machines of all masters and agents. */
  public readonly machines: Machine[];
  /** Expressions, in Terraform's language, for the outdated machines of each group that AWS scales. */
  public readonly outdatedInGroups: string[] = [];
  /** ARNs of the agents' IAM roles. */
  public readonly agentRoleArns: string[];
  /** Those of groups that AWS scales, by the name of the group. */
  private readonly groupRoles = new Map<string, string>();
  private readonly taskLogs?: TaskLogs;
  private readonly agentProps: Omit<AgentsProps, "instanceType" | "count" | "userData">;

  constructor(
    private readonly cluster: Construct,
    private readonly props: NodesProps,
  ) {
    const { taskLogDays: days, clusterName: owner } = props.options;
    const shared = this.sharedProps();
    this.taskLogs = days === undefined ? undefined : new TaskLogs(cluster, "TaskLogs", owner, days);
    this.masters = this.createMasters(shared);
    this.machines = [...this.masters.machines];
    const profile = this.createAgentProfile();
    this.agentRoleArns = [profile.roleArn];
    this.agentProps = {
      ...shared,
      dependsOn: [...shared.dependsOn, ...this.masters.sharedPlaces],
      instanceProfile: profile.instanceProfileName,
      securityGroupId: props.securityGroupIds.agents,
      volumeGiB: AGENT_VOLUME_GIB,
    };
    if (props.plan.masterResources !== undefined) this.listMastersAsAgents();
  }

  /**
   * Adds agents of a kind.
   *
   * @param id id of their construct
   * @returns the new agents
   */
  public addAgents(id: string, kind: AgentKindProps): readonly MesosHost[] {
    const { instanceType: type, resources, group, spot } = kind;
    const { path } = this.cluster.node;
    const settings = {
      ...this.agentSettings(mesosResources(resources, group)),
      ...(spot === true && { NODE_SPOT: "true" }),
    };
    this.props.types.checkAgents(kind, group);
    const { hosts, members, machines } = new Agents(groupScope(this.cluster, id), id, {
      ...this.agentProps,
      ...kind,
      rootDiskGiB: kind.rootDiskGiB ?? this.props.options.rootDiskGiB,
      typeRefusal: (address) => agentTypeRefusal({ path, type, address, group }),
      userData: nodeUserData("agent", settings, this.props.plan.artifacts),
    });
    this.agents.push(...hosts);
    this.members.push(...members);
    this.cloudAgents.push(
      ...machines.map((machine, index) => ({ ...cloudAgent(machine, hosts[index] as MesosHost), group })),
    );
    this.agentAddresses.push(...members.map(({ address }) => address));
    this.machines.push(...machines);
    return hosts;
  }

  /**
   * Adds a group of agents whose number AWS changes.
   *
   * @param id name of the group, and id of its construct
   * @returns its name in AWS
   */
  public addScalingGroup(id: string, { offer, ...kind }: ScalingKindProps): string {
    const { clusterName, artifactFolder } = this.props.options;
    if (artifactFolder !== undefined && !this.agentProps.imageId.startsWith("ami-")) {
      Annotations.of(this.cluster).addWarning(
        `AWS starts the agents of ${id}, so they cannot get 'artifactFolder', and download Mesos and Weave; ` +
          "to avoid that, build an image with: npx cdktf-mesos image",
      );
    }
    // AWS may start even a single machine in any of the subnets.
    this.props.types.checkAgents({ ...kind, count: Infinity }, id);
    const part = `agent-${id.toLowerCase()}`;
    const [groupName, secretName] = [scalingGroupName(clusterName, id), `${clusterName}/${part}`];
    const settings = () => ({
      ...this.agentSettings(offer()),
      SCALING_GROUP: groupName,
      JOIN_SECRET: secretName,
    });
    const { outdated, roleArn } = new ScalingGroup(groupScope(this.cluster, id), id, {
      ...this.agentProps,
      ...kind,
      rootDiskGiB: kind.rootDiskGiB ?? this.props.options.rootDiskGiB,
      groupName,
      part,
      secretName,
      subnetIds: kind.subnetIds ?? agentSubnets(this.agentProps),
      userData: () => nodeUserData("agent", settings(), this.props.plan.scaledArtifacts),
      files: leanAgentArchive(this.props.plan.scaledArtifacts),
      secretsVersion: this.props.options.registryAuthVersion,
      registryAuth: this.props.options.registryAuth,
      loginsHash: loginsHash(this.cluster, this.props.options.clusterName, this.props.options.registryAuth),
      taskLogs: this.taskLogs,
      masterRoleArn: this.masters.roleArn,
    });
    this.outdatedInGroups.push(outdated);
    this.agentRoleArns.push(roleArn);
    this.groupRoles.set(id, roleArn);
    return groupName;
  }

  /** ARNs of the IAM roles of agents that may run a task, which may name a group. */
  public rolesOf(group?: string): readonly string[] {
    if (group === undefined) return this.agentRoleArns;
    return [this.groupRoles.get(group) ?? (this.agentRoleArns[0] as string)];
  }

  private sharedProps() {
    const { plan, options, dependsOn } = this.props;
    return {
      owner: options.clusterName,
      network: options.network,
      publicAddresses: plan.publicAddresses,
      hasIpv6: plan.hasIpv6,
      imageId: plan.image._imageId(this.cluster),
      keyName: terraformLiteral(options.keyName),
      volumeKeyArn: options.volumeKeyArn,
      dependsOn,
    };
  }

  private createMasters(shared: ReturnType<Nodes["sharedProps"]>): Masters {
    const { plan, options, securityGroupIds } = this.props;
    const { masterType: type, masterResources, places, subnetCidrs, artifacts } = plan;
    const { path } = this.cluster.node;
    const runTasks = masterResources !== undefined;
    const roles: NodeRoles = runTasks ? ["master", "agent"] : "master";
    const settings = runTasks
      ? this.agentSettings(mesosResources(masterResources))
      : nodeSettings(options.clusterName, plan);
    const isDefault = options.masterType === undefined;
    this.props.types.checkMasters({ instanceType: type, count: places.length });
    return new Masters(this.cluster, "Masters", {
      ...shared,
      securityGroupId: securityGroupIds.masters,
      agentGroupId: runTasks ? securityGroupIds.agents : undefined,
      instanceType: type,
      typeRefusal: refusalOfMasters({ path, type }, places.length, isDefault, runTasks),
      volumeGiB: runTasks ? AGENT_VOLUME_GIB : MASTER_VOLUME_GIB,
      rootDiskGiB: options.masterRootDiskGiB ?? (runTasks ? options.rootDiskGiB : undefined),
      subnetCidrs,
      places,
      userData: (index) => nodeUserData(roles, { ...settings, MASTER_ID: String(index + 1) }, artifacts),
    });
  }

  /** Their keys differ from those of all other agents, so that neither kind changes with the number of the other. */
  private listMastersAsAgents(): void {
    const { hosts, machines, roleArn } = this.masters;
    for (const [index, { address }] of this.props.plan.places.entries()) {
      const [host, machine] = [hosts[index] as MesosHost, machines[index] as Machine];
      this.agents.push(host);
      this.members.push({ key: `Master${index + 1}`, instanceId: machine.instance.id, address });
      this.cloudAgents.push({ ...cloudAgent(machine, host), master: index + 1 });
      this.agentAddresses.push(address);
    }
    this.agentRoleArns.push(roleArn);
    this.taskLogs?.allow(this.masters, roleArn);
  }

  private createAgentProfile(): NodeInstanceProfile {
    const { clusterName: owner } = this.props.options;
    const rights = this.taskLogs === undefined ? "no rights" : "may write to the log group of their tasks";
    const profile = new NodeInstanceProfile(this.cluster, "InstanceProfile", {
      owner,
      part: "node",
      description: `Agents of the Mesos cluster ${owner}; ${rights}`,
    });
    this.taskLogs?.allow(profile, profile.roleArn);
    return profile;
  }

  /** @param offer resources that the agents offer, in the format of Mesos */
  private agentSettings(offer: string): NodeSettings {
    const { options, plan } = this.props;
    return {
      ...nodeSettings(options.clusterName, plan),
      ...this.taskLogs?.nodeSettings,
      ...(options.mastersRunTasks && { MASTERS_RUN_TASKS: "true" }),
      MESOS_RESOURCES: offer,
    };
  }
}

function cloudAgent({ name: machine, instance, declared }: Machine, host: MesosHost): CloudAgent {
  const { part: name, attachment, volumeKeyArn: keyArn, spot: isSpot } = declared;
  const subnetId = attachment.subnetId ?? attachment.interfaceSubnetId;
  return { name, host, machine, zone: instance.availabilityZone, subnetId, keyArn, isSpot };
}

function nodeSettings(clusterName: string, { places, weave }: ClusterPlan): NodeSettings {
  return {
    CLUSTER_NAME: clusterName,
    MASTERS: places.map(({ address }) => address).join(" "),
    MESOS_QUORUM: String(quorum(places.length)),
    ...weave._nodeEnv(),
  };
}
