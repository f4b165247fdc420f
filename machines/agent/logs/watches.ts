import type { Machine } from "../machine";

/** Watches that end at the first change of their folder. A task may write thousands of times a second, and each would wake this process. */
export class Watches {
  private readonly ends = new Map<string, () => void>();

  constructor(
    private readonly machine: Pick<Machine, "watch">,
    private readonly changed: (folder: string) => void,
  ) {}

  public has(folder: string): boolean {
    return this.ends.has(folder);
  }

  /** If the folder is missing, or Linux has no watch left, it counts as changed at once. So the caller polls it. */
  public add(folder: string): void {
    if (this.has(folder)) return;
    const fire = (): void => {
      this.remove(folder);
      this.changed(folder);
    };
    try {
      this.ends.set(folder, this.machine.watch(folder, fire));
    } catch {
      fire();
    }
  }

  public retainOnly(folders: ReadonlySet<string>): void {
    for (const folder of this.ends.keys()) if (!folders.has(folder)) this.remove(folder);
  }

  private remove(folder: string): void {
    this.ends.get(folder)?.();
    this.ends.delete(folder);
  }
}
