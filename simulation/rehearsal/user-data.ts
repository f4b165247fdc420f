import * as fs from "node:fs";
import * as path from "node:path";
import type { UserDataFile } from "../../client/stacks/user-data";
import { hostPath } from "./machine-path";

/** Writes files to a machine as cloud-init would. */
export function writeUserDataFiles(root: string, files: readonly UserDataFile[]): void {
  for (const { path: inside, permissions, content } of files) {
    const file = hostPath(root, inside);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, content);
    fs.chmodSync(file, parseInt(permissions, 8));
  }
}
