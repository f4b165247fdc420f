import type { Listed } from "../part";
import type { JobStack } from "./job-stack";

/** Something that happens to jobs of its own. */
export interface JobEvent extends Listed {
  /** Whether it is played only if `--only` names it. */
  readonly onRequest?: true;
  /** Returns what it has measured, for its title. */
  readonly play: (stack: JobStack) => Promise<string> | Promise<void>;
}

/** @throws Error unless a number of seconds is in a range */
export function expectSeconds(what: string, seconds: number, least: number, most: number): string {
  if (seconds >= least && seconds <= most) return `${seconds.toFixed(0)} s`;
  throw new Error(`${what} must be ${least} to ${most} s, got ${seconds.toFixed(1)}`);
}
