import { setTimeout as sleep } from "node:timers/promises";
import { pauseAfter } from "../aws/account/eventually";

/** The shortest pause between two polls, each of which may start many processes. */
const LOOK_AGAIN_MS = 100;

let slowdown = 1;

/** Multiplies all time limits of this process from now on, for machines that are slower than the host. */
export function stretchTimeLimits(factor: number): void {
  slowdown = factor;
}

/** A time limit for the machines of the current lab, from one for machines as fast as the host. */
export function stretched(limit: number): number {
  return limit * slowdown;
}

/**
 * Calls `look` repeatedly until it no longer throws an error.
 *
 * @param what description of the awaited state, for the error
 * @returns the result of `look`
 * @throws Error with the last error of `look`, when the time is up
 */
export async function within<T>(seconds: number, what: string, look: () => Promise<T> | T): Promise<T> {
  const deadline = Date.now() + stretched(seconds) * 1000;
  for (;;) {
    const began = Date.now();
    try {
      return await look();
    } catch (error) {
      if (Date.now() >= deadline)
        throw new Error(`${what}: still failing after ${stretched(seconds)} s: ${(error as Error).message}`, {
          cause: error,
        });
    }
    await sleep(pauseAfter(Date.now() - began, stretched(LOOK_AGAIN_MS)));
  }
}
