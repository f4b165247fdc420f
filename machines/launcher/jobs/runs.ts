/** The record of a job's runs. A run is a task such as `backup-1-20261224020000`: the first try of the run that was due then, in UTC. */
import { withoutEscapes } from "../../protocol/escapes";
import { labelIn } from "../../runtime/model/definition";
import { parseTaskId, type TaskId } from "../../runtime/model/ids";
import type { GetTasks, StatusV1, TaskV1 } from "../../runtime/model/mesos-json";
import { statusesOf } from "../model/memory";

export interface Run {
  readonly task: TaskId;
  /**
   * A state of Mesos, or what this master has concluded:
   *
   * - `TASK_DROPPED`: it has never reached its agent.
   * - `TASK_GONE`: its agent no longer has it, as after a reboot.
   * - `TASK_UNREACHABLE`: Mesos has lost its agent, which may still run it. With the suffix `_EARLY`, it had not begun by then.
   * - `TASK_UNKNOWN`: this master has missed it, and no agent remembers it.
   */
  readonly state: string;
  /** In whole seconds since 1970. */
  readonly began: number;
  /** 0 while it runs. */
  readonly ended: number;
  /** The hash of its definition. */
  readonly hash: string;
  readonly agent: string;
  readonly framework: string;
  readonly message: string;
}

const RETAINED_RUNS = 100;

export function runId(job: string, attempt: number, time: number): TaskId {
  const replica = `${job}-${attempt}`;
  return {
    id: `${replica}-${time}`,
    service: job,
    replica,
    number: attempt,
    generation: time,
    isFill: false,
  };
}

/** Reads a record: a line for each run, with tabs between its fields. */
export function parseRuns(text = ""): Run[] {
  return text.split("\n").flatMap((line) => {
    const [id = "", state = "", began, ended, hash = "-", agent = "-", framework = "-", message = ""] =
      line.split("\t");
    const task = parseTaskId(id);
    if (task === undefined || ended === undefined) return [];
    return [{ task, state, began: Number(began), ended: Number(ended), hash, agent, framework, message }];
  });
}

export function lineOf({ task, state, began, ended, hash, agent, framework, message }: Run): string {
  return `${[task.id, state, began, ended, hash, agent, framework, message].join("\t")}\n`;
}

/** Merges the new state of a run into a record, the newest run first. Returns the same array if the record is more up to date. */
export function withRun(runs: readonly Run[], run: Run): readonly Run[] {
  const found = runs.findIndex(({ task }) => !isBefore(run.task, task));
  const index = found < 0 ? runs.length : found;
  const known = runs[index]?.task.id === run.task.id ? runs[index] : undefined;
  if (index >= RETAINED_RUNS || (known !== undefined && !isNews(run, known))) return runs;
  const newer = runs.slice(0, index);
  const older = runs.slice(known === undefined ? index : index + 1);
  return [...newer, run, ...older].slice(0, RETAINED_RUNS);
}

/** A new leader that never heard of a dropped try starts it under the same id. */
function isStartedAgain(run: Run, known: Run | undefined): boolean {
  return known?.state === "TASK_DROPPED" && run.framework !== known.framework;
}

/** Whether a master has concluded the end of a run, and no agent has reported it. */
export function isAssumed({ state }: Run): boolean {
  return /^TASK_(DROPPED|GONE|UNREACHABLE|UNKNOWN)/.test(state);
}

function isBefore(one: TaskId, other: TaskId): boolean {
  return (one.generation - other.generation || one.number - other.number) < 0;
}

/** An end is final, unless this master has only assumed it. */
function isNews(run: Run, known: Run): boolean {
  const mayBeLive = known.ended === 0 || isStartedAgain(run, known);
  if (run.ended === 0) return mayBeLive && run.state !== known.state && run.state !== "TASK_STAGING";
  if (known.ended === 0) return true;
  return run.state !== known.state && isAssumed(known);
}

/**
 * The runs in a response to `GET_TASKS`.
 *
 * A master counts a task as killed or lost while its processes may still run, so its own statuses do not count. An agent lists a task as
 * completed once they have ended, with the last state that it has heard of. It reports a task that never reached it as lost, by
 * reconciliation. That does not count either, or it would use up a try.
 */
export function runsIn(response: GetTasks, of: "leader" | "agent", now: number): Run[] {
  return Object.entries(response).flatMap(([list, tasks = []]) => {
    const isOver = of === "agent" && (list === "terminated_tasks" || list === "completed_tasks");
    return tasks.flatMap((json) => runOf(json, isOver, now) ?? []);
  });
}

function runOf(json: TaskV1, isOver: boolean, now: number): Run | undefined {
  const labels = json.labels?.labels;
  const task = labelIn(labels, "job") === undefined ? undefined : parseTaskId(json.task_id.value);
  if (task === undefined || task.isFill) return undefined;
  const own = statusesOf(json).filter(
    ({ source, state, reason }) =>
      (source !== "SOURCE_MASTER" && reason !== "REASON_RECONCILIATION") || state === "TASK_ERROR",
  );
  const last: Omit<StatusV1, "task_id"> = own.at(-1) ?? { state: "TASK_STAGING" };
  const first = own.find(({ state }) => state === "TASK_RUNNING") ?? own[0];
  const hasLived = /STAGING|STARTING|RUNNING|KILLING/.test(last.state);
  return {
    task,
    state: isOver && hasLived ? "TASK_KILLED" : last.state,
    began: Math.floor(first?.timestamp ?? now),
    ended: hasLived && !isOver ? 0 : Math.floor(last.timestamp ?? now),
    hash: labelIn(labels, "definition") ?? "-",
    agent: json.agent_id.value,
    framework: json.framework_id.value,
    message: [oneLine(last.message), last.reason && `(${last.reason})`].filter(Boolean).join(" "),
  };
}

/** A message of Mesos as a field of the record. */
export function oneLine(message = ""): string {
  return withoutEscapes(message)
    .replace(/\p{Cc}+/gu, " ")
    .slice(0, 500);
}

/** The state or the result of a run, as text. */
export function describeRun(run: Run): string {
  const { task, state, began, ended } = run;
  if (ended === 0) return `${task.id} is ${state}`;
  if (isAtLimit(run))
    return `${task.id} was ended at its time limit, after ${ended - began} s; if it needs longer, raise 'timeLimitSec'`;
  return `${task.id} is ${state} ${endingOf(run)}`;
}

export function isAtLimit({ message }: Run): boolean {
  return message.includes("REASON_MAX_COMPLETION_TIME_REACHED");
}

/** How a run has ended; undefined if it has not. */
export function endingOf({ began, ended, message }: Run): string | undefined {
  return ended === 0 ? undefined : `after ${ended - began} s${message && `: ${message}`}`;
}

/** The end of the last success, or 0. */
export function succeededAt(runs: readonly Run[]): number {
  return runs.find(hasSucceeded)?.ended ?? 0;
}

export function hasSucceeded({ state }: Run): boolean {
  return state === "TASK_FINISHED";
}
