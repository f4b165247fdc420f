/** Explains why a replica is not running. */
import { FORMAT_RESOURCE } from "../../../../lib/contracts/format";
import type { ReplicaStatus } from "../../../protocol/requests/status";
import type { Ranges, Scalar } from "../../../runtime/model/definition";
import { fillId } from "../../../runtime/model/ids";
import type { Agent } from "../../../runtime/model/view";
import { type Attempt, reasonOf } from "../../model/attempts";
import { reasonToWait } from "../../model/decision";
import type { Installed } from "../../model/declared";
import { hasFormat } from "../../model/format";
import type { TaskRecord } from "../../model/record";
import { hasCapacity } from "../../model/capacity";

export type Absence = Pick<ReplicaStatus, "last_state" | "lacks_room"> & { readonly why: string };

/**
 * @param restSec the time until its next try may begin
 * @param attempts by the ids of their tasks, the oldest first
 */
export function absenceOf(
  task: Installed,
  { refusal, decision }: TaskRecord,
  restSec: number,
  attempts: ReadonlyMap<string, readonly Attempt[]>,
  agents: readonly Agent[],
): Absence {
  const fills = (attempts.get(fillId(task)) ?? []).filter(({ state }) => state !== "TASK_FINISHED");
  const last = [...(attempts.get(task.id) ?? []), ...fills].sort((a, b) => a.changedAt - b.changedAt).pop();
  // If the teardown of its framework ended it, its last status is not the cause.
  const ending =
    last?.status !== undefined && last.status.state === last.state ? reasonOf(last.status) : undefined;
  const waits = reasonToWait(decision);
  const rest = restSec > 0 && restSec < Infinity && `the next try is in ${Math.ceil(restSec)}s`;
  const lack = (refusal ?? waits) === undefined ? capacityShortage(agents, task.resources) : undefined;
  const why = refusal ?? waits ?? [ending, rest, lack].filter(Boolean).join("; ");
  return { last_state: last?.state ?? null, why, lacks_room: lack === undefined ? undefined : true };
}

/** Time for which `status` still says that a replica which runs again has run out of memory, in seconds. */
const MEMORY_SEC = 3600;

/** Why a replica has last run out of memory, if that was a short time ago. */
export function recentLackOfMemory(attempts: readonly Attempt[], now: number): string | undefined {
  const statuses = attempts.flatMap(
    ({ status, changedAt }) => (now - changedAt < MEMORY_SEC && status) || [],
  );
  const last = statuses
    .filter(
      ({ reason, isKilledByAgent }) => reason === "REASON_CONTAINER_LIMITATION_MEMORY" || isKilledByAgent,
    )
    .pop();
  return last && reasonOf(last);
}

function capacityShortage(agents: readonly Agent[], needs: Installed["resources"]): string | undefined {
  if (agents.some((agent) => hasCapacity(agent, needs))) return undefined;
  const named = agents.every(hasFormat) ? needs.filter(({ name }) => name !== FORMAT_RESOURCE) : needs;
  return `no agent has this free: ${named.map(needText).join(", ")}`;
}

function needText(need: Scalar | Ranges): string {
  const amount = need.type === "SCALAR" ? need.scalar.value : need.ranges.range[0]?.begin;
  const texts: Readonly<Record<string, string>> = {
    cpus: `${amount} CPUs`,
    mem: `${amount} MiB`,
    ports: `port ${amount}`,
    spread: "no other replica of it",
    [FORMAT_RESOURCE]: "the features of a renewed agent",
  };
  return texts[need.name] ?? need.name;
}
