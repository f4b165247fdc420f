/** The requests that routers count for a canary. Both versions are counted over the same period. */

/** A request counts as unanswered from this age on, until the headers of its response come. HAProxy logs it only at its end. */
export const PATIENCE_SEC = 10;

/** The requests that one version has answered. */
export interface Answers {
  readonly requests: number;
  /** Those with a status of 500 or more. */
  readonly errors: number;
  /** By how many the requests without a response have grown. Late responses make it negative. */
  readonly unanswered: number;
  /** How many have taken each time, by `bucketOf`. */
  readonly times: readonly number[];
}

export interface Sample {
  readonly old: Answers;
  readonly new: Answers;
  /** How many of these requests the new version should have answered, by its share. */
  readonly expected: number;
}

/** The sample of one router, with the hash of the new version. */
export type CanarySample = Sample & { readonly version: string };

/** A time that is twice as long is so many buckets further. */
export const DOUBLING = 4;

export const bucketOf = (ms: number): number => Math.round(DOUBLING * Math.log2(Math.max(ms, 1)));
export const msOf = (bucket: number): number => Math.round(2 ** (bucket / DOUBLING));

const NONE: Answers = { requests: 0, errors: 0, unanswered: 0, times: [] };
export const NO_SAMPLE: Sample = { old: NONE, new: NONE, expected: 0 };

export function sumOf(one: Sample, other: Sample): Sample {
  const add = (a: Answers, b: Answers): Answers => ({
    requests: a.requests + b.requests,
    errors: a.errors + b.errors,
    unanswered: a.unanswered + b.unanswered,
    times: Array.from(
      { length: Math.max(a.times.length, b.times.length) },
      (_, bucket) => (a.times[bucket] ?? 0) + (b.times[bucket] ?? 0),
    ),
  });
  return {
    old: add(one.old, other.old),
    new: add(one.new, other.new),
    expected: one.expected + other.expected,
  };
}
