import { LABELS } from "../../../lib/contracts/definition-format";
import { parseTaskId, secondsOf } from "../../runtime/model/ids";
import { samples } from "./samples";

const MIB = 2 ** 20;

interface Task {
  readonly id: string;
  readonly state?: string;
  readonly labels?: readonly { readonly key: string }[];
  readonly statuses?: readonly { readonly timestamp?: number }[];
  /** Memory is in MiB. */
  readonly resources?: { readonly cpus?: number; readonly mem?: number };
  readonly limits?: { readonly mem?: number | "Infinity" };
}

/** `/state` of an agent. */
interface TasksOfAgent {
  readonly frameworks?: readonly {
    readonly id: string;
    readonly executors?: readonly {
      readonly tasks?: readonly Task[];
      readonly queued_tasks?: readonly Task[];
    }[];
  }[];
}

/** An item of its `/monitor/statistics`. */
interface Usage {
  readonly framework_id: string;
  readonly executor_id: string;
  readonly statistics?: Readonly<Record<string, number | undefined>>;
}

/** Lines for each version of each replica. Runs of jobs are left out, because each would add new series. */
export function taskSamples(
  labels: string,
  state: TasksOfAgent = {},
  usages: readonly Usage[] = [],
): string[] {
  const used = new Map(
    usages.map((usage) => [`${usage.framework_id} ${usage.executor_id}`, usage.statistics]),
  );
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
function runningValues({ statuses, resources, limits }: Task, used: Usage["statistics"] = {}) {
  const { cpus_user_time_secs: user, cpus_system_time_secs: system } = used;
  return {
    started_seconds: Math.floor(Number(statuses?.[0]?.timestamp)),
    cpus_reserved: resources?.cpus,
    memory_reserved_bytes: Number(resources?.mem) * MIB,
    memory_limit_bytes: Number(limits?.mem) * MIB,
    cpu_seconds_total: user === undefined ? system : user + (system ?? 0),
    // Without the cache, which Linux can drop.
    memory_bytes: used.mem_rss_bytes ?? used.mem_anon_bytes ?? used.mem_total_bytes,
  };
}
