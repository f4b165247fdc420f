import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { attempt } from "../../../lib/contracts/attempt";
import { closing } from "../../runtime/system/descriptors";
import type { Sandboxes } from "../reports/ports";

const { O_RDONLY, O_RDWR, O_NOFOLLOW, O_NONBLOCK } = fs.constants;

/** The unit of `st_blocks`. */
const BLOCK_BYTES = 512;

/** Mesos and the tasks may remove or replace a file at any time, and that must not stop the logs of others. */
function withRegularFile<T>(path: string, access: number, action: (descriptor: number) => T): T | undefined {
  const use = (descriptor: number) => (fs.fstatSync(descriptor).isFile() ? action(descriptor) : undefined);
  return attempt(() => closing(fs.openSync(path, access | O_NOFOLLOW | O_NONBLOCK), use));
}

export const nodeSandboxes: Sandboxes = {
  folders(path) {
    const entries = attempt(() => fs.readdirSync(path, { withFileTypes: true })) ?? [];
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  },
  output(path) {
    const found = attempt(() => fs.lstatSync(path));
    if (!found?.isFile()) return undefined;
    return { size: found.size, diskBytes: found.blocks * BLOCK_BYTES, changedAt: found.mtimeMs / 1000 };
  },
  read: (path, from, length) =>
    withRegularFile(path, O_RDONLY, (descriptor) => {
      const bytes = Buffer.allocUnsafe(length);
      return bytes.subarray(0, fs.readSync(descriptor, bytes, 0, length, from));
    }),
  // Node lacks this system call. `fallocate` gets the open file, because the path may be a link by now.
  free(path, length) {
    const args = ["--punch-hole", "--offset", "0", "--length", String(length), "/proc/self/fd/3"];
    withRegularFile(path, O_RDWR, (descriptor) =>
      spawnSync("fallocate", args, { stdio: ["ignore", "ignore", "inherit", descriptor] }),
    );
  },
};
