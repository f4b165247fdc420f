import { COMMAND } from "../../client/terminal/print";
import { plural } from "../../lib/contracts/plural";

/** Whether the shop passed, and the reason if that differs from Locust's own result. */
export interface LocustResult {
  /** 0 if the shop passed, 1 if not. */
  readonly code: 0 | 1;
  readonly reason?: string;
}

/**
 * A line of Locust's error report: number of failures, request and exception.
 *
 * @see https://github.com/locustio/locust/blob/v0.7.5/locust/stats.py
 */
const ERROR_LINE = /^ (\d+) +([A-Z]+ \/\S*): (.*)$/gm;

/** A line of its statistics about orders: how many succeeded, and how many failed. It repeats them every two seconds. */
const ORDERS_LINE = /^ POST \/orders +(\d+) +\d+\(/gm;

/** The answer of `orders` when `payment` declines, and also to an order without an address or a card. */
const DECLINED = /^POST \/orders: .*\b406 Client Error\b/;

/** A Python traceback; its last line has the exception's class and message. */
const EXCEPTION = /^Traceback .*\n(?:\s.*\n)*(\S.*)$/gm;

/**
 * Checks a run of the load test of Sock Shop's authors, which is wrong about the shop in two cases. It buys any socks, also
 * those whose price `payment` declines: as long as other orders succeed, the shop passes. And its customers stop without a failed
 * request if the catalogue is empty.
 *
 * @param code Locust's exit code: 1 if a request failed
 * @param output everything it printed
 */
export function locustResult(code: 0 | 1, output: string): LocustResult {
  const exceptions = [...output.matchAll(EXCEPTION)];
  const last = exceptions.at(-1)?.[1];
  if (last !== undefined)
    return {
      code: 1,
      reason: `${plural(exceptions.length, "visit")} ended early, the last with ${JSON.stringify(last)}; see '${COMMAND} health'`,
    };
  const errors = [...output.matchAll(ERROR_LINE)].map(([, count, request, error]) => ({
    count: Number(count),
    isDeclined: DECLINED.test(`${request}: ${error}`),
  }));
  if (code === 0 || errors.length === 0 || errors.some(({ isDeclined }) => !isDeclined)) return { code };
  const declined = errors.reduce((sum, { count }) => sum + count, 0);
  const placed = Number([...output.matchAll(ORDERS_LINE)].at(-1)?.[1] ?? 0);
  if (placed === 0) {
    return {
      code: 1,
      reason:
        `no order succeeded: the shop answered 406 to all ${declined}, as it does above $100, but also without an ` +
        `address or a card; see '${COMMAND} logs orders', or make more requests`,
    };
  }
  return {
    code: 0,
    reason: `passed: only orders above $100 failed (${declined}), which the shop declines; this test buys any socks`,
  };
}
