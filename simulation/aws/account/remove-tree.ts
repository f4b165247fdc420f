import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { modesFor } from "./namespace";

/**
 * Removes a folder of a machine with all that is in it, whoever owns that.
 *
 * @throws Error of the file system, when that is not possible
 */
export function removeTree(folder: string): void {
  try {
    fs.rmSync(folder, { recursive: true, force: true });
  } catch (error) {
    const removes = (asRoot: readonly string[]) =>
      spawnSync("env", [...asRoot, "rm", "-rf", "--", folder]).status === 0;
    if (!modesFor(process.getuid?.()).some(({ asRoot }) => removes(asRoot))) throw error;
  }
}
