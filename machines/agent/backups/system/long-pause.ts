/** Keeps the further tries of a run from pausing a volume's tasks again, after a stream has paused them for long and then failed. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { type Job, RUN } from "./job";

/** The pause that counts as long, and the time for which it holds streams back, in minutes. */
const [LONG_MIN, REST_MIN] = [5, 30];

const fileOf = ({ name }: Job): string => `${RUN}/failed-stream-${name}`;

/** @param since when the stream began, in milliseconds since 1970 */
export function noteFailedStream(job: Job, since: number): void {
  if (Date.now() - since >= LONG_MIN * 60_000) writeFileSync(fileOf(job), `${Date.now()}`);
}

/** A deploy that changes the job may have removed the cause. */
export function forgetFailedStream(job: Job): void {
  if (existsSync(fileOf(job))) writeFileSync(fileOf(job), "0");
}

/** @throws Error with the fix, if the job must not stream yet */
export function refuseAnotherStream(job: Job): void {
  const failedAt = existsSync(fileOf(job)) ? Number(readFileSync(fileOf(job), "utf8")) : 0;
  if (Math.abs(Date.now() - failedAt) >= REST_MIN * 60_000) return;
  throw new Error(
    `the last try has paused the tasks for a long time and then failed, so the job does not stream again for ${REST_MIN} minutes; ` +
      "free up space for a copy on the agent, or raise 'timeLimitSec' if the try ran out of time",
  );
}
