/** The runs of tasks that the leading master remembers, with the reasons and messages that only `GET_TASKS` has. */
import type { Run } from "../../protocol/hand-over-format";
import { labelIn } from "../../runtime/model/definition";
import type { GetTasks, StatusV1 } from "../../runtime/model/mesos-json";
import { exceededLimit, type Status, statusesOf } from "./memory";

export interface Attempt extends Run {
  readonly hash?: string;
  readonly state: string;
  /** Whether the leader lists it neither as completed nor as unreachable. */
  readonly isCurrent: boolean;
  /** The time of its last status, or 0. */
  readonly changedAt: number;
  /** Its last status, apart from the one that the end of its framework adds. */
  readonly status?: Status;
}

/** Sorted, the oldest first. */
export function attemptsIn(response: GetTasks | undefined): Attempt[] {
  const attempts = ["tasks", "completed_tasks", "unreachable_tasks"].flatMap((list) =>
    (response?.[list] ?? []).map((task): Attempt => ({
      task: task.task_id.value,
      framework: task.framework_id.value,
      agent: task.agent_id.value,
      hash: labelIn(task.labels?.labels, "definition"),
      state: task.state,
      isCurrent: list === "tasks",
      changedAt: task.statuses?.at(-1)?.timestamp ?? 0,
      status: statusesOf(task)
        .filter(({ reason }) => reason !== "REASON_FRAMEWORK_REMOVED")
        .pop(),
    })),
  );
  return attempts.sort((a, b) => a.changedAt - b.changedAt);
}

const MOST_CHARACTERS = 200;

type EndStatus = Partial<Pick<StatusV1, "state" | "healthy" | "reason" | "message" | "limitation">>;

export function isKilledByCheck({ state, healthy }: EndStatus): boolean {
  return state === "TASK_KILLED" && healthy === false;
}

/** Why a task has ended, in one line. */
export function reasonOf(status: EndStatus): string | undefined {
  // Mesos names only the signal with which it has killed the task.
  if (isKilledByCheck(status)) return "its health check failed";
  if (/^REASON_(AGENT|SLAVE)_/.test(status.reason ?? "")) return "its agent was lost";
  const line = (exceededLimit(status.limitation) ?? status.message ?? status.reason)?.split("\n")[0];
  return line !== undefined && line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}
