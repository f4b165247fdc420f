import * as fs from "node:fs";
import * as path from "node:path";
import { identityOf } from "../aws/account/directory-lock";

/**
 * Creates a folder that only one run uses. It also cleans up after killed runs beside it, and leaves those alone that go on.
 *
 * @param parent folder with all runs, created if it is missing
 * @param sweep ends the processes of a killed run, and removes its folder
 */
export async function makeRunDirectory(
  parent: string,
  sweep: (directory: string) => Promise<void>,
): Promise<string> {
  fs.mkdirSync(parent, { recursive: true });
  const runs = fs.readdirSync(parent).filter((name) => name.startsWith("run-"));
  await Promise.all(runs.filter(isOver).map((name) => sweep(path.join(parent, name))));
  // the name contains the owner's process id, so the folder is never without an owner
  return fs.mkdtempSync(path.join(parent, `run-${identityOf(process.pid)?.replace(" ", "-")}-`));
}

function isOver(name: string): boolean {
  const [, pid, startTime] = name.split("-");
  return identityOf(Number(pid)) !== `${pid} ${startTime}`;
}
