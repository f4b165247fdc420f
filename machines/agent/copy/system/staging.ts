import * as fs from "node:fs";
import { hostname } from "node:os";
import { sha256 } from "../../../../lib/contracts/hash";
import { parentOf } from "../../../../lib/contracts/upload-format";
import { unless } from "../../../runtime/model/errors";
import { closing } from "../../../runtime/system/descriptors";
import type { Access } from "../../uploads/modes";
import { setOwner } from "../../uploads/system/volume-tree";
import type { Entry, Flags, Pieces, Source } from "../messages";
import { entryPath, joined, lastComponent, namesIn, placement } from "../paths";
import { failure, raw, type Site, type Tree, typeOf } from "./tree";

/** The beginning of a stage's name. The computer and the process follow. */
export const STAGE = ".cdktf-mesos-cp-";

const OF_COMPUTER = `${STAGE}${sha256(hostname()).slice(0, 8)}-`;
/** The name of this process's stages. */
export const OWN = `${OF_COMPUTER}${process.pid}`;

/** Errors of file systems without owners, modes or hard links, and of users who may not set them. */
const UNSUPPORTED = ["EPERM", "EINVAL", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EMLINK"];

/** Throws if an entry must not be written to a path. `folder` is the nearest existing one above it. */
export type Guard = (entry: Entry, path: string, folder: string) => void;

/**
 * Writes a copy completely or not at all. Each existing folder that gets entries has a hidden stage, which is on the same mount and
 * inherits its ACL. Entries wait there in `new`. The commit renames them, and keeps replaced files in `old` until it has succeeded.
 */
export class Staging {
  /** The plain path that the source itself gets. */
  public readonly root: string;
  private readonly top: string;
  private readonly tree: Tree;
  /** The folders that have a stage, each with the names that wait there. A task may delete these, so the disk cannot list them. */
  private staged = new Map<string, Set<string>>();
  /** New folders get their modes last, as these may forbid writing. */
  private readonly newFolders = new Map<string, Entry>();
  private file?: {
    readonly descriptor: number;
    readonly entry: Entry;
    readonly replaces: boolean;
    left: number;
  };
  /** The path in work, for errors. */
  private current = "";

  constructor(
    private readonly site: Site,
    typed: string,
    private readonly source: Source,
    private readonly flags: Flags,
  ) {
    const { tree } = site;
    this.root = placement(source, typed, site.resolve(typed, true), (path) => tree.type(path));
    this.top = tree.type(this.root) === "folder" ? this.root : parentOf(this.root);
    this.tree = tree.within(this.top);
  }

  public async write(pieces: Pieces, guard?: Guard): Promise<void> {
    process.once("exit", this.discard);
    for await (const piece of pieces) {
      try {
        if (Buffer.isBuffer(piece)) this.append(piece);
        else this.add(piece, guard);
      } catch (error) {
        throw failure(`write ${this.site.shown(this.current)}`, error);
      }
    }
  }

  /** Puts everything in place, or else the old files back. It is synchronous, so no handler of a signal runs in between. */
  public commit(): void {
    const { tree, staged } = this;
    const undo: (() => void)[] = [];
    try {
      for (const [folder, names] of staged) for (const name of names) this.put(folder, name, undo);
    } catch (error) {
      // If this fails too, the stages must stay, as they have old files.
      this.staged = new Map();
      for (const revert of undo.reverse()) revert();
      this.staged = staged;
      throw failure(`write ${this.site.shown(this.current)}`, error);
    }
    for (const [path, entry] of [...this.newFolders].reverse())
      unless(["ENOENT", "ENOTDIR"], () => tree.withFolder(path, (folder) => finish(folder, entry)));
  }

  public readonly discard = (): void => {
    process.off("exit", this.discard);
    if (this.file !== undefined) fs.closeSync(this.file.descriptor);
    this.file = undefined;
    for (const folder of this.staged.keys()) this.tree.remove(joined(folder, OWN));
    this.staged.clear();
  };

  private add(given: Entry, guard?: Guard): void {
    const { tree } = this;
    const path = (this.current = joined(this.root, entryPath(given.path)));
    const old = tree.stats(path);
    if (old !== undefined && old.isDirectory() !== (given.type === "folder"))
      throw new Error(
        `a ${given.type} cannot replace the ${typeOf(old).replace("other", "special file")} that is there`,
      );
    if (old?.isDirectory()) return;
    const { folder, stats, waiting } = this.locate(path);
    guard?.(given, path, folder);
    this.openStage(folder);
    // An archive need not list folders.
    if (tree.type(parentOf(waiting)) !== "folder") {
      if (parentOf(path) === folder || this.newFolders.has(parentOf(path)))
        throw new Error("its folder was removed during the copy");
      this.add(
        { ...given, path: parentOf(entryPath(given.path)), type: "folder", mode: 0o755, size: 0 },
        guard,
      );
      this.current = path;
    }
    const entry = { ...given, ...this.accessOf(given, stats, old) };
    if (entry.type === "folder") this.newFolders.set(path, entry);
    const earlier = tree.type(waiting);
    if (earlier === "folder" && entry.type === "folder") return;
    if (earlier !== undefined) {
      if (this.source.kind !== "archive" || [earlier, entry.type].includes("folder"))
        throw new Error(
          `the copy already has a ${earlier} with this name, or with one that this file system takes for it`,
        );
      if (entry.type === "hard link" && entryPath(entry.target ?? "") === entry.path) return;
      tree.remove(waiting);
    }
    if (parentOf(path) === folder) this.staged.get(folder)?.add(lastComponent(path));
    this.create(entry, waiting, old !== undefined);
  }

  /** The nearest existing folder above a path, and the path in its stage. */
  private locate(path: string): { folder: string; stats: fs.Stats; waiting: string } {
    const names = namesIn(path.slice(this.top.length));
    let [folder, stats] = [this.top, this.tree.at(this.top, (top) => fs.lstatSync(top))];
    for (; names.length > 1; names.shift()) {
      const next = joined(folder, names[0] ?? "");
      const inner = this.tree.stats(next);
      if (!inner?.isDirectory()) break;
      [folder, stats] = [next, inner];
    }
    return { folder, stats, waiting: joined(folder, OWN, "new", ...names) };
  }

  /** A replaced file keeps its owner, unless it becomes private, which could lock the task out. The id -1 changes nothing. */
  private accessOf(entry: Entry, folder: fs.Stats, old?: fs.Stats): Access {
    if (this.flags.archive) return entry;
    const preserved = old !== undefined && (old.mode & ~entry.mode & 0o004) === 0 ? old : undefined;
    const { uid, gid } = preserved ?? this.site.ownerIn?.(folder) ?? { uid: -1, gid: -1 };
    return { uid, gid, mode: (entry.mode & 0o1777) | (entry.type === "folder" ? folder.mode & 0o2000 : 0) };
  }

  private openStage(folder: string): void {
    const { tree } = this;
    if (this.staged.has(folder)) return;
    // Only a killed process or a power cut leaves a stage. During a commit, it has the old files, and stays.
    for (const stage of tree
      .names(folder)
      .filter(isAbandoned)
      .map((name) => joined(folder, name)))
      unless(["EACCES"], () => tree.names(joined(stage, "old")).length === 0 && tree.remove(stage));
    for (const name of ["", "new", "old"]) {
      tree.at(joined(folder, OWN, name), (stage) => fs.mkdirSync(stage, 0o700));
      this.staged.set(folder, new Set());
    }
  }

  private create(entry: Entry, waiting: string, replaces: boolean): void {
    const [{ tree }, { type, target = "" }] = [this, entry];
    if (type === "folder") {
      tree.at(waiting, (folder) => fs.mkdirSync(folder, 0o700));
    } else if (type === "link") {
      tree.at(waiting, (link) => fs.symlinkSync(raw(target), link));
      if (entry.uid >= 0) tree.at(waiting, (link) => setOwner(link, entry));
    } else if (type === "hard link") {
      const first = this.locate(joined(this.root, entryPath(target))).waiting;
      if (tree.type(first) !== "file")
        throw new Error("it is a hard link to a file that is not in the archive");
      unless(["EXDEV", ...UNSUPPORTED], () => tree.between(first, waiting, fs.linkSync));
      if (tree.type(waiting) === undefined)
        closing(tree.open(first), (file) => this.duplicate(file, entry, waiting));
      else if (replaces) closing(tree.open(waiting), fs.fsyncSync);
    } else {
      const descriptor = tree.at(waiting, (file) => fs.openSync(file, "wx", 0o600));
      this.file = { descriptor, entry, replaces, left: entry.size };
      this.append(Buffer.alloc(0));
    }
  }

  /** Writes a second file where a hard link is impossible. */
  private duplicate(file: number, entry: Entry, waiting: string): void {
    const buffer = Buffer.alloc(1 << 16);
    this.create({ ...entry, type: "file", size: fs.fstatSync(file).size }, waiting, true);
    for (let length; (length = fs.readSync(file, buffer, 0, buffer.length, null)) > 0;)
      this.append(buffer.subarray(0, length));
  }

  private append(chunk: Buffer): void {
    const { file } = this;
    if (file === undefined) throw new Error("it has more bytes than were announced");
    for (let at = 0; at < chunk.length;) at += fs.writeSync(file.descriptor, chunk, at);
    file.left -= chunk.length;
    if (file.left > 0) return;
    this.file = undefined;
    closing(file.descriptor, (descriptor) => {
      finish(descriptor, file.entry);
      // Otherwise a power cut could take both versions.
      if (file.replaces) fs.fsyncSync(descriptor);
    });
  }

  /** Tasks see the old file or the new one. There is a gap only where hard links are impossible. */
  private put(folder: string, name: string, undo: (() => void)[]): void {
    const { tree } = this;
    const path = (this.current = joined(folder, name));
    const [waiting, preserved] = [joined(folder, OWN, "new", name), joined(folder, OWN, "old", name)];
    const rename = (from: string, to: string) => tree.between(from, to, fs.renameSync);
    const old = tree.type(path);
    if (old === "folder") throw new Error("a folder was created there during the copy");
    if (old !== undefined) {
      unless(UNSUPPORTED, () => tree.between(path, preserved, fs.linkSync));
      if (tree.type(preserved) === undefined) rename(path, preserved);
      undo.push(() => rename(preserved, path));
    }
    rename(waiting, path);
    if (old === undefined) undo.push(() => rename(path, waiting));
  }
}

export function finish(descriptor: number, { uid, gid, mode, time }: Access & Pick<Entry, "time">): void {
  if (uid >= 0) unless(UNSUPPORTED, () => fs.fchownSync(descriptor, uid, gid));
  const owner = fs.fstatSync(descriptor);
  // A program must not run with the rights of another owner than its own.
  const isSafe = owner.isDirectory() || (owner.uid === uid && owner.gid === gid);
  unless(UNSUPPORTED, () => fs.futimesSync(descriptor, time, time));
  unless(UNSUPPORTED, () => fs.fchmodSync(descriptor, isSafe ? mode : mode & 0o1777));
}

export function isAbandoned(name: string): boolean {
  const id = name.slice(OF_COMPUTER.length);
  if (!name.startsWith(OF_COMPUTER) || !/^\d{1,8}$/.test(id)) return false;
  return unless(["ESRCH"], () => unless(["EPERM"], () => process.kill(Number(id), 0)) ?? true) === undefined;
}
