import { type Gap, GAPS_FILE } from "../../protocol/request-log";
import { parseJson } from "../../runtime/model/definition";
import type { Clock, Files } from "../../runtime/system/ports";

/** A gap is recorded this far ahead, so that a busy router writes the file only that often. */
const AHEAD_MS = 10_000;
/** Losses that are this close are one gap. */
const JOINED_MS = 300_000;
/** So that the file fits a small spare of the reserve. Beyond that, the oldest two become one. */
const MOST_GAPS = 100;

/** Returns the function to call when the log has lost lines. It records the time, for the command `requests`. */
export function gapRecorder(
  files: Files,
  clock: Pick<Clock, "now">,
  folder: string,
  days: number,
): () => void {
  const file = `${folder}/${GAPS_FILE}`;
  let coveredUntil = 0;
  return () => {
    const now = Math.floor(clock.now()) * 1000;
    if (now < coveredUntil && coveredUntil - now <= AHEAD_MS) return;
    coveredUntil = now + AHEAD_MS;
    const gaps = (parseJson<Gap[]>(files.read(file)) ?? []).filter(
      ([, until]) => until > now - days * 86_400_000,
    );
    const joined = now - (gaps.at(-1)?.[1] ?? 0) < JOINED_MS ? gaps.pop() : undefined;
    // The lines have waited in the pipe for a moment.
    gaps.push([joined?.[0] ?? now - 1000, coveredUntil]);
    const [first, second] = gaps;
    if (first && second && gaps.length > MOST_GAPS) gaps.splice(0, 2, [first[0], second[1]]);
    files.write(file, JSON.stringify(gaps));
  };
}
