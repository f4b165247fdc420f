import type { TaskInfo } from "../../../../launcher/model/definition";
import type { Amounts } from "../../../../launcher/model/mesos-json";
import type { Agent } from "./agent";

/** The resources of tasks, as `/state` shows them. */
export function amountsOf(tasks: readonly { readonly info: TaskInfo }[]): Amounts {
  const amounts: Record<string, number | string> = {};
  for (const { info } of tasks) {
    for (const resource of info.resources) {
      const before = amounts[resource.name];
      if (resource.type === "SCALAR") amounts[resource.name] = Number(before ?? 0) + resource.scalar.value;
      else {
        const ranges = resource.ranges.range.map(({ begin, end }) => `${begin}-${end}`).join(", ");
        amounts[resource.name] =
          before === undefined ? `[${ranges}]` : `${String(before).slice(0, -1)}, ${ranges}]`;
      }
    }
  }
  return amounts;
}

/** Whether a task fits on an agent beside others. Each range of a task is a single number. */
export function fits(info: TaskInfo, agent: Agent, others: readonly { readonly info: TaskInfo }[]): boolean {
  return Object.entries(amountsOf([...others, { info }])).every(([name, amount]) => {
    if (typeof amount === "number") return amount <= Number(agent.resources[name] ?? 0);
    const ranges = String(amount).slice(1, -1).split(", ");
    return new Set(ranges).size === ranges.length;
  });
}
