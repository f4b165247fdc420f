import * as fs from "node:fs";
import * as path from "node:path";
import { endProcessesOf } from "../aws/account/stale-processes";
import { withMemoryGroup, removeGroups } from "./control-groups";
import { groupOf } from "./control-group-name";

/** Folder of the machines' disks in a lab's folder. */
export const MACHINES = "machines";
/** Folder of the EBS disks and snapshots in a lab's folder. */
export const DISKS = "disks";
/** Folder of the name server's files in a lab's folder. */
export const NAMES = "names";

/** Removes the files and control groups of a lab that has ended. */
export async function sweepLab(directory: string): Promise<void> {
  await Promise.all(withMemoryGroup(groupOf(directory)).map(removeGroups));
  for (const entry of [MACHINES, DISKS, NAMES])
    fs.rmSync(path.join(directory, entry), { recursive: true, force: true });
}

/**
 * Ends the processes of a killed lab, and removes its files and control groups.
 *
 * @throws Error when a process does not end
 */
export async function sweepKilledLab(directory: string): Promise<void> {
  await endProcessesOf(directory);
  await sweepLab(directory);
  fs.rmSync(directory, { recursive: true, force: true });
}
