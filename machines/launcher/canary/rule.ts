/** Decides whether a canary has passed. docs/decisions/0040-a-canary-is-a-phase-of-an-update.md explains the test. */
import type { CanaryPolicy } from "../../../lib/contracts/task-spec";
import {
  type Answers,
  bucketOf,
  DOUBLING,
  NO_SAMPLE,
  PATIENCE_SEC,
  type Sample,
  sumOf,
} from "../../runtime/feed/canary-samples";

/** The requests that the new version must answer before it can pass. */
export const ENOUGH_REQUESTS = 100;

/** With this evidence, a canary fails. An equally good version reaches it in at most one of so many updates, however often we look. */
const PROOF = 1000;
/** With this, it does not pass before its time limit. */
const SUSPICION = 10;
/** The ratio of the versions' rates that is still good enough, and the worse ones that the test looks for. */
const [TOLERATED, WORSE] = [1.5, [2.5, 5, 20, 200]];
/** Smaller differences do not count, as parts of all requests. One replica may have a hiccup of its own. */
const LEAST = { errors: 0.001, unanswered: 0.01, slow: 0.1 };
/** An answer counts as slow from one of these times on, in milliseconds. */
const SLOW_MS = [100, 200, 400, 800, 1600, 3200, 6400, 12800];
/** Times are judged in rounds of at least this length, because a new process may be slow at first. So many slow ones are a failure. */
const ROUND = { seconds: 30, requests: 20, slow: 4 };
/** Until then, a new process may still answer the requests of a slow first minute. In seconds. */
const CATCH_UP_SEC = 100;

/** All that is known about a canary so far. */
export interface Figures {
  /** For how long it has served. */
  readonly seconds: number;
  readonly total: Sample;
  /** The requests since the last slow round, which has ended after `roundFrom` seconds. */
  readonly round: Sample;
  readonly roundFrom: number;
  readonly slowRounds: number;
  readonly crashes: Crashes;
}

export type Crashes = Readonly<Record<"old" | "new", number>>;

export const NO_FIGURES: Figures = {
  seconds: 0,
  total: NO_SAMPLE,
  round: NO_SAMPLE,
  roundFrom: 0,
  slowRounds: 0,
  crashes: { old: 0, new: 0 },
};

export type Outcome = "passed" | "too-few" | "errors" | "slow" | "crashes";

/** Adds the requests of some more seconds. */
export function advanced(before: Figures, sample: Sample, moreSec: number): Figures {
  const [seconds, round] = [before.seconds + moreSec, sumOf(before.round, sample)];
  const figures = { ...before, seconds, round, total: sumOf(before.total, sample) };
  if (!isWhole(figures) || slownessIn(round) < PROOF) return figures;
  const slowRounds = before.slowRounds + 1;
  return slowRounds >= ROUND.slow
    ? { ...figures, slowRounds }
    : { ...figures, slowRounds, round: NO_SAMPLE, roundFrom: seconds };
}

const isWhole = ({ seconds, roundFrom, round }: Figures): boolean =>
  seconds - roundFrom >= ROUND.seconds && round.expected >= ROUND.requests;

/** Undefined while the canary must go on. */
export function outcomeOf(
  figures: Figures,
  { durationSec, timeLimitSec }: CanaryPolicy,
): Outcome | undefined {
  const { seconds, total, round, slowRounds, crashes } = figures;
  const [errors, hangs] = [errorsIn(total), hangsIn(total)];
  if (errors >= PROOF) return "errors";
  if (crashes.new >= 2 * (crashes.old + 1)) return "crashes";
  if (slowRounds >= ROUND.slow) return "slow";
  if (hangs >= PROOF && seconds >= Math.min(CATCH_UP_SEC, timeLimitSec)) return "slow";
  // After a slow round, a lack of evidence is not enough.
  const isQuick =
    slowRounds === 0 ? slownessIn(round) < SUSPICION : isWhole(figures) && slownessIn(round) < 1 / PROOF;
  const isEnough = total.new.requests >= ENOUGH_REQUESTS;
  const isGood = isQuick && Math.max(errors, hangs) < SUSPICION;
  if (seconds < timeLimitSec) return seconds >= durationSec && isEnough && isGood ? "passed" : undefined;
  const staysSlow = slowRounds > 1 ? !isQuick : slowRounds > 0 && slownessIn(round) >= SUSPICION;
  if (staysSlow && total.expected >= ENOUGH_REQUESTS) return "slow";
  return isEnough ? "passed" : "too-few";
}

/**
 * The evidence that some event is more common in one version than is tolerated: a likelihood ratio. Routers choose a version at random,
 * so between equal versions each event falls to one with the chance of its share, whatever causes it.
 */
function evidence(own: number, others: number, share: number): number {
  const chance = (ratio: number): number => (share * ratio) / (share * ratio + 1 - share);
  const logOf = (ratio: number): number =>
    own * Math.log(chance(ratio)) + others * Math.log(1 - chance(ratio));
  return mean(WORSE.map((ratio) => Math.exp(logOf(ratio) - logOf(TOLERATED))));
}

const mean = (values: readonly number[]): number => values.reduce((sum, one) => sum + one, 0) / values.length;

const shareIn = (sample: Sample): number => sample.expected / (sample.new.requests + sample.old.requests);

/** The evidence from events that the new and the old version have had so often, if the difference is large enough. */
function excessIn(sample: Sample, own: number, others: number, least: number): number {
  const excess = own / sample.new.requests - others / sample.old.requests;
  return excess >= least ? evidence(own, others, shareIn(sample)) : 0;
}

const errorsIn = (sample: Sample): number =>
  excessIn(sample, sample.new.errors, sample.old.errors, LEAST.errors);

const from = ({ times }: Answers, bucket: number): number =>
  times.slice(bucket).reduce((sum, one) => sum + one, 0);

/** The evidence that the new version never answers some requests. If it has given late answers, more of those may be under way. */
function hangsIn(sample: Sample): number {
  const late = (answers: Answers): number => from(answers, bucketOf(1000 * PATIENCE_SEC));
  const odds = shareIn(sample) / (1 - shareIn(sample));
  const own = sample.new.unanswered - Math.max(late(sample.new) - odds * late(sample.old), 0);
  return excessIn(sample, own, Math.max(sample.old.unanswered, 0), LEAST.unanswered);
}

/** The evidence that the new version takes more than twice as long, or answers far less than its share. */
function slownessIn(sample: Sample): number {
  const slow = SLOW_MS.map(bucketOf).map((bucket) =>
    excessIn(sample, from(sample.new, bucket), from(sample.old, bucket - DOUBLING), LEAST.slow),
  );
  const missing =
    sample.expected > 0 ? evidence(sample.old.requests, sample.new.requests, 1 - shareIn(sample)) : 0;
  return mean([...slow, missing]);
}
