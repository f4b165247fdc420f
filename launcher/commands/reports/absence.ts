/** Explains why a replica is not running. */
import { type Attempt, reasonOf } from "../../model/attempts";
import type { Installed } from "../../model/declared";
import type { Ranges, Scalar } from "../../model/definition";
import { fillId } from "../../model/ids";
import type { TaskRecord } from "../../model/record";
import { hasRoom } from "../../model/room";
import type { Agent } from "../../model/view";

export interface Absence {
  /** The last end of its task, or of the task that failed to fill its volumes. */
  readonly last_state: string | null;
  readonly why: string;
}

/** @param attempts by the ids of their tasks, the oldest first */
export function absenceOf(
  task: Installed,
  { refusal, decision }: TaskRecord,
  attempts: ReadonlyMap<string, readonly Attempt[]>,
  agents: readonly Agent[],
): Absence {
  const fills = (attempts.get(fillId(task)) ?? []).filter(({ state }) => state !== "TASK_FINISHED");
  const last = [...(attempts.get(task.id) ?? []), ...fills].sort((a, b) => a.changedAt - b.changedAt).pop();
  // If the teardown of its framework ended it, its last status is not the cause.
  const ending =
    last?.status !== undefined && last.status.state === last.state ? reasonOf(last.status) : undefined;
  const waits = decision.startsWith("wait ") ? decision.slice("wait ".length) : undefined;
  const why = refusal ?? waits ?? [ending, noRoom(agents, task.resources)].filter(Boolean).join("; ");
  return { last_state: last?.state ?? null, why };
}

function noRoom(agents: readonly Agent[], needs: Installed["resources"]): string | undefined {
  if (agents.some((agent) => hasRoom(agent, needs))) return undefined;
  return `no agent has this free: ${needs.map(inWords).join(", ")}`;
}

function inWords(need: Scalar | Ranges): string {
  const amount = need.type === "SCALAR" ? need.scalar.value : need.ranges.range[0]?.begin;
  const words: Readonly<Record<string, string>> = {
    cpus: `${amount} CPUs`,
    mem: `${amount} MiB`,
    ports: `port ${amount}`,
    spread: "no other replica of it",
  };
  return words[need.name] ?? need.name;
}
