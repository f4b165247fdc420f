import { plural } from "../../../lib/contracts/plural";
import { type Answers, msOf } from "../../runtime/feed/canary-samples";
import type { Canary } from "./record";
import { ENOUGH_REQUESTS } from "./rule";

/** The cause in the record of an update that was undone for its canary. */
export const CANARY_FAILED = "its canary has failed";

/** The state of a canary in few words, for a line of progress. */
export function progressText({ figures: { total, seconds } }: Canary): string {
  const failed = ({ errors, requests }: Answers): string => `${errors} of ${requests}`;
  return `canary for ${Math.round(seconds)} s: ${failed(total.new)} requests failed, old version ${failed(total.old)}`;
}

/** The outcome of a canary, with its figures. */
export function outcomeText(canary: Canary): string {
  const { seconds, total, round, slowRounds, crashes } = canary.figures;
  const after = `after ${Math.round(seconds)} s`;
  // The times of a warm-up would mislead.
  const timed = slowRounds > 0 && round.new.requests > 0 ? round : total;
  const figures = (["new", "old"] as const)
    .map((side) => `${side} version: ${answersText(total[side], timed[side])}`)
    .join("; ");
  switch (canary.outcome) {
    case undefined:
      return progressText(canary);
    case "skipped":
      return "this update has no canary, because no old version was serving its routes";
    case "passed":
      return `its canary has passed ${after} (${figures})`;
    case "too-few":
      return `its canary has had fewer than ${ENOUGH_REQUESTS} requests ${after}, so the health check decides (${figures})`;
    case "errors":
      return `${CANARY_FAILED} ${after}, with more errors than the old version (${figures})`;
    case "slow":
      return `${CANARY_FAILED} ${after}, with much slower or missing answers (${figures})`;
    case "crashes":
      return `${CANARY_FAILED} ${after}, with ${crashes.new} crashes (${figures})`;
  }
}

function answersText({ requests, errors, unanswered }: Answers, timed: Answers): string {
  const within = (part: number): number => {
    let left = part * timed.requests;
    return msOf(timed.times.findIndex((count) => (left -= count) <= 0));
  };
  const rate = errors > 0 ? ` = ${Number(((100 * errors) / requests).toPrecision(2))}%` : "";
  const times = timed.requests > 0 ? `, median ${within(0.5)} ms, 95% within ${within(0.95)} ms` : "";
  const waiting = unanswered > 0 ? `, ${unanswered} unanswered` : "";
  return `${plural(requests, "request")}, ${plural(errors, "error")}${rate}${waiting}${times}`;
}
