import type { TableChange } from "../../runtime/feed/messages";
import { changedRows } from "../../runtime/feed/published-table";
import { Tables } from "../../runtime/feed/table";
import { parseJson } from "../../runtime/model/definition";
import type { Machine } from "../machine";

/** The tables that launchers have sent. */
export class Received {
  public tables = new Tables();
  public readonly hashes: Record<string, string> = {};
  /** Each table as a change in JSON, if they are kept. */
  private readonly texts = new Map<string, string>();

  /** @param file keeps them over a restart of this program, after which no launcher may answer */
  constructor(
    private readonly machine: Pick<Machine, "files">,
    private readonly file?: string,
  ) {
    this.take(parseJson<TableChange[]>(file && machine.files.read(file)) ?? []);
  }

  public take(changes: readonly TableChange[]): void {
    for (const change of changes) {
      const { name, hash } = change;
      const rows = changedRows(this.tables.get(name), change);
      this.tables = this.tables.with(name, rows);
      this.hashes[name] = hash;
      if (this.file !== undefined) this.texts.set(name, JSON.stringify({ name, hash, rows: [...rows] }));
    }
    if (changes.length > 0) this.save();
  }

  /** Takes tables from another source. The next launcher must send those again that this replaces. */
  public replace(current: Tables): void {
    const outdated = Object.keys(this.hashes).filter((name) => current.get(name) !== this.tables.get(name));
    for (const name of outdated) {
      this.hashes[name] = "";
      this.texts.delete(name);
    }
    this.tables = current;
    if (outdated.length > 0) this.save();
  }

  private save(): void {
    if (this.file === undefined) return;
    try {
      this.machine.files.write(this.file, `[${[...this.texts.values()].join()}]`);
    } catch {
      // The disk is full, and old tables are worse than none.
      this.machine.files.remove(this.file);
    }
  }
}
