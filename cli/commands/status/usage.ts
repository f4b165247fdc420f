import type { TaskUsage } from "../../../machines/protocol/requests/status";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { requestAny } from "../../../client/cluster/launcher";
import { replicaName, type ReplicaStatus } from "../../../client/cluster/replicas";
import { progress } from "../../../client/terminal/print";
import { textTable } from "../../../client/terminal/text";

const MIB = 2 ** 20;

/** Memory that Mesos adds to the limit of a task for its executor, whose use is measured with the task's. */
const EXECUTOR = 32 * MIB;

/** The reservation of a Compose service that states none. */
const LEAST = 32 * MIB;

/** A replica with the usage of its task, if that runs and its agent answers. In `--json`, its name is in the field `copy`. */
export type ReplicaUsage = Partial<TaskUsage> & { readonly copy: string; readonly restarts: number };

/** Measures the tasks on all agents for two seconds. */
export async function fetchUsage(
  cluster: DeployedCluster,
  replicas: readonly ReplicaStatus[],
): Promise<ReplicaUsage[]> {
  const { tasks, silent } = await requestAny(cluster, "usage", {});
  for (const address of silent)
    progress(
      `the tasks of ${machineName(cluster, address)} could not be measured: its Mesos agent does not answer`,
    );
  return usageOf(replicas, tasks);
}

export function usageOf(replicas: readonly ReplicaStatus[], measured: readonly TaskUsage[]): ReplicaUsage[] {
  return [...new Map(replicas.map((one) => [replicaName(one), one]))].map(([copy, { mesos, restarts }]) => ({
    copy,
    restarts,
    ...measured.find(({ framework }) => framework === mesos.at(-1)?.framework),
  }));
}

/** The table of usage, and remarks on replicas that need other limits. The rules are the same as on the monitoring page. */
export function usageLines(usages: readonly ReplicaUsage[]): string[] {
  const beside = (
    used: number | null | undefined,
    reserved: number | undefined,
    format: (value: number) => string,
  ) =>
    reserved === undefined ? "-" : `${typeof used === "number" ? format(used) : "?"} of ${format(reserved)}`;
  const mib = (bytes: number) => `${Math.round(bytes / MIB)}`;
  const rows = usages.map((one) => [
    one.copy,
    beside(one.cpus, one.cpus_reserved, (cpus) => cpus.toFixed(2)),
    beside(one.memory_bytes, one.memory_reserved_bytes, mib) +
      (one.memory_limit_bytes === undefined ? "" : `, limit ${mib(one.memory_limit_bytes)}`),
    `${one.restarts}`,
  ]);
  const remarks = REMARKS.flatMap(([applies, remark]) => {
    const names = usages.filter(applies).map(({ copy }) => copy);
    return names.length === 0 ? [] : [`${names.join(", ")}: ${remark}`];
  });
  return [
    ...textTable(["replica", "CPUs", "MiB of memory", "restarts"], rows),
    ...(remarks.length > 0 ? ["", ...remarks] : []),
  ];
}

const REMARKS: readonly [applies: (usage: ReplicaUsage) => boolean, remark: string][] = [
  [
    ({ memory_bytes: used, memory_reserved_bytes: reserved = 0, memory_limit_bytes: limit }) =>
      limit === undefined && (used ?? 0) >= 0.9 * (reserved + EXECUTOR),
    "close to the memory limit, at which Linux kills it; raise 'memoryMiB'",
  ],
  [
    ({ memory_bytes: used, memory_limit_bytes: limit = Infinity }) => (used ?? 0) >= 0.9 * (limit + EXECUTOR),
    "close to the memory limit, at which Linux kills it; raise 'memoryLimitMiB'",
  ],
  [
    ({ memory_bytes: used, memory_reserved_bytes: reserved = 0, memory_limit_bytes: limit }) =>
      limit !== undefined && reserved > LEAST && (used ?? 0) > reserved + EXECUTOR,
    "more memory used than reserved, so Linux may kill it if its agent runs out; to prevent that, raise 'memoryMiB'",
  ],
  [
    ({ memory_bytes: used, memory_reserved_bytes: reserved = 0 }) =>
      reserved >= 256 * MIB && (used ?? reserved) < reserved / 4,
    "far more memory reserved than used now; if that holds under load too, lower 'memoryMiB'",
  ],
  [
    ({ cpus, cpus_reserved: reserved = 0 }) => reserved >= 0.5 && (cpus ?? reserved) < reserved / 10,
    "far more CPUs reserved than used now; if that holds under load too, lower 'cpus'",
  ],
  [
    ({ memory_bytes: used }) => used === null,
    "not measured; Mesos reports nothing while a task starts, or without the cgroup controllers cpu and memory",
  ],
];
