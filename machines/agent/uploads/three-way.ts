/** Decides what an upload changes, from the files of this computer, the record of earlier uploads, and the files on the agent. */
import { createHash } from "node:crypto";
import { extname } from "node:path";
import { mainFileOf, marksDatabase } from "../../../lib/contracts/databases";
import {
  type Content,
  EMPTY_FILE,
  liesIn,
  lineage,
  parentOf,
  sizeOf,
  type UploadEntry,
  type UploadManifest,
} from "../../../lib/contracts/upload-format";

/** The files in the volume. */
export interface Remote {
  /** Undefined if the path is missing, or lies behind a link. An executable file is a `file` too. */
  look(path: string): Content | undefined;
  /** Empty unless the path is a folder. */
  names(path: string): readonly string[];
}

/** The entries as they were uploaded, by their paths. A database has a single one, with the content `database:HASH`. */
export type Uploaded = ReadonlyMap<string, UploadEntry>;

/** The side of the computer that deploys. */
export interface Local extends Pick<
  UploadManifest,
  "root" | "entries" | "leftOut" | "withdrawn" | "mounted" | "isWritable"
> {
  /** Its `origin`. Without one, it may remove the files of any computer. */
  readonly computer?: string;
  /** Paths in which it wins conflicts. */
  readonly overwrite?: readonly string[];
}

/** A change of one path. It is carried out only while the path still has the content `from`. */
export interface PathEdit {
  readonly path: string;
  readonly from?: Content;
  /** Undefined for a removal. */
  readonly to?: UploadEntry;
  /** Set if it removes a file with secrets. Nobody else has the content of one that a task has `changed`. */
  readonly withdraws?: "copy" | "changed";
}

/** Why a change of this computer is not carried out. `report.ts` has a sentence for each. */
export type Reason =
  | "changed"
  | "created"
  | "deleted"
  | "removed"
  | "adopted"
  | "no-folder"
  | "missing"
  | "database"
  | "related";

/** The result of the comparison. */
export interface Merge {
  /** In the order in which they must be carried out. */
  readonly edits: readonly PathEdit[];
  readonly conflicts: ReadonlyMap<string, Reason>;
  /** The record after these edits. */
  readonly record: Uploaded;
}

/** A content without its mode. Many images change modes and owners at each start, which is no reason for a conflict. */
export function plain(content: Content | undefined): Content | undefined {
  return content?.replace(/^program:/, "file:");
}

/** Compares the three sides. It reads only those files on the agent that have changed on this computer. */
export function merge(local: Local, uploaded: Uploaded, remote: Remote): Merge {
  const first = new Comparison(local, uploaded, remote, new Set()).run();
  // Both sides have changed a binary file of an unknown type. It may be a database, so the files like it stay as well.
  const suspect = first.opaqueConflicts().map(parentOf);
  return suspect.length === 0 ? first : new Comparison(local, uploaded, remote, new Set(suspect)).run();
}

class Comparison implements Merge {
  public readonly edits: PathEdit[] = [];
  public readonly conflicts = new Map<string, Reason>();
  public readonly record: Map<string, UploadEntry>;
  private readonly entries: Uploaded;
  private readonly leftOut: ReadonlySet<string>;
  /** The contents that the edits so far give. */
  private readonly planned = new Map<string, Content | undefined>();
  /** The entries of each database of this computer. */
  private readonly databases = new Map<string, UploadEntry[]>();
  /** The databases on the agent, by the folder in which they were recognized. */
  private readonly live = new Map<string, ReadonlySet<string>>();
  private readonly foreign = new Map<string, ReadonlySet<string>>();

  /** @param suspect folders in which opaque files stay as they are */
  constructor(
    private readonly local: Local,
    private readonly uploaded: Uploaded,
    private readonly remote: Remote,
    private readonly suspect: ReadonlySet<string>,
  ) {
    this.leftOut = new Set(local.leftOut);
    this.entries = new Map(
      local.entries.filter(({ path }) => this.isOwn(path)).map((one) => [one.path, one]),
    );
    // A task cannot remove what it mounts. So somebody has done it on the agent, to start again.
    const isGone = remote.look(local.root) === undefined;
    this.record = new Map([...uploaded].filter(([path]) => !(isGone && this.isOwn(path))));
    for (const entry of inOrder(this.entries)) {
      if (entry.database === undefined) continue;
      if (!this.databases.has(entry.database)) this.databases.set(entry.database, []);
      this.databases.get(entry.database)?.push(entry);
    }
  }

  public run(): this {
    for (const path of this.local.withdrawn ?? []) this.withdraw(path);
    for (const old of inOrder(this.record).reverse()) if (this.hasLeft(old)) this.remove(old);
    for (const entry of inOrder(this.entries)) if (entry.database === undefined) this.put(entry);
    for (const [path, parts] of this.databases) this.putDatabase(path, parts);
    return this;
  }

  public opaqueConflicts(): string[] {
    return [...this.conflicts]
      .filter(([, reason]) => ["changed", "created", "deleted", "removed"].includes(reason))
      .map(([path]) => path)
      .filter((path) => (this.entries.get(path) ?? this.uploaded.get(path))?.isOpaque);
  }

  /** A file that no upload has brought is the task's own, and stays. */
  private withdraw(path: string): void {
    const [old, there] = [plain(this.record.get(path)?.content), this.look(path)];
    if (old === undefined || sizeOf(old) === undefined || old === EMPTY_FILE) return;
    this.record.delete(path);
    if (there === undefined || there === "folder") return;
    this.edits.push({ path, from: there, withdraws: there === old ? "copy" : "changed" });
    this.planned.set(path, undefined);
  }

  /** Whether this computer no longer has an entry, or has a folder in the place of a file, or the reverse. */
  private hasLeft({ path, content }: UploadEntry): boolean {
    if (!this.isOwn(path) || content.startsWith("database:")) return false;
    if (lineage(path).some((one) => this.databases.has(one))) return false;
    const now = this.entries.get(path)?.content;
    return now === undefined || (now === "folder") !== (content === "folder");
  }

  private remove(old: UploadEntry): void {
    const { path, content } = old;
    const [there, isReplaced] = [this.look(path), this.entries.has(path)];
    const wins = this.wins(path);
    if (there !== undefined && !isReplaced && !wins && this.mayBeElsewhere(old)) {
      if (content !== "folder") this.conflicts.set(path, "missing");
      return;
    }
    if (there === plain(content) && old.isAdopted === true && !wins) {
      // This computer only had a copy. The original is the task's again, so it is reported once.
      this.record.delete(path);
      return this.refuse(path, "adopted");
    }
    if (there !== undefined && !this.isInDatabase(path)) {
      if (!wins && there !== plain(content)) return this.refuse(path, "removed");
      if (!wins && this.isSuspect(old)) return this.refuse(path, "related");
      const isNeeded = !isReplaced && this.local.mounted.includes(path);
      if (there !== "folder" || (this.isEmpty(path) && !isNeeded)) this.add(path, undefined);
    }
    // A folder that stays is the task's from now on.
    if (!isReplaced || this.planned.has(path)) this.record.delete(path);
  }

  /** Whether this computer may never have had an entry, as a fresh clone lacks all that git ignores. */
  private mayBeElsewhere({ origin }: UploadEntry): boolean {
    const { computer, isWritable, entries } = this.local;
    if (computer === undefined) return false;
    return (origin !== undefined && origin !== computer) || entries.length <= (isWritable ? 1 : 0);
  }

  private put(entry: UploadEntry): void {
    const { path, content } = entry;
    const { content: old, isAdopted: wasAdopted } = this.record.get(path) ?? {};
    const record = (isAdopted?: boolean): void =>
      void this.record.set(path, isAdopted ? { ...entry, isAdopted } : entry);
    if (old === content && !this.wins(path)) {
      // Git may track it by now.
      if (entry.origin === undefined) record(wasAdopted);
      return;
    }
    const isNewMode = old !== content && plain(old) === plain(content);
    const there = this.look(path);
    if (there !== plain(content) || isNewMode) {
      const reason = this.objection(entry, old);
      if (reason !== undefined) return this.refuse(path, reason);
      if (there !== undefined && [content, there].includes("folder")) this.add(path, undefined);
      this.add(path, entry);
    }
    this.conflicts.delete(path);
    record(plain(old) === plain(content) ? wasAdopted : content !== "folder" && there === plain(content));
  }

  private objection(entry: UploadEntry, old: Content | undefined): Reason | undefined {
    const { path } = entry;
    const there = this.look(path);
    if (!this.hasFolder(path)) return "no-folder";
    if (this.isInDatabase(path)) return "database";
    if (old === undefined && this.isMountPoint(path)) return undefined;
    if (there === "folder") return "changed";
    if (this.wins(path)) return undefined;
    if (there === plain(old)) return this.isSuspect(entry) ? "related" : undefined;
    if (there === undefined) return "deleted";
    return old === undefined ? "created" : "changed";
  }

  /** An agent creates an empty file or folder for a mount whose source this computer does not have yet. */
  private isMountPoint(path: string): boolean {
    if (this.local.isWritable && !this.local.mounted.includes(path)) return false;
    return this.look(path) === "folder" ? this.isEmpty(path) : this.look(path) === EMPTY_FILE;
  }

  /** A database is uploaded once, as a whole, into a folder where tasks have created nothing. One may be open, though unchanged. */
  private putDatabase(path: string, parts: readonly UploadEntry[]): void {
    const hash = createHash("sha256");
    for (const part of parts) hash.update(`${part.path}\0${part.content}\0`);
    const content = `database:${hash.digest("hex")}`;
    const [old = "folder", there] = [this.record.get(path)?.content, this.look(path)];
    const [main] = parts;
    if (main?.path !== path || (old === content && !this.wins(path))) return;
    const isFolder = main.content === "folder";
    const isFree = there === undefined || (isFolder && there === "folder" && this.isEmpty(path));
    // To overwrite one, its folder is not enough: you must name it.
    const isNamed = this.local.overwrite?.includes(path) === true;
    const isAlone = path === this.local.root || this.foreignTypes(parentOf(path)).size === 0;
    const mayGo = isNamed
      ? isFree || (!isFolder && there !== "folder")
      : isFree && old === "folder" && isAlone;
    if (!mayGo || !this.hasFolder(path) || this.isInDatabase(path)) return this.refuse(path, "database");
    for (const part of parts) if (this.look(part.path) !== "folder") this.add(part.path, part);
    this.record.set(path, { path, content });
  }

  /** Whether the agent has a database's folder above a path, or a journal beside it. */
  private isInDatabase(path: string): boolean {
    if (!this.local.isWritable) return false;
    return lineage(parentOf(path)).some((folder) =>
      [folder, path].some((one) => this.databasesIn(folder).has(one)),
    );
  }

  private databasesIn(folder: string): ReadonlySet<string> {
    const known = this.live.get(folder);
    if (known !== undefined) return known;
    const names = this.remote.names(folder);
    const own = names.map((name) => `${folder}/${name}`).filter((path) => !this.uploaded.has(path));
    const found = new Set(
      names.some(marksDatabase) ? [folder] : own.flatMap((path) => mainFileOf(path) ?? []),
    );
    this.live.set(folder, found);
    return found;
  }

  /** The conflict of a folder stands for all that is in it. */
  private refuse(path: string, reason: Reason): void {
    if (!lineage(parentOf(path)).some((one) => this.conflicts.has(one))) this.conflicts.set(path, reason);
  }

  private add(path: string, to: UploadEntry | undefined): void {
    this.edits.push({ path, from: this.look(path), to });
    this.planned.set(path, plain(to?.content));
  }

  private look(path: string): Content | undefined {
    return this.planned.has(path) ? this.planned.get(path) : this.remote.look(path);
  }

  private isEmpty(folder: string): boolean {
    return this.remote.names(folder).every((name) => this.look(`${folder}/${name}`) === undefined);
  }

  private hasFolder(path: string): boolean {
    return path === this.local.root || this.look(parentOf(path)) === "folder";
  }

  private isOwn(path: string): boolean {
    return liesIn(path, this.local.root) && !lineage(path).some((one) => this.leftOut.has(one));
  }

  private isSuspect({ path, isOpaque }: UploadEntry): boolean {
    if (isOpaque !== true || path === this.local.root) return false;
    // A task has created files of this type there, which may be the segments of a log.
    if (!this.uploaded.has(path) && this.foreignTypes(parentOf(path)).has(extname(path))) return true;
    return lineage(path).some((one) => this.suspect.has(one));
  }

  /** The extensions of the names in a folder on the agent that are not from an upload. */
  private foreignTypes(folder: string): ReadonlySet<string> {
    const isKnown = (path: string) =>
      this.uploaded.has(path) || !this.isOwn(path) || (this.look(path) === "folder" && this.isEmpty(path));
    const types =
      this.foreign.get(folder) ??
      new Set(
        this.remote
          .names(folder)
          .filter((name) => !isKnown(`${folder}/${name}`))
          .map(extname),
      );
    this.foreign.set(folder, types);
    return types;
  }

  private wins(path: string): boolean {
    return this.local.overwrite?.some((one) => liesIn(path, one)) === true;
  }
}

/** Each folder comes before its content. */
function inOrder(entries: Uploaded): UploadEntry[] {
  return [...entries.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
}
