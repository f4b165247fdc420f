/** Updates the record of a task with each try, and computes the delay of the next one. */
import { WRONG_PLATFORM } from "../../protocol/script-lines";
import type { Periods } from "../../runtime/model/periods";
import type { Update } from "../daemon/controller";
import { exceededLimit, parseLimitation } from "../model/memory";
import { isOwnEnd, type TaskRecord } from "../model/record";

const RETAINED_LINES = 40;

/** `mesos-execute` reports a wrong argument first, before a page of usage, so the first lines of its output always stay. */
const FIRST_LINES = 3;

/**
 * The next try finds the layer that was pulled for the other image.
 *
 * @see https://github.com/apache/mesos/blob/master/src/slave/containerizer/mesos/provisioner/docker/registry_puller.cpp
 */
const SHARED_LAYER = /Failed to remove '.*' after extraction/;

/** A report needs the try before too, as a new one shows little until it has ended. */
export function withNextTry(record: TaskRecord): TaskRecord {
  const earlier = record.output.length > 0 ? record.output : record.earlier;
  return { ...record, state: "", output: [], earlier, tries: record.tries + 1 };
}

export function withLines(record: TaskRecord, ...lines: string[]): TaskRecord {
  const output = [...record.output, ...lines];
  output.splice(FIRST_LINES, Math.max(output.length - RETAINED_LINES, 0));
  return { ...record, output };
}

/** Adds a state, with the lines that explain it. */
export function withState(
  record: TaskRecord,
  now: number,
  state: string,
  details: string[] = [],
): TaskRecord {
  const lines = [`${Math.floor(now)} ${state}`, ...details.map((line) => `    ${line}`)];
  const ownEnds = isOwnEnd(state) ? (record.ownEnds ?? 0) + 1 : record.ownEnds;
  return { ...record, state, ownEnds, history: [...record.history, ...lines].slice(-RETAINED_LINES) };
}

/** The fields of an update, in the words of `mesos-execute`, except that a memory limit is the one that the user has declared. */
export function detailsOf({ message: original, reason, limitation }: Update): string[] {
  const exceeded = exceededLimit(parseLimitation(limitation));
  const message = exceeded ?? original;
  return [
    ...(message ? [`message: '${message}'`] : []),
    ...(reason ? [`reason: ${reason}`] : []),
    ...(limitation && exceeded === undefined ? [`resource limit violation: ${limitation}`] : []),
  ];
}

/** Why a task that ended like this cannot start until the user changes something. The agent's curl reports images for another processor. */
export function refusalIn({ state, message = "" }: Update): string | undefined {
  if (state === "TASK_ERROR")
    return "Mesos refuses the definition (TASK_ERROR); correct the task and deploy again";
  return state === "TASK_FAILED" ? message.split(`${WRONG_PLATFORM} `)[1]?.match(/.*[^'\n]/)?.[0] : undefined;
}

export interface Failed {
  /** For how long the task has run; 0 if it never did. */
  readonly ranSec: number;
  readonly message?: string;
}

/** The time at which the next try may begin after a task has ended, and a line for the log. Each quick failure in a row doubles the wait. */
export function backOff(
  { failures }: TaskRecord,
  { ranSec, message = "" }: Failed,
  now: number,
  periods: Periods,
): { readonly failures: number; readonly retryAt: number; readonly line?: string } {
  if (SHARED_LAYER.test(message)) {
    const line = "another image with a layer of this one was pulled at the same time; trying again";
    return { failures, retryAt: now + periods.TICK_SEC, line };
  }
  if (ranSec >= periods.STEADY_SEC) return { failures: 0, retryAt: 0 };
  // A task that had come up may have been killed by chance, so it gets one try at once.
  if (failures === 0 && ranSec >= periods.STABLE_SEC) return { failures: 1, retryAt: 0 };
  const delay = Math.min(periods.BACKOFF_SEC * 2 ** Math.min(failures, 16), periods.BACKOFF_MOST_SEC);
  return { failures: failures + 1, retryAt: now + delay, line: pauseLine(failures + 1, delay) };
}

export function pauseLine(failures: number, seconds: number): string {
  return `quick failures in a row: ${failures}; the next try is in ${seconds}s`;
}

/** The seconds until the next try may begin. If they are more than any wait can be, the clock has been set back. */
export function restOf({ retryAt, isGivenUp }: TaskRecord, now: number, periods: Periods): number {
  if (isGivenUp) return Infinity;
  const longest = Math.max(periods.BACKOFF_MOST_SEC, periods.TICK_SEC);
  return retryAt <= now || retryAt - now > longest + 1 ? 0 : retryAt - now;
}
