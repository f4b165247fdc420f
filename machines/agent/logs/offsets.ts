import type { Disk } from "../../runtime/system/ports";
import type { Machine } from "../machine";

export interface OffsetsMachine extends Pick<Machine, "root" | "log"> {
  readonly disk: Pick<Disk, "read" | "write" | "rename" | "exists">;
}

/** How far each output was read, in bytes. Their file has a line `OFFSET PATH` for each, with the path below the top folder. */
export class Offsets {
  private readonly offsets = new Map<string, number>();
  private readonly file: string;
  private isSaved = true;
  private hasFailed = false;

  /** @param top the folder with all sandboxes */
  constructor(
    private readonly machine: OffsetsMachine,
    private readonly top: string,
  ) {
    this.file = `${machine.root}/var/lib/mesos/logs/read`;
    for (const [, offset, path] of (machine.disk.read(this.file) ?? "").matchAll(/^(\d+) (.+)$/gm))
      this.offsets.set(`${top}/${path}`, Number(offset));
  }

  public get(path: string): number {
    return this.offsets.get(path) ?? 0;
  }

  public set(path: string, offset: number): void {
    if (offset === this.get(path)) return;
    this.offsets.set(path, offset);
    this.isSaved = false;
  }

  /** Mesos removes old sandboxes. */
  public forgetRemoved(): void {
    for (const path of this.offsets.keys()) if (!this.machine.disk.exists(path)) this.offsets.delete(path);
  }

  /** It may run each second, so it does not flush. On a full disk the copying must go on, because that frees the disk. */
  public save(): void {
    if (this.isSaved) return;
    const lines = [...this.offsets].map(([path, offset]) => `${offset} ${path.slice(this.top.length + 1)}\n`);
    try {
      this.machine.disk.write(`${this.file}.new`, lines.join(""), 0o644);
      this.machine.disk.rename(`${this.file}.new`, this.file);
      this.isSaved = true;
    } catch (error) {
      if (!this.hasFailed) this.machine.log(`cannot save how far it has read: ${(error as Error).message}`);
    }
    this.hasFailed = !this.isSaved;
  }
}
