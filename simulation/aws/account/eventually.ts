import { setTimeout as sleep } from "node:timers/promises";

const POLL_MS = 10;

/** Share of the time in which a condition is checked. The rest is for what it waits for, on the same processors. */
const CHECKING = 0.2;

/** The longest pause: a check may itself wait for half a minute, and use no processor meanwhile. */
const MOST_MS = 5000;

/** The pause after a check that took so long: both in milliseconds. */
export function pauseAfter(tookMs: number, leastMs: number): number {
  return Math.min(MOST_MS, Math.max(leastMs, tookMs * (1 / CHECKING - 1)));
}

/**
 * Waits until a condition holds.
 *
 * @param timeoutMs how long, in milliseconds
 * @returns whether it held in time
 */
export async function eventually(condition: () => boolean, timeoutMs: number): Promise<boolean> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const began = Date.now();
    if (condition()) return true;
    if (Date.now() >= deadline) return false;
    await sleep(pauseAfter(Date.now() - began, POLL_MS));
  }
}
