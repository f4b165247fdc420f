import { readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { isStray } from "../contracts/stray-files";
import type { MachineFile } from "./cloud-config";
import { machineText } from "./machine-text";

/**
 * The files below a `rootfs/` directory, at their paths on the machine, sorted by path. Stray files are left out.
 *
 * Files in a directory `bin` are executable, all others are not. Their own modes are ignored, because they may get lost when
 * the package is distributed.
 */
export function rootfsFiles(directory: string): MachineFile[] {
  return paths(directory, "/")
    .sort()
    .map((path) => ({
      path,
      mode: posix.basename(posix.dirname(path)) === "bin" ? "0755" : "0644",
      content: machineText(join(directory, path)),
    }));
}

function paths(directory: string, prefix: string): string[] {
  return readdirSync(join(directory, prefix), { withFileTypes: true }).flatMap((entry) => {
    if (isStray(entry.name)) return [];
    const path = posix.join(prefix, entry.name);
    return entry.isDirectory() ? paths(directory, path) : [path];
  });
}
