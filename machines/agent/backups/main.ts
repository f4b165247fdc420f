/**
 * The bundle of scheduled backups begins here. The script `back-up-volume` starts it, in one of two ways:
 *
 * - `FOLDER RESOURCE JOB KEEP DELAY` makes a backup, as a task without an image.
 * - `check` reads the definition of a job, and tries its repository. It exits with 3 if another try would fail too.
 */
import { readFileSync } from "node:fs";
import { BackupRun } from "./system/backup-run";
import { check } from "./system/check";
import { jobOf } from "./system/job";
import { Lasting } from "./system/restic";

/** @returns the exit code */
async function backUp(args: readonly string[]): Promise<number> {
  const job = jobOf(args);
  const run = new BackupRun(job);
  const terminated = new Promise<number>((done) => process.on("SIGTERM", () => done(143)));
  const ended = run.run().then(
    () => 0,
    ({ message }: Error) => {
      console.error(`backing up ${job.volume}: ${message}`);
      return 1;
    },
  );
  const code = await Promise.race([ended, terminated]);
  if (code !== 0) await run.abort();
  return code;
}

const args = process.argv.slice(2);
(args.join() === "check" ? check(readFileSync(0, "utf8")).then(() => 0) : backUp(args)).then(
  (code) => process.exit(code),
  (error: Error) => {
    console.error(error.message);
    process.exit(error instanceof Lasting ? 3 : 1);
  },
);
