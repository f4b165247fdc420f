import { type ChildProcess, execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { attempt } from "../../lib/contracts/attempt";
import { diskLink, type DiskStore } from "../aws/account/disks";
import { findProgram } from "../../client/terminal/find-program";
import type { LabNamespace } from "./lab-namespace";

const run = promisify(execFile);

/** A disk that a machine sees. */
interface Attachment {
  /** Path of its loop device on the host. */
  readonly device: string;
  /** Takes it from the machine. */
  readonly end: () => Promise<void>;
}

/** EBS disks and their snapshots as sparse files. A machine sees an attached one as a block device. */
export class LoopDisks implements DiskStore {
  private readonly attached = new Map<string, Attachment>();

  /** @param directory folder for the files */
  constructor(
    private readonly lab: LabNamespace,
    private readonly directory: string,
  ) {}

  public async create(id: string, sizeGiB: number, snapshotId?: string): Promise<void> {
    await fs.promises.mkdir(this.directory, { recursive: true, mode: 0o700 });
    if (snapshotId === undefined) await fs.promises.writeFile(this.fileOf(id), "");
    else await this.copy(snapshotId, id);
    await this.grow(id, sizeGiB);
  }

  public async grow(id: string, sizeGiB: number): Promise<void> {
    await fs.promises.truncate(this.fileOf(id), sizeGiB * 2 ** 30);
    const device = this.attached.get(id)?.device;
    if (device !== undefined) await run(findProgram("losetup"), ["--set-capacity", device]);
  }

  /** @throws Error when a machine writes to the disk meanwhile: unlike a snapshot of AWS, the copy would not be of one moment */
  public async snapshot(id: string, snapshotId: string): Promise<void> {
    const written = () => fs.statSync(this.fileOf(id)).mtimeMs;
    const before = written();
    await this.copy(id, snapshotId);
    if (written() === before) return;
    await this.remove(snapshotId);
    throw new Error(`lab: disk ${id} must be unmounted or frozen for a snapshot, got writes to it`);
  }

  /** @throws Error when this host has no loop devices, or another machine still has the disk mounted */
  public async attach(id: string, instanceId: string): Promise<void> {
    const argv = ["bash", path.join(__dirname, "attach-disk.sh"), this.fileOf(id), instanceId, diskLink(id)];
    const holder = this.lab.start(argv, { stdio: "pipe" });
    const ended = new Promise<void>((resolve) => holder.once("close", () => resolve()));
    const end = () => {
      holder.stdin?.destroy();
      return ended;
    };
    this.attached.set(id, { device: await deviceOf(holder, id), end });
  }

  public async detach(id: string): Promise<void> {
    const attachment = this.attached.get(id);
    this.attached.delete(id);
    await attachment?.end();
  }

  public async remove(id: string): Promise<void> {
    await fs.promises.rm(this.fileOf(id), { force: true });
  }

  private async copy(from: string, to: string): Promise<void> {
    await run("cp", ["--sparse=always", this.fileOf(from), this.fileOf(to)]);
  }

  private fileOf(id: string): string {
    return path.join(this.directory, id);
  }
}

/** Loop devices of this host whose files are, or were, in a folder. */
export function loopDevicesIn(directory: string): string[] {
  return fs.readdirSync("/sys/block").filter((name) => backingFile(name).includes(`${directory}/`));
}

function backingFile(device: string): string {
  // The file is missing if the device is free, or no loop device.
  return attempt(() => fs.readFileSync(`/sys/block/${device}/loop/backing_file`, "utf8")) ?? "";
}

/** Waits for the line that `attach-disk.sh` prints once the machine sees the disk. */
function deviceOf(holder: ChildProcess, id: string): Promise<string> {
  let errors = "";
  holder.stderr?.on("data", (chunk: Buffer) => (errors += chunk.toString()));
  return new Promise((resolve, reject) => {
    holder.stdout?.once("data", (chunk: Buffer) => resolve(chunk.toString().trim()));
    holder.once("close", () =>
      reject(new Error(`lab: disk ${id} must be attached, got ${JSON.stringify(errors.trim())}`)),
    );
  });
}
