import { TerraformElement } from "cdktf";
import type { Construct } from "constructs";
import { MASTER_PORTS } from "../../../contracts/ports";
import type { AgentPool } from "../placement/agent-pool";
import { type Forwarding, forwardings } from "../task-properties/published-port";
import { leastReplicas } from "../task-properties/task-autoscaling";
import type { TaskSpec } from "../task-properties/task-rules";
import { titleOf } from "../task-properties/task-route";

/** Summary of a cluster and its tasks. */
export interface ClusterSummary {
  readonly name: string;
  /** Whether its machines are made elsewhere. */
  readonly isImported: boolean;
  /** Number of masters. */
  readonly masters: number;
  /** Set if all masters are agents too. `agents` then leaves them out. */
  readonly mastersRunTasks?: boolean;
  /** Agents without a group, then each group. Counts may be unknown. */
  readonly agents: readonly AgentSummary[];
  readonly tasks: readonly TaskSummary[];
  /** Its `defaultsVersion` and the newest one. Absent if they are the same. */
  readonly olderDefaults?: { readonly used: number; readonly newest: number };
  /** TCP ports of the masters that no task reaches. Absent unless masters run tasks. */
  readonly closedPorts?: readonly number[];
  /** Its `router.cidrs`. Absent behind a `LoadBalancer`, which has its own. */
  readonly routerCidrs?: readonly string[];
  /** Set for hosts with `firewall: false`. */
  readonly lacksFirewall?: boolean;
  /** Ports of the agents that are open to networks, if no security group in the stack lists them. */
  readonly open?: readonly { readonly port: number; readonly cidrs: readonly string[] }[];
}

/** Agents of the same kind. */
export interface AgentSummary {
  readonly group?: string;
  readonly count?: number;
  /** Greatest number, if AWS changes it. */
  readonly maxCount?: number;
}

/** A task, with what connects it to others. */
export interface TaskSummary {
  readonly name: string;
  /** Absent if it has none. */
  readonly application?: string;
  readonly copies: number;
  /** Group of agents that runs it. */
  readonly group?: string;
  readonly hostPorts: readonly number[];
  /** Its TCP ports, with `hostPorts`. */
  readonly ports: readonly number[];
  readonly links: readonly { readonly task: string; readonly port: number }[];
  /** Host names and paths of its routes. Absent if it has none. */
  readonly routes?: readonly string[];
  /** Absent if it has none. */
  readonly publishedPorts?: readonly Forwarding[];
  /** Absent if it has none. */
  readonly volumes?: readonly { readonly name: string; readonly path: string; readonly subPath?: string }[];
}

/** Summarizes a cluster. */
export function clusterSummary(
  name: string,
  masters: number,
  pool: AgentPool,
  tasks: readonly TaskSpec[],
): ClusterSummary {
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

/**
 * Comment in the synthesized stack with the summary of a cluster, by the path of its construct. Terraform ignores it, and
 * `cdktf-mesos-tools draw` and `reach` read it.
 */
export class SummaryComment extends TerraformElement {
  /** @param summary called once all tasks are declared */
  constructor(
    scope: Construct,
    id: string,
    private readonly cluster: string,
    private readonly summary: () => ClusterSummary,
  ) {
    super(scope, id);
  }

  public override toTerraform(): object {
    return { "//": { mesos: { [this.cluster]: this.summary() } } };
  }
}
