/** Derives events from the differences between a view and the recorded state. */
import { withoutEscapes } from "../../protocol/escapes";
import type { ClusterEvent, TaskEventKind } from "../../protocol/requests/logs";
import { parseTaskId } from "../../runtime/model/ids";
import type { StatusV1 } from "../../runtime/model/mesos-json";
import type { Agent, Leader, Task } from "../../runtime/model/view";
import { isKilledByCheck, reasonOf } from "../model/attempts";
import type { Known, KnownRun } from "./known";

export function leaderEvents(known: Known, { address, electedAt }: Leader): ClusterEvent[] {
  return known.leader === `${address} ${electedAt}`
    ? []
    : [{ time: electedAt, kind: "leader", machine: address }];
}

/** @param before the addresses of the agents that should be there. One that is drained leaves on purpose. */
export function agentEvents(
  known: Known,
  before: Iterable<string>,
  agents: readonly Agent[],
  time: number,
): ClusterEvent[] {
  const reachable = new Set(agents.filter((agent) => agent.isReachable).map(({ hostname }) => hostname));
  const expected = new Set([...before, ...agents.map(({ hostname }) => hostname)]);
  return [...expected].flatMap((machine): ClusterEvent[] => {
    const isLost = !reachable.has(machine);
    return isLost === known.lostAgents.has(machine)
      ? []
      : [{ time, kind: isLost ? "agent-lost" : "agent-back", machine }];
  });
}

/** The changes of a live task, each with its time. Times from its agent are the same on all masters. */
export function changesOf(run: KnownRun, task: Task, now: number): [TaskEventKind, number][] {
  const changes: [TaskEventKind, number][] = [];
  if (task.state !== "TASK_RUNNING") return changes;
  if (run.hasStarted !== true) changes.push(["started", task.startedAt || task.since]);
  if (task.checkPassed !== undefined && task.checkPassed !== run.checkPassed)
    changes.push([task.checkPassed ? "healthy" : "unhealthy", task.since]);
  if (task.isMoving && run.isMoving !== true) changes.push(["moving", now]);
  return changes;
}

export function taskEvent(
  kind: TaskEventKind,
  time: number,
  framework: string,
  { task, machine }: KnownRun,
): ClusterEvent {
  return { time: rounded(time), kind, service: parseTaskId(task)?.service, task, framework, machine };
}

export const rounded = (time: number): number => Math.round(time * 1000) / 1000;

/** The known details of a task's end. */
export interface End extends Partial<
  Pick<StatusV1, "state" | "reason" | "message" | "healthy" | "limitation">
> {
  /** The reason in our own words, which is better than that of Mesos. */
  readonly why?: string;
}

export function endEvent(time: number, framework: string, run: KnownRun, end: End): ClusterEvent {
  const { state } = end;
  const hasFailed =
    isKilledByCheck(end) || (state !== undefined && state !== "TASK_FINISHED" && state !== "TASK_KILLED");
  const reason = end.why ?? reasonOf(end);
  const event = taskEvent(hasFailed ? "failed" : "ended", time, framework, run);
  return { ...event, state, reason: plainLine(reason ?? "") || undefined };
}

const MOST_CHARACTERS = 300;

/** One short line without control characters. Mesos' messages can contain text from tasks and registries. */
export function plainLine(text: string): string {
  const line = withoutEscapes(text)
    .replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ")
    .trim();
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}
