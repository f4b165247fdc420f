/** Decides which run of a job is next. All times are whole seconds since 1970. */
import { generationAt } from "../../protocol/generation";
import { secondsOf, type TaskId } from "../../runtime/model/ids";
import type { Periods } from "../../runtime/model/periods";
import type { Job } from "./job-files";
import { hasSucceeded, type Run, runId } from "./runs";

export interface Due {
  readonly task: TaskId;
  /** When it may start. */
  readonly at: number;
}

export interface Plan {
  /** The last run, if that has not ended. */
  readonly running?: Run;
  /** The next run, if one is planned. */
  readonly due?: Due;
  /** Whether the last run has failed, and has no try left. */
  readonly hasFailed: boolean;
  /** Whether the next run should have begun a while ago, for whatever reason. */
  readonly isLate: boolean;
  /** Until when a lost agent may still have the last run, or 0. */
  readonly unsureUntil: number;
}

/** The time after which the schedule counts. It is the start of the last run, so that one run makes up for all that were missed. */
export function scheduleBase({ declaredAt, runs: [last] }: Job): number {
  // If the clock of its agent is behind, a run seems to begin before it is due.
  return last === undefined ? declaredAt : Math.max(declaredAt, last.began, secondsOf(last.task.generation));
}

/** @param scheduled the first time of the schedule after `scheduleBase`, if there is one */
export function planOf(job: Job, scheduled: number | undefined, now: number, periods: Periods): Plan {
  const [last] = job.runs;
  const running = last?.ended === 0 ? last : undefined;
  const unsureUntil = last === undefined ? 0 : unsureUntilOf(job, last, periods);
  const freeAt = Math.max(running === undefined ? (last?.ended ?? 0) : now, unsureUntil);
  const isDone = last?.state === "TASK_UNKNOWN" || lastTries(job).some(hasSucceeded);
  const failure = last === running || isDone ? undefined : last;
  const retry = failure && nextTry(job, failure, freeAt, periods);
  const next = retry ?? requestedRun(job, freeAt, now) ?? scheduledRun(job, scheduled);
  const due = next && { task: next.task, at: Math.max(next.at, freeAt + periods.GAP_SEC) };
  return {
    running,
    due,
    hasFailed: failure !== undefined && retry === undefined,
    isLate: due !== undefined && running === undefined && now - due.at > periods.LATE_SEC,
    unsureUntil,
  };
}

/** The run that should start now. */
export function dueNow({ running, due }: Plan, now: number): Due | undefined {
  return running === undefined && due !== undefined && now >= due.at ? due : undefined;
}

/**
 * The record without the tries that never began, and that an earlier try has made needless. A new leader that has not heard of dropped
 * tries starts the first one again. If the later ones stayed, this master would start one more.
 */
export function withoutNeedlessTries(job: Job, periods: Periods): readonly Run[] {
  const decides = (run: Run): boolean =>
    run.state !== "TASK_DROPPED" &&
    (run.ended === 0 || hasSucceeded(run) || run.task.number >= triesAfter(job, run, periods));
  const tries = lastTries(job);
  const needless = tries.filter(
    ({ state }, index) => state === "TASK_DROPPED" && tries.slice(index + 1).some(decides),
  );
  return job.runs.filter((run) => !needless.includes(run));
}

/** The tries of the last run, the latest first. */
function lastTries({ runs }: Job): Run[] {
  return runs.filter(({ task }) => task.generation === runs[0]?.task.generation);
}

function unsureUntilOf({ timeLimitSec }: Job, { state, began, ended }: Run, periods: Periods): number {
  if (state === "TASK_UNREACHABLE") return began + timeLimitSec;
  return state === "TASK_UNREACHABLE_EARLY" ? ended + periods.PULL_SEC + timeLimitSec : 0;
}

function nextTry(job: Job, failure: Run, freeAt: number, periods: Periods): Due | undefined {
  const { number, generation } = failure.task;
  if (failure.hash !== job.hash || number >= triesAfter(job, failure, periods)) return undefined;
  const waitSec = Math.min(periods.BACKOFF_SEC * 2 ** (number - 1), periods.BACKOFF_MOST_SEC);
  return { task: runId(job.name, number + 1, generation), at: freeAt + waitSec };
}

/** Only the last try decides. Other masters may never hear of a dropped try, and all must agree on whether the run has failed. */
function triesAfter({ tries }: Job, { state, message }: Run, periods: Periods): number {
  // Its command has not begun, so another try is safe.
  if (state === "TASK_DROPPED" || /REASON_(CONTAINER_LAUNCH_FAILED|TASK_KILLED_DURING_LAUNCH)/.test(message))
    return tries + periods.LAUNCH_TRIES;
  return state === "TASK_ERROR" ? 0 : tries;
}

function requestedRun(
  { name, asked, startTimeoutSec, runs: [last] }: Job,
  freeAt: number,
  now: number,
): Due | undefined {
  if (asked <= (last?.task.generation ?? 0)) return undefined;
  const at = secondsOf(asked);
  // `run-job` names the next second.
  return now > Math.max(at, freeAt) + startTimeoutSec
    ? undefined
    : { task: runId(name, 1, asked), at: at - 1 };
}

function scheduledRun({ name }: Job, at: number | undefined): Due | undefined {
  return at === undefined ? undefined : { task: runId(name, 1, generationAt(at)), at };
}
