import { milliseconds } from "../../client/terminal/text";

/** Measurements of a load test. */
export interface LoadResult {
  /** Response time of each answer, in milliseconds. */
  readonly latencies: readonly number[];
  /** Number of requests, also those without an answer. */
  readonly requests: number;
  /** Number of failed requests, by request and error. */
  readonly failures: ReadonlyMap<string, number>;
  /** Number of orders that the shop took. */
  readonly orders: number;
  /** How long it ran, in seconds. */
  readonly seconds: number;
}

/** Limits for the results of a load test. */
export interface Thresholds {
  readonly maxErrors: number;
  /** Longest response time by percentile, in milliseconds. */
  readonly maxMs: Readonly<Partial<Record<Percentile, number>>>;
}

const PERCENTILES = [50, 90, 95, 99] as const;
export type Percentile = (typeof PERCENTILES)[number];

/** The response time within which `of100` percent of the responses came; 0 if there were none. */
export function percentile(sorted: readonly number[], of100: number): number {
  return sorted[Math.max(0, Math.ceil((sorted.length * of100) / 100) - 1)] ?? 0;
}

/** How many requests failed. */
export function failedOf({ failures }: Pick<LoadResult, "failures">): number {
  return [...failures.values()].reduce((sum, count) => sum + count, 0);
}

/** Failures by cause, latencies, and the sum. */
export function reportLines(result: LoadResult): string[] {
  const { latencies, requests, seconds } = result;
  const sorted = [...latencies].sort((one, other) => one - other);
  const failures = [...result.failures].sort(([one], [other]) => one.localeCompare(other));
  const times = PERCENTILES.map((of100) => `p${of100} ${milliseconds(percentile(sorted, of100))}`);
  return [
    ...failures.map(([what, count]) => `${count} failed: ${what}`),
    `latency: ${sorted.length === 0 ? "no answers" : times.join(", ")}`,
    `${requests} requests in ${seconds.toFixed(0)} s, ${failedOf(result)} failed`,
  ];
}

/**
 * A line for each threshold that a result exceeds. However many requests may fail, the shop must answer, and take an order if any was
 * placed.
 */
export function misses(result: LoadResult, { maxErrors, maxMs }: Thresholds): string[] {
  const sorted = [...result.latencies].sort((one, other) => one - other);
  const failed = failedOf(result);
  return [
    ...(failed > maxErrors ? [`at most ${maxErrors} of ${result.requests} requests may fail`] : []),
    ...(sorted.length === 0 ? ["no request was answered"] : []),
    ...(sorted.length > 0 && failed > 0 && result.orders === 0 ? ["no order succeeded"] : []),
    ...PERCENTILES.flatMap((of100) => {
      const [most, seen] = [maxMs[of100], percentile(sorted, of100)];
      if (most === undefined || seen <= most) return [];
      return [`${of100} of 100 answers must come within ${most} ms, got ${seen.toFixed(0)} ms`];
    }),
  ];
}
