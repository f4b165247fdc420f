import type { Ranges, Scalar } from "../../runtime/model/definition";
import type { Agent } from "../../runtime/model/view";

/** Mesos rounds amounts to three decimals. */
export const ROUNDING = 0.0001;

/** Whether an agent offers all these resources, and no task has taken them. */
export function hasCapacity(agent: Agent, needs: readonly (Scalar | Ranges)[]): boolean {
  return agent.isActive && needs.every((need) => hasFree(agent, need));
}

function hasFree({ resources, used }: Agent, need: Scalar | Ranges): boolean {
  const { name } = need;
  if (need.type === "SCALAR")
    return Number(resources[name] ?? 0) - Number(used[name] ?? 0) >= need.scalar.value - ROUNDING;
  return need.ranges.range.every(
    ({ begin }) => contains(resources[name], begin) && !contains(used[name], begin),
  );
}

/** Whether a number lies in ranges such as `[80-80, 31000-32000]`. */
function contains(ranges: string | number | undefined, number: number): boolean {
  const pairs = [...String(ranges ?? "").matchAll(/(\d+)-(\d+)/g)];
  return pairs.some(([, from, to]) => Number(from) <= number && number <= Number(to));
}

/** The amount of a resource such as `cpus` that a task asks for, or 0. */
export function amountOf(needs: readonly (Scalar | Ranges)[], name: string): number {
  return needs.find((one): one is Scalar => one.name === name && one.type === "SCALAR")?.scalar.value ?? 0;
}

/** The amount that no task has taken. Mesos counts thousandths. */
export function freeOn({ resources, used }: Agent, name: string): number {
  return Math.round((Number(resources[name] ?? 0) - Number(used[name] ?? 0)) * 1000) / 1000;
}

/** Like `0.5 CPUs and 256 MiB`. */
export function needsText(needs: readonly (Scalar | Ranges)[]): string {
  return `${amountOf(needs, "cpus")} CPUs and ${amountOf(needs, "mem")} MiB`;
}
