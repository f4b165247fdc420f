import { succeeds } from "../../lib/contracts/attempt";

/** Whether this user has a process with that id. */
export function isAlive(pid: number): boolean {
  return pid > 0 && succeeds(() => process.kill(pid, 0));
}
