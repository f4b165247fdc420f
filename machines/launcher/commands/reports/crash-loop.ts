/** Decides when an update is given up before its time limit, because its new version keeps failing. */
import { labelOf } from "../../../runtime/model/definition";
import type { Task } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import type { Wanted } from "../../model/declared";
import { isOwnEnd, type TaskRecord } from "../../model/record";
import { readPrevious } from "../services/previous";

/** Failed starts in a row. With the pauses between them, they take about 70 seconds. */
const CRASHES = 4;

/** Time in seconds for which a new version may fail in any case, for example while its database starts. */
const LEAST_SEC = 60;

/** The default of `startTimeoutSec`. A longer limit announces a slow start, such as the import of a dump, so the rest is granted too. */
const USUAL_LIMIT_SEC = 600;

/** Whether a replica has had its chance, after `waitedSec` of its time limit. */
export function isCrashLooping(
  { state, failures, ownEnds = 0 }: TaskRecord,
  waitedSec: number,
  limitSec: number,
): boolean {
  return (
    waitedSec >= LEAST_SEC + Math.max(limitSec - USUAL_LIMIT_SEC, 0) &&
    failures >= CRASHES &&
    isOwnEnd(state) &&
    ownEnds >= CRASHES
  );
}

interface WaitLimits {
  readonly waitedSec: number;
  readonly limitSec: number;
  /** Whether it is enough that the new version crashes. If not, the replica must be down because of that. */
  readonly givesUp?: boolean;
}

/** Whether it is better to return to the previous version now. */
export function isHopeless(
  host: Host,
  want: Wanted,
  record: TaskRecord,
  tasks: readonly Task[],
  { waitedSec, limitSec, givesUp = false }: WaitLimits,
): boolean {
  if (!isCrashLooping(record, waitedSec, limitSec)) return false;
  const live = tasks.filter(({ replica, isLive }) => isLive && replica === want.replica);
  if (live.some(({ hash }) => !givesUp || hash === want.hash)) return false;
  const previous = readPrevious(host, want.service);
  if (previous.length === 0 || previous.some((one) => labelOf(one, "definition") === want.hash)) return false;
  // A replica that this deploy adds has served nobody yet.
  return givesUp || want.number <= previous.length;
}
