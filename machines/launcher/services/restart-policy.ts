/**
 * Restarts a program as Docker does.
 *
 * @see https://docs.docker.com/reference/cli/docker/container/run/#restart
 */
import type { Update } from "../daemon/controller";
import type { TaskRecord } from "../model/record";

/** The first pause, which doubles with each exit, the longest one, and the time to run after which they begin again. In seconds. */
const PAUSE = { first: 0.1, most: 60, reset: 10 };

const OWN_EXIT = /^Command (?:exited with status|terminated with signal) /;

/** The results of a SIGTERM, which a machine sends when it reboots for updates. */
const STOPPED = /(?:status 143|signal Terminated)$/;

/** The results of a SIGKILL. Mesos names another reason if the memory limit was the cause. */
const KILLED = /(?:status 137|signal Killed)$/;

export interface Exit extends Pick<Update, "state" | "reason" | "message"> {
  readonly ranSec: number;
  /** The greatest number of restarts after failures. */
  readonly limit: number;
  /** Whether it may be a one-off task. A failure is final then, unless something else has killed it. */
  readonly mayBeOneOff?: boolean;
  /** Whether it is the new version in an update. That keeps the longer pauses, in which a deploy decides on its rollback. */
  readonly isOnTrial: boolean;
}

/** The changes to a record after a task has ended. There are none unless its program has ended it, unlike a failed pull or a lost agent. */
export function afterExit(record: TaskRecord, exit: Exit, now: number): Partial<TaskRecord> {
  const { state, reason, message = "", ranSec, limit } = exit;
  const isOwn = OWN_EXIT.test(message) || reason === "REASON_CONTAINER_LIMITATION_MEMORY";
  if (!isOwn || state === "TASK_KILLED") return {};
  const hasFailed = state === "TASK_FAILED" && !STOPPED.test(message);
  const crashes = (record.crashes ?? 0) + Number(hasFailed);
  const isFailedOneOff = exit.mayBeOneOff === true && hasFailed && !KILLED.test(message);
  if (isFailedOneOff || crashes > limit) {
    const cause = OWN_EXIT.test(message) ? message : "Memory limit exceeded";
    const refusal = isFailedOneOff
      ? `${cause}, and it has no restart policy; to try again, use the command restart, or give it 'restart: on-failure'`
      : `${cause}, and its restart policy allows no more tries; to try again, use the command restart`;
    return { crashes, refusal, isGivenUp: true };
  }
  if (exit.isOnTrial) return { crashes };
  const last = ranSec < PAUSE.reset ? record.pauseSec : undefined;
  const pauseSec = last === undefined ? PAUSE.first : Math.min(2 * last, PAUSE.most);
  return { crashes, pauseSec, retryAt: now + pauseSec };
}
