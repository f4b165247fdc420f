import * as path from "node:path";
import { removeTree } from "../aws/account/remove-tree";
import { endProcessesOf } from "../aws/account/stale-processes";
import { makeRunDirectory } from "../project/run-directory";
import { requireProject } from "../project/staged-project";
import { sweepMachines } from "./machine";

/**
 * Creates a folder for one rehearsal in a project's `.rehearsal`, and cleans up after killed ones there.
 *
 * @param source the project's folder
 * @throws Error when it is not a project, without creating anything there
 */
export async function makeRehearsalDirectory(source: string): Promise<string> {
  requireProject(source);
  return makeRunDirectory(path.join(source, ".rehearsal"), sweepRehearsal);
}

/**
 * Ends the remaining processes of a rehearsal and removes its folder.
 *
 * @throws Error when a process does not end
 */
async function sweepRehearsal(directory: string): Promise<void> {
  await sweepMachines(directory);
  await endProcessesOf(directory);
  removeTree(directory);
}
