import { LABELS } from "../../../lib/contracts/definition-format";
import { parseTaskId, secondsOf } from "../../runtime/model/ids";
import {
  type AgentState,
  type ExecutorUsage,
  memoryBytesOf,
  type Statistics,
  statisticsByExecutor,
  type TaskJson,
} from "../../runtime/model/mesos-json";
import { samples } from "./samples";

const MIB = 2 ** 20;

/** Lines for each version of each replica. Runs of jobs are left out, because each would add new series. */
export function taskSamples(
  labels: string,
  state: Partial<AgentState> = {},
  usages: readonly ExecutorUsage[] = [],
): string[] {
  const used = statisticsByExecutor(usages);
  const series = new Map<string, Record<string, unknown>>();
  for (const { id: framework, executors = [] } of state.frameworks ?? []) {
    for (const task of executors.flatMap(({ tasks = [], queued_tasks = [] }) => [
      ...tasks,
      ...queued_tasks,
    ])) {
      const id = parseTaskId(task.id);
      if (id === undefined || task.labels?.some(({ key }) => key === LABELS.job)) continue;
      const own = `${labels},task="${id.service}",copy="${id.number}",version="${id.generation}"`;
      const runs = task.state === "TASK_RUNNING" && !id.isFill;
      const values = runs ? runningValues(task, used.get(`${framework} ${task.id}`)) : series.get(own);
      series.set(own, { ...values, deployed_seconds: secondsOf(id.generation) });
    }
  }
  return [...series].flatMap(([own, values]) => samples("mesos_task", own, values));
}

/** A value that Mesos does not report is undefined or NaN. */
function runningValues({ statuses, resources, limits }: TaskJson, used: Statistics = {}) {
  const { cpus_user_time_secs: user, cpus_system_time_secs: system } = used;
  return {
    started_seconds: Math.floor(Number(statuses?.[0]?.timestamp)),
    cpus_reserved: resources?.cpus,
    memory_reserved_bytes: Number(resources?.mem) * MIB,
    memory_limit_bytes: Number(limits?.mem) * MIB,
    cpu_seconds_total: user === undefined ? system : user + (system ?? 0),
    memory_bytes: memoryBytesOf(used),
  };
}
