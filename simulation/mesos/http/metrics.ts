import { availableParallelism, freemem, loadavg, totalmem } from "node:os";
import { ClusterState, Framework, isActive, liveTasks, sum } from "../cluster-state";
import { amount, parseResources, type Resources } from "../resources";
import type { TaskState } from "../status-update";
import type { JsonObject } from "./json";

const LIVE_STATES = ["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING"] as const;

/** An agent counts these resources for the executor of each task, and a master does not. */
const EXECUTOR = parseResources("cpus:0.1;mem:32");

/** Rough size of the entry of a master or an agent in the registry. */
const ENTRY_BYTES = 250;

const NOTHING_KNOWN: Pick<ClusterState, "agents" | "frameworks" | "lostAgents"> = {
  agents: [],
  frameworks: [],
  lostAgents: 0,
};

/**
 * `/metrics/snapshot` of a master, with current counts only. One that does not lead knows no agents or frameworks.
 *
 * @param address of the master
 * @param registry whether it has a copy of the registry, and whether it has read that as the leader
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/registrar.cpp
 */
export function metricsSnapshot(
  state: ClusterState,
  address: string,
  now: number,
  registry = { hasCopy: true, isRead: true },
): JsonObject {
  const elected = state.leader?.address === address;
  const { agents, frameworks, lostAgents } = elected ? state : NOTHING_KNOWN;
  const startedAt = state.up.find((master) => master.address === address)?.startedAt ?? now;
  const count = <T>(items: readonly T[], which: (item: T) => boolean) => items.filter(which).length;
  const connected = count(frameworks, ({ process }) => process !== undefined);
  const active = count(agents, isActive);
  return {
    "master/elected": elected ? 1 : 0,
    "master/uptime_secs": now - startedAt,
    "master/slaves_active": active,
    "master/slaves_connected": active,
    "master/slaves_disconnected": agents.length - active,
    "master/slaves_inactive": agents.length - active,
    "master/slaves_unreachable": lostAgents,
    "master/frameworks_active": count(frameworks, (framework) => framework.active),
    "master/frameworks_connected": connected,
    "master/frameworks_disconnected": frameworks.length - connected,
    "master/frameworks_inactive": count(frameworks, (framework) => !framework.active),
    ...Object.fromEntries(LIVE_STATES.map((name) => [metric(name), countTasks(frameworks, name)])),
    "master/tasks_unreachable": frameworks.flatMap(({ unreachable }) => unreachable).length,
    "registrar/log/recovered": registry.hasCopy ? 1 : 0,
    ...(elected && registry.isRead && { "registrar/registry_size_bytes": ENTRY_BYTES * (1 + agents.length) }),
    ...resourceMetrics(
      "master",
      sum(agents.map(({ total }) => ({ resources: total }))),
      sum(liveTasks({ frameworks })),
    ),
    ...systemMetrics(),
  };
}

/**
 * `/metrics/snapshot` of an agent, with current counts only.
 *
 * @param tasks resources of each running task
 */
export function agentMetrics(
  isRegistered: boolean,
  total: Resources,
  tasks: readonly Resources[],
): JsonObject {
  return {
    "slave/registered": isRegistered ? 1 : 0,
    "slave/tasks_running": tasks.length,
    "slave/executors_running": tasks.length,
    "slave/executors_registering": 0,
    ...resourceMetrics(
      "slave",
      total,
      sum(tasks.flatMap((resources) => [{ resources }, { resources: EXECUTOR }])),
    ),
    ...systemMetrics(),
  };
}

/** Real agents and masters measure the machine they run on. */
function systemMetrics(): JsonObject {
  return {
    "system/cpus_total": availableParallelism(),
    "system/load_1min": loadavg()[0] ?? 0,
    "system/mem_free_bytes": freemem(),
    "system/mem_total_bytes": totalmem(),
  };
}

function resourceMetrics(prefix: string, total: Resources, used: Resources): JsonObject {
  const metrics = ["cpus", "mem"].flatMap((name) => {
    const [all, taken] = [amount(total, name), amount(used, name)];
    return [
      [`${prefix}/${name}_total`, all],
      [`${prefix}/${name}_used`, taken],
      [`${prefix}/${name}_percent`, all === 0 ? 0 : taken / all],
    ];
  });
  return Object.fromEntries(metrics);
}

function metric(state: TaskState): string {
  return `master/${state.toLowerCase().replace("task_", "tasks_")}`;
}

function countTasks(frameworks: readonly Framework[], state: TaskState): number {
  return liveTasks({ frameworks }).filter((task) => task.state === state).length;
}
