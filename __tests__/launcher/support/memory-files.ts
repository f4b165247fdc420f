import { dirname } from "node:path";
import type { Clock, Files } from "../../../machines/runtime/system/ports";

/** Files in memory. As on a disk, a file needs its folder. */
export class MemoryFiles implements Files {
  public readonly texts = new Map<string, string>();
  public readonly modes = new Map<string, number>();
  public readonly locked = new Set<string>();
  private readonly folders = new Set<string>(["/"]);

  constructor(private readonly clock: Clock) {}

  /** Writes a file, and creates its folder. */
  public put(path: string, text: string): void {
    this.makeFolder(dirname(path), 0o755);
    this.write(path, text);
  }

  public read(path: string): string | undefined {
    return this.texts.get(path);
  }

  public write(path: string, text: string | Buffer, mode = 0o600): void {
    this.requireFolder(path);
    this.texts.set(path, typeof text === "string" ? text : text.toString("latin1"));
    this.modes.set(path, mode);
  }

  public append(path: string, text: string): void {
    this.write(path, (this.read(path) ?? "") + text, this.modes.get(path));
  }

  public exists(path: string): boolean {
    return this.texts.has(path) || this.folders.has(path);
  }

  public list(folder: string): string[] {
    const prefix = `${folder}/`;
    const below = [...this.texts.keys(), ...this.folders].filter((path) => path.startsWith(prefix));
    return below
      .map((path) => path.slice(prefix.length))
      .filter((name) => !name.includes("/"))
      .sort();
  }

  public makeFolder(path: string, mode: number): void {
    if (this.folders.has(path)) return;
    this.makeFolder(dirname(path), mode);
    this.folders.add(path);
    this.modes.set(path, mode);
  }

  public remove(path: string): void {
    if (this.folders.delete(path)) for (const name of this.list(path)) this.remove(`${path}/${name}`);
    this.texts.delete(path);
    this.modes.delete(path);
  }

  public async lock(path: string, waitSec: number): Promise<Disposable | undefined> {
    this.requireFolder(path);
    const deadline = this.clock.elapsed() + waitSec;
    while (this.locked.has(path)) {
      if (this.clock.elapsed() >= deadline) return undefined;
      await this.clock.sleep(0.1);
    }
    this.locked.add(path);
    const lock = new DisposableStack();
    lock.defer(() => this.locked.delete(path));
    return lock;
  }

  private requireFolder(path: string): void {
    if (!this.folders.has(dirname(path)))
      throw new Error(`ENOENT: no such file or directory, open '${path}'`);
  }
}
