/** Only one agent can run a task with volumes. These rules decide which other tasks must leave it capacity there. */
import type { Agent } from "../../runtime/model/view";
import type { Installed } from "../model/declared";
import { hasCapacity } from "../model/capacity";

/** The resources that a replica needs. */
export type Demand = Pick<Installed, "replica" | "resources">;

/**
 * The replica whose capacity a task would take, because it fits nowhere else.
 *
 * @param absent the replicas with volumes that should run and do not. One that does not fit its agent reserves nothing.
 * @param pending other tasks that are being started, on whichever agent
 */
export function reservedFor(
  task: Demand,
  agents: readonly Agent[],
  absent: readonly Demand[],
  pending: readonly Demand[],
): string | undefined {
  const candidates = agents.filter((agent) => hasCapacity(agent, task.resources));
  const owner = absent.find(({ resources }) => candidates.some((agent) => hasCapacity(agent, resources)));
  if (owner === undefined) return undefined;
  const fits = candidates.some((agent) =>
    hasCapacity(using(withoutReserved(agent, absent), pending), task.resources),
  );
  return fits ? undefined : owner.replica;
}

/**
 * The next task that must move, so that a replica fits on the agent of its volumes. None unless enough of them fit elsewhere.
 *
 * @param movable the tasks on that agent, beginning with those whose move does least harm
 */
export function nextToMove<T extends Demand>(
  cramped: Demand,
  home: Agent,
  movable: readonly T[],
  others: readonly Agent[],
): T | undefined {
  const isEnough = (tasks: readonly T[]): boolean => hasCapacity(using(home, tasks, -1), cramped.resources);
  const leaving: T[] = [];
  let candidates = others;
  for (const task of movable) {
    const target = candidates.find((agent) => hasCapacity(agent, task.resources));
    if (target === undefined) continue;
    candidates = candidates.map((agent) => (agent === target ? using(agent, [task]) : agent));
    leaving.push(task);
    // This one is needed in any case. Those before it may not be.
    if (isEnough(leaving)) return task;
  }
  return undefined;
}

/** An agent without the capacity reserved for these replicas. */
export function withoutReserved(agent: Agent, absent: readonly Demand[]): Agent {
  return absent.reduce((rest, one) => (hasCapacity(rest, one.resources) ? using(rest, [one]) : rest), agent);
}

/** An agent after these tasks have started, or with `sign` -1, after they have ended. */
function using(agent: Agent, tasks: readonly Demand[], sign = 1): Agent {
  const used = { ...agent.used };
  for (const need of tasks.flatMap(({ resources }) => resources))
    if (need.type === "SCALAR") used[need.name] = Number(used[need.name] ?? 0) + sign * need.scalar.value;
  return { ...agent, used };
}
