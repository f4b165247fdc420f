import { dirname } from "node:path";
import type { Disk } from "../../../machines/runtime/system/ports";
import { MemoryFiles } from "./memory-files";

/** The content of a path before a change: a text, a folder or nothing. */
type Entry = string | typeof FOLDER | undefined;
const FOLDER = Symbol("folder");

/**
 * A file system that promises no more than POSIX does. At a loss of power, it may undo each change of a name unless its folder was
 * flushed, and cut each file short unless that was flushed.
 */
export class VolatileDisk extends MemoryFiles implements Disk {
  private readonly oldEntries = new Map<string, Entry>();
  /** Of the files that were not flushed, how many characters are safe. */
  private readonly safeLengths = new Map<string, number>();

  /** Files that a test puts here survive a loss of power. */
  public override put(path: string, text: string): void {
    super.put(path, text);
    this.safeLengths.delete(path);
    for (let one = path; one !== "/"; one = dirname(one)) this.oldEntries.delete(one);
  }

  public override write(path: string, text: string | Buffer, mode?: number): void {
    if (!this.exists(path)) this.noteEntry(path);
    super.write(path, text, mode);
    this.safeLengths.set(path, 0);
  }

  public override append(path: string, text: string): void {
    const safe = this.safeLengths.get(path) ?? this.read(path)?.length ?? 0;
    super.append(path, text);
    this.safeLengths.set(path, safe);
  }

  public override makeFolder(path: string, mode: number): void {
    if (!this.exists(path)) this.noteEntry(path);
    super.makeFolder(path, mode);
  }

  public override remove(path: string): void {
    if (this.exists(path)) this.noteEntry(path);
    super.remove(path);
    this.safeLengths.delete(path);
  }

  public rename(from: string, to: string): void {
    const safe = this.safeLengths.get(from);
    this.noteEntry(to);
    super.write(to, this.read(from) ?? "", this.modes.get(from));
    this.remove(from);
    if (safe === undefined) this.safeLengths.delete(to);
    else this.safeLengths.set(to, safe);
  }

  public sync(path: string): void {
    this.safeLengths.delete(path);
    for (const changed of this.oldEntries.keys())
      if (dirname(changed) === path) this.oldEntries.delete(changed);
  }

  /** @param chance returns a number from 0 to 1 for each decision: the lower, the more is lost */
  public losePower(chance: () => number): void {
    for (const [path, safe] of this.safeLengths) {
      const text = this.read(path) ?? "";
      this.texts.set(path, text.slice(0, Math.max(safe, Math.floor(text.length * (3 * chance() - 1)))));
    }
    // Folders before what is in them.
    for (const [path, old] of [...this.oldEntries].sort(([a], [b]) => a.length - b.length)) {
      if (chance() >= 0.5 || !this.exists(dirname(path))) continue;
      if (old === FOLDER) super.makeFolder(path, 0o700);
      else if (old === undefined) super.remove(path);
      else this.texts.set(path, old);
    }
    super.remove("/run");
    this.oldEntries.clear();
    this.safeLengths.clear();
  }

  private noteEntry(path: string): void {
    if (path.startsWith("/run") || this.oldEntries.has(path)) return;
    this.oldEntries.set(path, this.read(path) ?? (this.exists(path) ? FOLDER : undefined));
  }
}
