import { spawn } from "node:child_process";
import * as fs from "node:fs";
import { ifPresent } from "../../../lib/contracts/existence";
import { ifReachable, unless } from "../model/errors";
import { closing } from "./descriptors";
import type { Disk } from "./ports";

/** Like `existsSync`, but a failure of the disk or the machine throws. */
export function isReachable(path: string): boolean {
  return ifReachable(() => fs.statSync(path, { throwIfNoEntry: false })) !== undefined;
}

export const nodeDisk: Disk = {
  read: (path) => ifPresent(() => fs.readFileSync(path, "utf8")),
  write(path, text, mode = 0o600) {
    fs.writeFileSync(path, text, { mode });
    fs.chmodSync(path, mode);
  },
  rename: (from, to) => fs.renameSync(from, to),
  // Some file systems cannot flush a folder.
  sync: (path) => closing(fs.openSync(path, "r"), (file) => unless(["EINVAL"], () => fs.fsyncSync(file))),
  append: (path, text) => fs.appendFileSync(path, text, { mode: 0o600 }),
  exists: isReachable,
  list: (folder) => ifPresent(() => fs.readdirSync(folder).sort()) ?? [],
  makeFolder: (path, mode) => void fs.mkdirSync(path, { recursive: true, mode }),
  remove: (path) => fs.rmSync(path, { recursive: true, force: true }),
  // Node cannot lock a file. The lock belongs to the open file, which this process shares with `flock` and keeps after that has ended.
  lock(path, waitSec) {
    const lock = new DisposableStack();
    // This sets the time of the file, by which the masters postpone night reboots after a change.
    const descriptor = lock.adopt(fs.openSync(path, "w", 0o600), fs.closeSync);
    const wait = waitSec === 0 ? ["--nonblock"] : ["--wait", String(waitSec)];
    return new Promise((done, fail) => {
      spawn("flock", [...wait, "3"], { stdio: ["ignore", "ignore", "inherit", descriptor] })
        .on("error", fail)
        .on("close", (code) => {
          if (code !== 0) lock.dispose();
          done(code === 0 ? lock : undefined);
        });
    });
  },
};
