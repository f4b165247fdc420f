/** Decides when an update is given up before its time limit, because a replica is down and its new version keeps failing. */
import type { TaskRecord } from "../../model/record";

/** Failed starts in a row. With the pauses between them, they take about 70 seconds. */
const CRASHES = 4;

/** Time in seconds for which a new version may fail in any case, for example while its database starts. */
const LEAST_SEC = 60;

/** The default of `startTimeoutSec`. A longer limit announces a slow start, such as the import of a dump, so the rest is granted too. */
const USUAL_LIMIT_SEC = 600;

/** Ends that the version itself causes, unlike a lost agent, a kill or a lack of room. */
const OWN_END = /^(?:\d+ )?TASK_(?:FAILED|FINISHED)$/;

/** Whether a replica has had its chance, after `waitedSec` of its time limit. */
export function keepsCrashing(
  { state, failures, history }: TaskRecord,
  waitedSec: number,
  limitSec: number,
): boolean {
  return (
    waitedSec >= LEAST_SEC + Math.max(limitSec - USUAL_LIMIT_SEC, 0) &&
    failures >= CRASHES &&
    OWN_END.test(state) &&
    history.filter((line) => OWN_END.test(line)).length >= CRASHES
  );
}
