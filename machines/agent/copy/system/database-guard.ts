import * as fs from "node:fs";
import { findDatabases, mainFileOf, marksDatabase, natureOf } from "../../../../lib/contracts/databases";
import { parentOf } from "../../../../lib/contracts/upload-format";
import { closing } from "../../../runtime/system/descriptors";
import { lastComponent } from "../paths";
import type { AgentSite } from "./agent-sites";
import { MixGuard } from "./database-parts";

/** Notices when a copy touches a database. */
export class DatabaseGuard {
  /** For each folder seen, the database in which it lies. */
  private readonly folders = new Map<string, string | undefined>();
  private readonly touched = new Set<string>();
  private readonly mixes: MixGuard;
  private isInUse: (path: string) => boolean;

  constructor(private readonly site: AgentSite) {
    this.mixes = new MixGuard(site);
    this.isInUse = site.inUse();
  }

  /** The running database to which a path belongs. */
  public runningAt(path: string): string | undefined {
    const database = this.databaseOf(path);
    return database !== undefined && this.isInUse(database) ? database : undefined;
  }

  /** @throws Error if writing this path could damage a database */
  public allow(path: string): void {
    const database = this.databaseOf(path);
    if (database === undefined) return;
    this.touched.add(database);
    this.requireStopped(database);
    this.mixes.allow(path);
  }

  /** @throws Error if a database has started meanwhile, or would apply its old journal to a new file */
  public confirm(): void {
    this.isInUse = this.site.inUse();
    for (const database of this.touched) this.requireStopped(database);
    this.mixes.confirm();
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
      return lastComponent(path) === "dump.rdb" && this.site.isPersistent(path) ? path : undefined;
    closing(tree.open(path), (file) => fs.readSync(file, start, 0, start.length, 0));
    return findDatabases(path, new Map([[path, natureOf(start)]]))(path);
  }
}
