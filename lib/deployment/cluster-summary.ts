import { MASTER_PORTS } from "../contracts/ports";
import type { ClusterSummary } from "../contracts/summary-format";
import type { AgentPool } from "../task/placement/agent-pool";
import { forwardings } from "../task/properties/published-port";
import { leastReplicas } from "../task/properties/task-autoscaling";
import type { TaskSettings } from "../task/properties/task-rules";
import { titleOf } from "../task/properties/task-route";

/** Summarizes a cluster. */
export function clusterSummary(
  name: string,
  masters: number,
  pool: AgentPool,
  tasks: readonly TaskSettings[],
): Omit<ClusterSummary, "ways" | "sharedWays"> {
  const both = pool.masters?.count ?? 0;
  const ungrouped = both > 0 && both < masters ? { ...pool, count: both + (pool.count ?? 0) } : pool;
  return {
    name,
    ...((pool.hasMasters ?? pool.masters) && { closedPorts: MASTER_PORTS }),
    isImported: pool.members === undefined,
    masters,
    ...(both === masters && { mastersRunTasks: true }),
    agents: [ungrouped, ...(pool.groups ?? [])].map(({ group, count, maxCount }) => ({
      group,
      count,
      maxCount,
    })),
    tasks: tasks.map((task) => ({
      name: task.taskName,
      application: task.application,
      copies: leastReplicas(task),
      group: task.agentGroup,
      hostPorts: task.hostPorts,
      ports: [...task.ports, ...task.hostPorts],
      links: task.links.map(({ taskName, port }) => ({ task: taskName, port })),
      ...(task.routes.length > 0 && { routes: task.routes.map(titleOf) }),
      ...(task.publishedPorts.length > 0 && { publishedPorts: forwardings(task) }),
      ...(task.volumes.length > 0 && {
        volumes: task.volumes.map(({ volume, path, subPath }) => ({
          name: volume.volumeName,
          path,
          subPath,
        })),
      }),
    })),
  };
}
