import * as fs from "node:fs";
import * as path from "node:path";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { statFields } from "./process-family";

/** Purpose of a locked folder. */
export type DirectoryUse = "lab" | "rehearsal";

/**
 * Locks a folder for this process until the process ends. Creates the folder if it is missing.
 *
 * @throws Error when another running process has locked it
 */
export function lockDirectory(directory: string, use: DirectoryUse): void {
  fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
  const file = lockFile(directory, use);
  const holder = textOrEmpty(file);
  const pid = Number(holder.split(" ")[0]);
  if (holder !== "" && pid !== process.pid && holder === identityOf(pid)) {
    throw new Error(
      `${use}: folder ${JSON.stringify(directory)} is used by process ${pid}; end that ${use} or give this one another folder`,
    );
  }
  fs.writeFileSync(file, identityOf(process.pid) ?? "");
}

/** Unlocks the folder. */
export function unlockDirectory(directory: string, use: DirectoryUse): void {
  fs.rmSync(lockFile(directory, use), { force: true });
}

function lockFile(directory: string, use: DirectoryUse): string {
  return path.join(directory, `${use}.pid`);
}

/** Process id and start time, because ids are reused. Undefined when there is no such process. */
export function identityOf(pid: number): string | undefined {
  const startTime = statFields(pid)[19];
  return startTime && `${pid} ${startTime}`;
}
