/**
 * An exclusive lock between processes on this computer, which ends with its holder. It is a directory with one file, named after the
 * holder's process id. Two rules leave no race: a directory can be renamed only onto a missing or empty one, and to free the lock of a
 * process that has ended removes that process's file, which is never the file of a later holder.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { attempt, succeeds } from "../../lib/contracts/attempt";
import { isAlive } from "./is-alive";

const OWN = String(process.pid);

/** Takes a lock, unless a living process has it. That includes this one. */
export function tryLock(lock: string): boolean {
  for (const holder of holdersOf(lock)) {
    if (isAlive(Number(holder))) return false;
    unlock(lock, holder);
  }
  const draft = path.join(path.dirname(lock), `.${OWN}`);
  const isMine = succeeds(() => {
    fs.mkdirSync(draft);
    fs.writeFileSync(path.join(draft, OWN), "");
    fs.renameSync(draft, lock);
  });
  fs.rmSync(draft, { recursive: true, force: true });
  return isMine;
}

/** Does nothing if that process does not hold the lock. */
export function unlock(lock: string, holder = OWN): void {
  attempt(() => fs.unlinkSync(path.join(lock, holder)));
}

/** Whether another living process has a lock. */
export function isLockedByOther(lock: string): boolean {
  return holdersOf(lock).some((holder) => holder !== OWN && isAlive(Number(holder)));
}

function holdersOf(lock: string): string[] {
  return attempt(() => fs.readdirSync(lock)) ?? [];
}
