import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import type { MachineSize } from "../../machine/instance-type";
import type { MesosHost } from "../../ssh/mesos-host";
import { validateGroupName } from "../../task/placement/groups";
import { taskResourcesOf, validateAgentResources, validateInstanceType } from "../common/agent-size";
import { takenGroupNames, validateRootDisk } from "./node-group";
import { invalid, validateIdentifier, validateWholeNumber } from "../../private/value-checks";
import { type AgentKindProps } from "./nodes";

/** The agents that `MesosCluster.addAgentGroup` has added. */
export interface AgentGroup {
  /** The value for `agentGroup` of a task. */
  readonly groupName: string;
  /** Its machines. */
  readonly agents: MesosHost[];
  /** Private addresses of its machines. */
  readonly agentAddresses: string[];
  /** CPUs and memory that each of them offers to tasks. */
  readonly agentResources: MachineSize;
}

/** Properties for `MesosCluster.addAgentGroup`. */
export interface AgentGroupProps {
  /** Instance type of the agents, x86-64. */
  readonly agentType: string;
  /**
   * Number of agents, from 1 to 1000. It may change at any time.
   *
   * @default 1
   */
  readonly agentCount?: number;
  /**
   * CPUs and memory each agent offers to tasks. Required if the library does not know the size of `agentType`.
   *
   * @default - from `agentType`: all its CPUs, and its memory minus an eighth and 1 GiB
   */
  readonly agentResources?: MachineSize;
  /**
   * Whether the agents are spot instances. They cost less, and AWS may end them at any time: their tasks then start on
   * other agents, and the next deploy replaces the machines.
   *
   * @default false
   */
  readonly spot?: boolean;
  /**
   * Ids of the subnets the agents are spread over. Masters must reach the agents there.
   *
   * @default - those of the cluster's other agents
   */
  readonly subnetIds?: string[];
  /**
   * Size of each agent's root disk in GiB, from 20 to 2048. A change applies to new machines only.
   *
   * @default - `rootDiskGiB` of the cluster
   */
  readonly rootDiskGiB?: number;
}

/** Properties for `MesosCluster.addScalingGroup`. */
export interface ScalingGroupProps {
  /** Instance type of the agents, x86-64. */
  readonly agentType: string;
  /**
   * Least number of agents, from 0.
   *
   * @default 0
   */
  readonly minCount?: number;
  /** Greatest number of agents, up to 1000. */
  readonly maxCount: number;
  /**
   * CPUs and memory each agent offers to tasks. Required if the library does not know the size of `agentType`.
   *
   * @default - from `agentType`: all its CPUs, and its memory minus an eighth and 1 GiB
   */
  readonly agentResources?: MachineSize;
  /**
   * Whether the agents are spot instances, which cost less, and which AWS may end at any time.
   *
   * @default false
   */
  readonly spot?: boolean;
  /**
   * Ids of the subnets the agents are spread over. Masters must reach the agents there.
   *
   * @default - those of the cluster's other agents
   */
  readonly subnetIds?: string[];
  /**
   * Size of each agent's root disk in GiB, from 20 to 2048. A change applies to new machines only.
   *
   * @default - `rootDiskGiB` of the cluster
   */
  readonly rootDiskGiB?: number;
}

/** Checks a group, and applies its defaults. */
export function planAgentGroup(
  scope: Construct,
  group: string,
  props: AgentGroupProps,
): AgentKindProps & { readonly spot: boolean } {
  validateGroupName(scope, "groupName", group);
  const { agentType, agentCount = 1, agentResources, spot = false, subnetIds, rootDiskGiB } = props;
  validateInstanceType(scope, "agentType", agentType);
  validateWholeNumber(scope, "agentCount", agentCount, [1, 1000]);
  validateAgentResources(scope, agentResources);
  validateRootDisk(scope, "rootDiskGiB", rootDiskGiB);
  if (subnetIds?.length === 0)
    throw invalid(scope, "subnetIds", "name a subnet", [], "leave it out for the cluster's own");
  for (const id of subnetIds ?? []) validateIdentifier(scope, "subnetIds", id);
  const resources = agentResources ?? taskResourcesOf(scope, agentType);
  return { group, instanceType: agentType, count: agentCount, resources, spot, subnetIds, rootDiskGiB };
}

/** Checks a group whose size AWS changes, and applies its defaults. */
export function planScalingGroup(scope: Construct, name: string, props: ScalingGroupProps) {
  const { minCount = 0, maxCount, ...others } = props;
  const { instanceType, resources, spot, subnetIds, rootDiskGiB } = planAgentGroup(scope, name, others);
  validateWholeNumber(scope, "maxCount", maxCount, [1, 1000]);
  validateWholeNumber(scope, "minCount", minCount, [0, maxCount]);
  return { instanceType, resources, spot, subnetIds, rootDiskGiB, minCount, maxCount };
}

/**
 * Refuses a group after the first task, because a service may count the agents, and one whose name the cluster
 * uses already, because machines and constructs have the name of their group.
 *
 * @param tasks names of the tasks so far
 * @throws ValidationError naming the group, and the task or the other use
 */
export function refuseLateGroup(cluster: Construct, groupName: string, [task]: readonly string[]): void {
  const got = JSON.stringify(groupName);
  if (task !== undefined) {
    throw new ValidationError(
      cluster,
      `groups of agents must be added before the first task, got ${got} after ${JSON.stringify(task)}; move it up`,
    );
  }
  const isSame = (other: string) => other.toLowerCase() === groupName.toLowerCase();
  const taken = takenGroupNames(cluster).find(isSame);
  if (taken === undefined) return;
  throw new ValidationError(
    cluster,
    `'groupName' must be a name that the cluster does not use yet, got ${got} beside ${JSON.stringify(taken)}; use another`,
  );
}
