import type { MesosCluster } from "../../cluster/aws/mesos-cluster";
import type { GroupSettings } from "./context-objects";

/**
 * Adds the groups to a cluster.
 *
 * @throws Error naming the group, when the cluster refuses it
 */
export function addGroups(cluster: MesosCluster, groups: GroupSettings): void {
  for (const [name, group] of Object.entries(groups)) {
    try {
      if ("maxCount" in group) cluster.addScalingGroup(name, group);
      else cluster.addAgentGroup(name, group);
    } catch (error) {
      const { message } = error as Error;
      throw new Error(`context.agentGroups.${name} in cdktf.json: ${message}`);
    }
  }
}

/** Number of agents in all groups, except those of which AWS decides how many there are. */
export function groupedAgents(groups: GroupSettings): number {
  const counts = Object.values(groups).map((group) => ("maxCount" in group ? 0 : (group.agentCount ?? 1)));
  return counts.reduce((sum, count) => sum + count, 0);
}
