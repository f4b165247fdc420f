import type { Machine } from "../machine";
import type { Output, Sandboxes } from "../reports/ports";
import { Watches } from "./watches";

/** A sandbox is `AGENT/frameworks/FRAMEWORK/executors/TASK/runs/CONTAINER`. */
const SANDBOX_DEPTH = 7;

/** Mesos keeps the sandbox of each run for days, which takes 5 watches. Linux may allow only 8,192 for all programs of root. */
export const MOST_WATCHES = 2000;

/** Finds the outputs of tasks that may have changed. */
export class OutputFinder {
  /** The depth of each known folder below the top. */
  private readonly depths = new Map<string, number>();
  private readonly changed = new Set<string>();
  private readonly watches: Watches;

  /**
   * @param top the folder with all sandboxes
   * @param notify is called when `news` has something to look at
   */
  constructor(
    private readonly machine: Pick<Machine, "watch"> & { readonly sandboxes: Sandboxes },
    private readonly top: string,
    notify: () => void,
  ) {
    this.watches = new Watches(machine, (folder) => {
      this.changed.add(folder);
      notify();
    });
  }

  /** The paths of the outputs in folders that have changed since the last call. They may not exist. */
  public news(): string[] {
    const folders = [...this.changed];
    this.changed.clear();
    return folders.flatMap((folder) => this.look(folder));
  }

  /** Visits all outputs. The next `news` moves the watches to the folders of those that were written last. */
  public search(visit: (path: string, output: Output) => void): void {
    const times: { folder: string; time: number }[] = [];
    const timeOfOutput = (path: string): number[] => {
      const output = this.machine.sandboxes.output(path);
      if (output !== undefined) visit(path, output);
      return output === undefined ? [] : [output.changedAt];
    };
    const walk = (folder: string, depth: number): number => {
      // A folder without outputs is about to get them.
      const entry = { folder, time: Number.MAX_VALUE };
      times.push(entry);
      this.depths.set(folder, depth);
      const below =
        depth === SANDBOX_DEPTH
          ? outputsIn(folder).flatMap(timeOfOutput)
          : this.children(folder).map((child) => walk(child, depth + 1));
      if (below.length > 0) entry.time = below.reduce((a, b) => Math.max(a, b));
      return entry.time;
    };
    this.depths.clear();
    walk(this.top, 0);
    const latest = times.sort((a, b) => b.time - a.time).slice(0, MOST_WATCHES);
    this.watches.retainOnly(new Set(latest.map(({ folder }) => folder)));
    for (const { folder } of latest) if (!this.watches.has(folder)) this.changed.add(folder);
  }

  /** A folder is watched before it is read, so that no change falls between the two. */
  private look(folder: string, depth = this.depths.get(folder)): string[] {
    if (depth === undefined) return [];
    this.depths.set(folder, depth);
    this.watches.add(folder);
    if (depth === SANDBOX_DEPTH) return outputsIn(folder);
    const added = this.children(folder).filter((child) => !this.depths.has(child));
    return added.flatMap((child) => this.look(child, depth + 1));
  }

  private children(folder: string): string[] {
    return this.machine.sandboxes.folders(folder).map((name) => `${folder}/${name}`);
  }
}

const outputsIn = (sandbox: string): string[] => [`${sandbox}/stdout`, `${sandbox}/stderr`];
