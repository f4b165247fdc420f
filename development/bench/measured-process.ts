import type { SpawnOptions } from "node:child_process";
import { readFileSync } from "node:fs";
import { processUsage } from "../../simulation/aws/account/process-usage";

/** A measured process has a session of its own, like a service of a real machine. */
export const AS_SERVICE: SpawnOptions = { detached: true, stdio: ["ignore", "ignore", "inherit"] };

interface Process {
  readonly pid?: number;
}

/** Linux counts processor time in hundredths of a second, on every architecture that Mesos has. */
const TICKS_PER_SEC = 100;

/** The seconds of processor time that a process and its ended children have used. */
export function processorSec({ pid }: Process): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SEC;
}

/** The same with all its descendants that still run. */
export function familySec(pid: number): number {
  const { cpus_user_time_secs: user = 0, cpus_system_time_secs: system = 0 } = processUsage(pid);
  return user + system;
}

/** The share of one processor that each group of processes uses while something happens. */
export async function sharesOf(
  groups: readonly (readonly Process[])[],
  during: () => Promise<unknown>,
): Promise<number[]> {
  const used = () => groups.map((group) => group.reduce((sum, one) => sum + processorSec(one), 0));
  const [before, begin] = [used(), performance.now()];
  await during();
  const seconds = (performance.now() - begin) / 1000;
  return used().map((after, index) => (after - (before[index] ?? 0)) / seconds);
}

/** @param kind a line of `smaps_rollup`, such as `Rss` */
export function memoryKiB({ pid }: Process, kind: string): number {
  return Number(
    new RegExp(`^${kind}: +(\\d+)`, "m").exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1],
  );
}
