import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { attempt, succeeds } from "../../lib/contracts/attempt";

/** Whether this user has a process with that id. */
export function isAlive(pid: number): boolean {
  return pid > 0 && succeeds(() => process.kill(pid, 0));
}

/**
 * When a process has started; undefined if it has ended.
 *
 * @see https://man7.org/linux/man-pages/man5/proc_pid_stat.5.html
 */
export function startOf(pid: number): string | undefined {
  if (process.platform !== "linux") {
    const env = { PATH: process.env.PATH, TZ: "UTC" };
    return (
      spawnSync("ps", ["-o", "lstart=", "-p", String(pid)], { env, encoding: "utf8" }).stdout || undefined
    );
  }
  const stat = attempt(() => fs.readFileSync(`/proc/${pid}/stat`, "utf8")) ?? "";
  const [state, ...fields] = stat.replace(/^.*\) /s, "").split(" ");
  return state === "Z" ? undefined : fields[18];
}
