import * as fs from "fs";
import {
  findDatabases,
  mainFileOf,
  marksDatabase,
  natureOf,
} from "../../../lib/mesos/workloads/volumes/uploads/databases";
import { parentOf } from "../../../lib/mesos/workloads/volumes/uploads/upload-format";
import { nameOf } from "../paths";
import type { AgentSite } from "./agent-sites";
import type { Site } from "./site";
import { closing, unless } from "./tree";

/** The endings of the logs in which SQLite and DuckDB keep changes that are committed, but not yet in the main file. */
const WRITE_AHEAD = ["-wal", ".wal"];

/** @throws Error if a file is a database whose newest changes are in another file */
export function requireWhole(site: Site, path: string): void {
  const { tree, shown } = site;
  if (tree.type(path) !== "file") return;
  const log = WRITE_AHEAD.map((end) => path + end).find(
    (one) => unless(["ENAMETOOLONG"], () => tree.stats(one))?.size,
  );
  if (log !== undefined)
    throw new Error(
      `${shown(path)} may lack its newest changes, which are in ${shown(log)}; copy their folder, or add --force`,
    );
}

/** @throws Error if a path marks a database, and its folder has one already. The marks of two may differ, as LevelDB numbers them. */
export function requireUnmixed({ tree, shown }: Site, path: string): void {
  if (marksDatabase(nameOf(path)) && tree.names(parentOf(path)).some(marksDatabase))
    throw new Error(
      `the copy would mix its database with the one in ${shown(parentOf(path))}; empty that folder first, or add --force`,
    );
}

/** Notices when a copy touches a database. */
export class DatabaseGuard {
  /** For each folder seen, the database in which it lies. */
  private readonly folders = new Map<string, string | undefined>();
  private readonly touched = new Set<string>();
  /** The journals of replaced files, and whether the copy replaces them too. */
  private readonly journals = new Map<string, boolean>();
  private isInUse: (path: string) => boolean;

  constructor(private readonly site: AgentSite) {
    this.isInUse = site.inUse();
  }

  /** The running database to which a path belongs. */
  public runningAt(path: string): string | undefined {
    const database = this.databaseOf(path);
    return database !== undefined && this.isInUse(database) ? database : undefined;
  }

  /** @throws Error if writing this path could damage a database */
  public allow(path: string): void {
    const [database, { tree }] = [this.databaseOf(path), this.site];
    if (database === undefined) return;
    this.touched.add(database);
    this.requireStopped(database);
    requireUnmixed(this.site, path);
    if (mainFileOf(path) === database) this.journals.set(path, true);
    for (const journal of path === database ? [...WRITE_AHEAD, "-journal"].map((end) => path + end) : [])
      if (!this.journals.has(journal) && tree.stats(journal)?.size) this.journals.set(journal, false);
  }

  /** @throws Error if a database has started meanwhile, or would apply its old journal to a new file */
  public confirm(): void {
    this.isInUse = this.site.inUse();
    for (const database of this.touched) this.requireStopped(database);
    for (const [journal, isReplaced] of this.journals)
      if (!isReplaced)
        throw new Error(
          `the old journal ${this.site.shown(journal)} could damage the new database; remove it first, or add --force`,
        );
  }

  private requireStopped(database: string): void {
    if (this.isInUse(database))
      throw new Error(
        `${this.site.shown(database)} is a database of a running task; stop its service first, copy to another folder such as /tmp, or add --force`,
      );
  }

  private databaseOf(path: string): string | undefined {
    return this.folderOf(parentOf(path)) ?? this.fileOf(mainFileOf(path) ?? path);
  }

  private folderOf(folder: string): string | undefined {
    if (!this.folders.has(folder)) {
      const outer = folder === "" ? undefined : this.folderOf(parentOf(folder));
      this.folders.set(
        folder,
        outer ?? (this.site.tree.names(folder).some(marksDatabase) ? folder : undefined),
      );
    }
    return this.folders.get(folder);
  }

  private fileOf(path: string): string | undefined {
    const [{ tree }, start] = [this.site, Buffer.alloc(16)];
    // Redis may not have written this file yet, and overwrites it when it stops.
    if (tree.type(path) !== "file")
      return nameOf(path) === "dump.rdb" && this.site.isKept(path) ? path : undefined;
    closing(tree.open(path), (file) => fs.readSync(file, start, 0, start.length, 0));
    return findDatabases(path, new Map([[path, natureOf(start)]]))(path);
  }
}
