/**
 * cdktf takes an interrupted destroy for a finished one, and goes on with the next stack. It would destroy a cluster before its
 * services, although the user has asked it to stop. So each destroy has a record in its stack's folder until it has finished.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { isAlive } from "../system/is-alive";

/** Holds the process id of cdktf and, unless it was interrupted, that of the wrapper. `bin/safe-terraform` creates it. */
const RECORD = ".unfinished-destroy";

/** cdktf goes on at once, so a record that is older than this is of another process with the same id. In milliseconds. */
const VALID_MS = 30_000;

/** Keeps the record of a destroy up to date. Returns the function to call when Terraform has ended. */
export function recordDestroy(folder: string, cdktf: number, signal: AbortSignal): () => void {
  const file = path.join(folder, RECORD);
  signal.addEventListener("abort", () => fs.writeFileSync(file, String(cdktf)));
  return () => {
    if (!signal.aborted) fs.rmSync(file, { force: true });
  };
}

/** Name of a stack beside this one whose destroy, by this process of cdktf, was interrupted. */
export function interruptedDestroy(folder: string, cdktf: number): string | undefined {
  const stacks = path.dirname(folder);
  return fs.readdirSync(stacks).find((name) => {
    const file = path.join(stacks, name, RECORD);
    try {
      const [parent, wrapper = 0] = fs.readFileSync(file, "utf8").split(" ").map(Number);
      const isStopped = parent === cdktf && !isAlive(wrapper);
      // asked last: a wrapper that has just finished has removed its record
      return isStopped && Date.now() - fs.statSync(file).mtimeMs < VALID_MS;
    } catch {
      return false;
    }
  });
}
