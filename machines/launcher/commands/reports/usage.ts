import type { TaskUsage } from "../../../protocol/requests/status";
import { parseJson } from "../../../runtime/model/definition";
import {
  hostOf,
  memoryBytesOf,
  type Statistics,
  statisticsByExecutor,
  type TaskJson,
} from "../../../runtime/model/mesos-json";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";

const MEASURE_SEC = 2;
const MIB = 2 ** 20;

export const usage: Handler<"usage"> = {
  async run(context) {
    const { agents } = await context.launcher.view(0, "");
    const measured = await Promise.all(agents.map(({ endpoint }) => measure(context, endpoint)));
    return {
      tasks: measured.flatMap((tasks) => tasks ?? []),
      silent: agents
        .filter((_, index) => measured[index] === undefined)
        .map(({ endpoint }) => hostOf(endpoint)),
    };
  },
};

async function measure(host: Host, endpoint: string): Promise<TaskUsage[] | undefined> {
  const first = await statisticsOf(host, endpoint);
  await host.clock.sleep(MEASURE_SEC);
  const last = await statisticsOf(host, endpoint);
  const state = await host.mesos.agentState(endpoint);
  return (
    state &&
    (state.frameworks ?? []).flatMap(({ id, executors = [] }) =>
      executors.flatMap(({ tasks = [] }) =>
        tasks.map((task) => usageOf(id, task, first.get(`${id} ${task.id}`), last.get(`${id} ${task.id}`))),
      ),
    )
  );
}

async function statisticsOf({ mesos }: Host, endpoint: string) {
  return statisticsByExecutor(parseJson(await mesos.read(endpoint, "/monitor/statistics")));
}

function usageOf(
  framework: string,
  task: TaskJson,
  before: Statistics = {},
  now: Statistics = {},
): TaskUsage {
  const grown = (key: string): number => (now[key] ?? NaN) - (before[key] ?? NaN);
  const cpus = (grown("cpus_user_time_secs") + grown("cpus_system_time_secs")) / grown("timestamp");
  return {
    task: task.id,
    framework,
    cpus_reserved: Number(task.resources?.cpus ?? 0),
    memory_reserved_bytes: Number(task.resources?.mem ?? 0) * MIB,
    cpus: Number.isFinite(cpus) ? cpus : null,
    memory_bytes: memoryBytesOf(now) ?? null,
    memory_limit_bytes: task.limits?.mem ? Number(task.limits.mem) * MIB : undefined,
  };
}
