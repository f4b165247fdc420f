import { type Task } from "../../runtime/model/view";

const rankOf = (task: Task): number => task.route?.rank ?? 0;

export const lineOf = ({ service, address, route, replica }: Task): string =>
  `${service} ${address} ${route?.ports} ${replica}`;

/**
 * The replicas that may get requests, as sorted lines of `REPLICAS`.
 *
 * Of several tasks of one replica, the healthy one that started last serves, because the other is about to end. Replicas whose health is
 * in doubt serve only if their service has no others.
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
  const known = new Set(routed.map(({ replica }) => replica));
  const lines = earlier.filter((line) => {
    const replica = line.split(" ")[3];
    return replica !== undefined && !known.has(replica);
  });
  for (const [service, own] of Map.groupBy(routed, (task) => task.service)) {
    const usable = own.filter((task) => rankOf(task) > 0 && !leaving.has(task.framework));
    const best = Math.max(...usable.map(rankOf));
    const latest = new Map<string, Task>();
    for (const task of usable.filter((one) => rankOf(one) === best))
      if (task.startedAt > (latest.get(task.replica)?.startedAt ?? -1)) latest.set(task.replica, task);
    lines.push(...[...latest.values()].map(lineOf));
    if (latest.size === 0) lines.push(service);
  }
  return lines.sort();
}
