/** The rule on random requests, with a look every two seconds. */
import { canaryPolicyOf } from "../../../lib/task/properties/task-canary";
import {
  advanced,
  type Crashes,
  NO_FIGURES,
  type Outcome,
  outcomeOf,
} from "../../../machines/launcher/canary/rule";
import { bucketOf, PATIENCE_SEC } from "../../../machines/runtime/feed/canary-samples";
import { seedsOr } from "../../support/seeds";
import { Random } from "../simulation/world/random";

const LOOK_SEC = 2;

/** The routers leave out the first seconds of a new process. */
const UNCOUNTED_SEC = 10;

interface Site {
  readonly requestsPerSec: number;
  readonly percent?: number;
  readonly durationSec?: number;
  readonly errorRate?: number;
  readonly medianMs?: number;
  /** Of the logarithm of a time. With 1.5, one request in a hundred takes 30 times the median. */
  readonly spread?: number;
  /** The chance that a look begins a burst of traffic, errors and delays, which hits both versions. */
  readonly burstChance?: number;
  /** A new process is so many times slower at first. That fades within some seconds, or some requests. */
  readonly warmUp?: { readonly factor: number; readonly seconds: number; readonly requests: number };
  /** The part of the requests that both versions answer after 20 seconds. */
  readonly longPolls?: number;
  /** The faults of the new version. */
  readonly moreErrors?: number;
  readonly slowdown?: number;
  /** The part of its requests that it never answers. */
  readonly hangs?: number;
}

function play(random: Random, site: Site): { outcome: Outcome; seconds: number } {
  const {
    errorRate = 0,
    medianMs = 30,
    spread = 0.5,
    burstChance = 0,
    warmUp,
    moreErrors = 0,
    slowdown = 1,
  } = site;
  const policy = canaryPolicyOf(site);
  const normal = () =>
    Math.sqrt(-2 * Math.log(1 - random.between(0, 1))) * Math.cos(random.between(0, 2 * Math.PI));
  const calm = { until: 0, traffic: 1, errorRate: 0, factor: 1 };
  /** The changes of the unanswered requests, by the time of their look. */
  const changes = new Map<number, Record<"old" | "new", number>>();
  const change = (at: number, side: "old" | "new", by: number) =>
    (changes.getOrInsert(LOOK_SEC * Math.ceil(at / LOOK_SEC), { old: 0, new: 0 })[side] += by);
  let [figures, burst, served] = [NO_FIGURES, calm, 0];
  for (let seconds = LOOK_SEC; ; seconds += LOOK_SEC) {
    if (seconds > burst.until) burst = calm;
    if (random.chance(burstChance)) {
      const [traffic, factor] = [random.period(0.2, 4), random.period(1, 50)];
      burst = { until: seconds + random.period(1, 90), traffic, factor, errorRate: random.between(0, 1) };
    }
    const none = () => ({ requests: 0, errors: 0, unanswered: 0, times: [] as number[] });
    const sample = { old: none(), new: none(), expected: 0 };
    const count = seconds <= UNCOUNTED_SEC ? 0 : site.requestsPerSec * burst.traffic * LOOK_SEC;
    for (let left = Math.floor(count + random.between(0, 1)); left > 0; left--) {
      const isNew = random.chance(policy.percent / 100);
      const cold = warmUp ? Math.max(0, 1 - seconds / warmUp.seconds, 1 - served / warmUp.requests) : 0;
      const factor = burst.factor * (isNew ? slowdown * (warmUp?.factor ?? 1) ** cold : 1);
      const side = isNew ? "new" : "old";
      const hangs = isNew && random.chance(site.hangs ?? 0);
      const ms = random.chance(site.longPolls ?? 0)
        ? 20_000
        : medianMs * factor * Math.exp(spread * normal());
      if (hangs || ms > 1000 * PATIENCE_SEC) change(seconds + PATIENCE_SEC, side, 1);
      if (hangs) continue;
      if (ms > 1000 * PATIENCE_SEC) change(seconds + ms / 1000, side, -1);
      const [answers, bucket] = [sample[side], bucketOf(ms)];
      answers.requests++;
      answers.times[bucket] = (answers.times[bucket] ?? 0) + 1;
      if (random.chance(errorRate + burst.errorRate + (isNew ? moreErrors : 0))) answers.errors++;
      if (isNew) served++;
      sample.expected += policy.percent / 100;
    }
    for (const side of ["old", "new"] as const) sample[side].unanswered = changes.get(seconds)?.[side] ?? 0;
    figures = advanced(figures, sample, LOOK_SEC);
    const outcome = outcomeOf(figures, policy);
    if (outcome !== undefined) return { outcome, seconds };
  }
}

const isRollback = ({ outcome }: { outcome: Outcome }): boolean =>
  outcome !== "passed" && outcome !== "too-few";

function plays(count: number, siteOf: (random: Random) => Site) {
  const random = new Random(seedsOr([1])[0] ?? 1);
  return Array.from({ length: count }, () => play(random, siteOf(random)));
}

const anySite = (random: Random): Site => ({
  requestsPerSec: random.period(0.05, 100),
  percent: random.pick([1, 10, 10, 10, 25, 50]),
  errorRate: random.pick([0, 0.001, 0.01, 0.05, 0.3]),
  medianMs: random.period(2, 2000),
  spread: random.between(0.2, 2),
});

const warmUpOf = (random: Random) => ({
  factor: random.period(2, 100),
  seconds: random.between(5, 100),
  requests: random.between(1, 60),
});

test.each<[string, number, (random: Random) => Partial<Site>]>([
  ["any rate of errors, and long tails", 400, () => ({})],
  ["a slow warm-up", 400, (random) => ({ warmUp: warmUpOf(random) })],
  ["bursts that hit both versions", 400, () => ({ burstChance: 0.05 })],
  ["both", 400, (random) => ({ warmUp: warmUpOf(random), burstChance: 0.05 })],
  ["long polls", 200, (random) => ({ longPolls: random.between(0, 1) })],
  ["a thousand requests a second", 20, () => ({ requestsPerSec: 1000, percent: 10 })],
  ["450 looks at growing figures", 101, () => ({ durationSec: 900, requestsPerSec: 5, burstChance: 0.01 })],
])("fewer than 1 of 100 good versions are rolled back with %s", (name, count, more) => {
  const all = plays(count, (random) => ({ ...anySite(random), ...more(random) }));
  if (process.env.VERBOSE) process.stderr.write(`${name}: ${all.filter(isRollback).length} of ${count}\n`);

  expect(all.filter(isRollback).length).toBeLessThan(count / 100);
});

test.each<[Partial<Site>, Outcome, number]>([
  [{ moreErrors: 0.2 }, "errors", 70],
  [{ moreErrors: 0.2, errorRate: 0.02 }, "errors", 110],
  [{ moreErrors: 1, requestsPerSec: 1 }, "errors", 200],
  [{ moreErrors: 0.01, requestsPerSec: 300 }, "errors", 100],
  [{ slowdown: 10 }, "slow", 140],
  [{ slowdown: 4, medianMs: 100, requestsPerSec: 100 }, "slow", 140],
  [{ slowdown: 20, spread: 1.5, medianMs: 80 }, "slow", 200],
  [{ slowdown: 4, medianMs: 100, requestsPerSec: 8 }, "slow", 300],
  [{ hangs: 1 }, "slow", 100],
  [{ hangs: 1, requestsPerSec: 1 }, "slow", 200],
  [{ hangs: 0.2 }, "slow", 100],
  [{ hangs: 0.03, requestsPerSec: 200 }, "slow", 100],
])("%j ends as %s within %d s, in 49 of 50 updates", (site, outcome, limitSec) => {
  const all = plays(50, () => ({ requestsPerSec: 20, ...site }));

  expect(all.filter((one) => one.outcome !== outcome || one.seconds > limitSec).slice(1)).toEqual([]);
});

test.each<[Site, Outcome, number]>([
  [{ requestsPerSec: 100 }, "passed", 60],
  [{ requestsPerSec: 100, durationSec: 600 }, "passed", 600],
  [{ requestsPerSec: 100, medianMs: 3, slowdown: 5 }, "passed", 60],
  [{ requestsPerSec: 100, medianMs: 300, slowdown: 1.5 }, "passed", 60],
  [{ requestsPerSec: 100, errorRate: 1 }, "passed", 60],
  [{ requestsPerSec: 1 }, "too-few", 300],
  [{ requestsPerSec: 0 }, "too-few", 300],
])("%j ends as %s after %d s", (site, outcome, seconds) => {
  expect(play(new Random(1), site)).toEqual({ outcome, seconds });
});

test.each<[Crashes, Outcome | undefined]>([
  [{ old: 0, new: 2 }, "crashes"],
  [{ old: 3, new: 3 }, undefined],
  [{ old: 1, new: 4 }, "crashes"],
])("the crashes %j end as %s", (crashes, outcome) => {
  expect(outcomeOf({ ...NO_FIGURES, crashes }, canaryPolicyOf({}))).toBe(outcome);
});
