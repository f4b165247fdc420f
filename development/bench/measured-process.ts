import type { SpawnOptions } from "node:child_process";
import { readFileSync } from "node:fs";

/** A measured process has a session of its own, like a service of a real machine. */
export const AS_SERVICE: SpawnOptions = { detached: true, stdio: ["ignore", "ignore", "inherit"] };

/** Linux counts processor time in hundredths of a second, on every architecture that Mesos has. */
const TICKS_PER_SEC = 100;

/** The seconds of processor time that a process and its ended children have used. */
export function processorSec({ pid }: { readonly pid?: number }): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SEC;
}
