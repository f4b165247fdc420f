import type { CanaryShare } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import { type Task } from "../../runtime/model/view";

const rankOf = (task: Task): number => task.route?.rank ?? 0;

export const lineOf = ({ service, address, route, replica }: Task): string =>
  `${service} ${address} ${route?.ports} ${replica}`;

/**
 * The replicas that may get requests, as sorted lines of `REPLICAS`.
 *
 * Of several tasks of one replica, the healthy one that started last serves, because the other is about to end. Replicas whose health is
 * in doubt serve only if their service has no others, and so do canaries.
 *
 * @param leaving frameworks that are about to end
 * @param earlier lines that stay if their replica has no task
 */
export function servedLines(
  tasks: readonly Task[],
  leaving: ReadonlySet<string>,
  earlier: readonly string[] = [],
): string[] {
  const routed = tasks.filter(({ route }) => route !== undefined);
  const known = new Set(routed.filter(({ canary }) => !canary).map(({ replica }) => replica));
  const lines = earlier.filter((line) => {
    const replica = line.split(" ")[3];
    return replica !== undefined && !known.has(replica);
  });
  const preserved = new Set(lines.map((line) => line.split(" ")[0]));
  for (const [service, own] of Map.groupBy(routed, (task) => task.service)) {
    const { proven, canaries } = servingAmong(own, leaving);
    if (proven.length === 0 && canaries.length > 0 && preserved.has(service)) continue;
    const serving = proven.length > 0 ? proven : canaries;
    lines.push(...(serving.length > 0 ? serving.map(lineOf) : [service]));
  }
  return lines.sort();
}

function servingAmong(
  own: readonly Task[],
  leaving: ReadonlySet<string>,
): Record<"proven" | "canaries", Task[]> {
  const usable = own.filter((task) => rankOf(task) > 0 && !leaving.has(task.framework));
  const best = Math.max(...usable.map(rankOf));
  const latestOf = (areCanaries: boolean): Task[] => {
    const latest = new Map<string, Task>();
    for (const task of usable.filter((one) => rankOf(one) === best && Boolean(one.canary) === areCanaries))
      if (task.startedAt > (latest.get(task.replica)?.startedAt ?? -1)) latest.set(task.replica, task);
    return [...latest.values()];
  };
  return { proven: latestOf(false), canaries: latestOf(true) };
}

/** The rows of `CANARIES`. A canary gets no more requests than another replica, or its load would make it slower. */
export function canaryShares(tasks: readonly Task[], leaving: ReadonlySet<string>): Rows<CanaryShare> {
  const rows = new Map<string, CanaryShare>();
  for (const service of new Set(tasks.filter(({ canary }) => canary?.percent).map((task) => task.service))) {
    const { proven, canaries } = servingAmong(
      tasks.filter((task) => task.service === service),
      leaving,
    );
    const [first] = canaries;
    if (first?.canary === undefined) continue;
    const fair = Math.round((10_000 * canaries.length) / (canaries.length + proven.length)) / 100;
    const share = { version: first.hash, percent: Math.min(first.canary.percent, fair) };
    const [routed, own] = [new Set(proven.flatMap(httpPorts)), httpPorts(first)];
    // As in `copies.lua`, a version whose only port has changed gets the requests at that.
    const moved = own.length === 1 ? own.find((port) => !routed.has(port)) : undefined;
    for (const port of routed) {
      const target = own.includes(port) ? port : moved;
      if (target === undefined) continue;
      rows.set(`${service}:${port}`, {
        ...share,
        targets: canaries.map(({ address }) => `${address}:${target}`),
      });
    }
  }
  return rows;
}

const httpPorts = ({ route }: Task): string[] =>
  route?.ports.split(",").filter((port) => Number(port) > 0) ?? [];
