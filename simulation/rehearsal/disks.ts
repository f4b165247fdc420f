import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { diskLink, type DiskStore } from "../aws/account/disks";
import type { NamespaceMode } from "../aws/account/namespace";
import { removeTree } from "../aws/account/remove-tree";
import type { Machine } from "./machine";

const PROGRAMS = path.join(__dirname, "stand-in/disk-programs.sh");
const NAMES = ["blkid", "blockdev", "dumpe2fs", "mkfs.ext4", "mount", "resize2fs"];

/** EBS disks and snapshots as folders, because a user namespace has no block devices. They have no limit of size. */
export class FolderDisks implements DiskStore {
  /** Folders of the disks that are attached, by id: they are among the devices of their machine. */
  private readonly attached = new Map<string, string>();

  /** @param directory folder for the others, which is emptied */
  constructor(
    private readonly directory: string,
    private readonly machine: (id: string) => Machine | undefined,
    private readonly mode: NamespaceMode,
  ) {
    this.clear();
  }

  public async create(id: string, sizeGiB: number, snapshotId?: string): Promise<void> {
    fs.mkdirSync(this.folder(id), { recursive: true });
    if (snapshotId !== undefined) await this.snapshot(snapshotId, id);
    await this.grow(id, sizeGiB);
  }

  public async grow(id: string, sizeGiB: number): Promise<void> {
    fs.writeFileSync(path.join(this.folder(id), "size"), `${sizeGiB * 2 ** 30}\n`);
  }

  public async snapshot(id: string, snapshotId: string): Promise<void> {
    const copy = ["cp", "--archive", `${this.folder(id)}/.`, this.folder(snapshotId)];
    await promisify(execFile)("env", [...this.mode.asRoot, ...copy]);
  }

  public async attach(id: string, instanceId: string): Promise<void> {
    const { root } = this.machine(instanceId) ?? {};
    if (root === undefined) throw new Error(`the rehearsal has no machine ${instanceId}`);
    for (const name of NAMES) fs.copyFileSync(PROGRAMS, path.join(root, "local/bin", name));
    const device = path.join(root, "dev/disk/by-id", diskLink(id));
    fs.mkdirSync(path.dirname(device), { recursive: true });
    fs.renameSync(this.folder(id), device);
    this.attached.set(id, device);
  }

  public async detach(id: string): Promise<void> {
    const device = this.attached.get(id);
    this.attached.delete(id);
    if (device !== undefined) fs.renameSync(device, this.folder(id));
  }

  public async remove(id: string): Promise<void> {
    removeTree(this.folder(id));
  }

  /** Deletes all that are not attached. */
  public clear(): void {
    removeTree(this.directory);
  }

  private folder(id: string): string {
    return this.attached.get(id) ?? path.join(this.directory, id);
  }
}
