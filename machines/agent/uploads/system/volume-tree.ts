import * as fs from "node:fs";
import { basename, dirname } from "node:path";
import { digestOf } from "../../../../lib/contracts/file-digest";
import { type Content, parentOf, type UploadEntry } from "../../../../lib/contracts/upload-format";
import { unless } from "../../../runtime/model/errors";
import { closing, O_PATH } from "../../../runtime/system/descriptors";
import { type Access, accessOfNew, accessOfReplaced } from "../modes";
import { plain, type Remote, type PathEdit } from "../three-way";
import { GroupOnly } from "./group-only";

const { O_DIRECTORY, O_NOFOLLOW } = fs.constants;

/** Errors that mean that a path is not what it was taken for. */
const MISMATCH = ["ENOENT", "ENOTDIR", "ELOOP", "EEXIST", "ENOTEMPTY", "EISDIR", "ENAMETOOLONG"];

/** The files outside the data that an edit needs. */
export interface EditFiles {
  /** The new content. */
  readonly staged: string;
  /** The place for the old content. */
  readonly kept: string;
}

/**
 * The data of a volume. This runs as root while tasks may swap any folder for a link, so each name is looked up in an open folder, and
 * no link is followed. Node has no openat(2), but paths through /proc/self/fd do the same.
 */
export class VolumeTree implements Remote {
  private readonly sums = new Map<string, string>();

  /** @param largest size in bytes above which a file equals no uploaded one, and need not be read */
  constructor(
    private readonly data: string,
    private readonly largest = Infinity,
    public readonly groupOnly = new GroupOnly(data),
  ) {}

  public look(path: string): Content | undefined {
    return this.inFolder(parentOf(path), (folder) => this.contentOf(`${folder}/${basename(path)}`));
  }

  public names(path: string): string[] {
    return this.inFolder(path, (folder) => fs.readdirSync(folder)) ?? [];
  }

  /**
   * Applies an edit, unless a task has changed the path meanwhile. A second call changes nothing.
   *
   * @returns whether the path now has the new content
   */
  public apply({ path, from, to }: PathEdit, files: EditFiles): boolean {
    const isDone = this.inFolder(parentOf(path), (folder) => {
      const target = `${folder}/${basename(path)}`;
      // Reading a large file takes time. The second look is quick, unless a task has written meanwhile.
      if (this.contentOf(target) !== from || this.contentOf(target) !== from) return false;
      if (to?.content === "folder") makeFolder(target, this.groupOnly.admit(to));
      else if (to !== undefined) putFile(target, this.groupOnly.admit(to), from !== undefined, files);
      else if (from === "folder") fs.rmdirSync(target);
      else fs.renameSync(target, withFolder(files.kept));
      return true;
    });
    return isDone === true || this.look(path) === plain(to?.content);
  }

  private contentOf(target: string): Content | undefined {
    return opened(target, O_PATH | O_NOFOLLOW, (file, descriptor) => {
      const stats = fs.fstatSync(descriptor);
      if (stats.isDirectory()) return "folder";
      if (stats.isSymbolicLink()) return `link:${fs.readlinkSync(target)}`;
      if (!stats.isFile()) return "other";
      if (stats.size > this.largest) return `file:${stats.size}:large`;
      const key = `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
      if (!this.sums.has(key)) this.sums.set(key, digestOf(file).sum);
      return `file:${this.sums.get(key)}`;
    });
  }

  private inFolder<Result>(path: string, use: (folder: string) => Result): Result | undefined {
    if (path === "") return opened(this.data, O_DIRECTORY, use);
    if (basename(path) === "..") throw new Error(`${JSON.stringify(path)} leads out of the volume`);
    return this.inFolder(parentOf(path), (above) =>
      opened(`${above}/${basename(path)}`, O_DIRECTORY | O_NOFOLLOW, use),
    );
  }
}

/** Calls a function with a path that stays what was opened. The result is undefined after a `MISMATCH`. */
function opened<Result>(
  path: string,
  flags: number,
  use: (fixed: string, descriptor: number) => Result,
): Result | undefined {
  return unless(MISMATCH, () =>
    closing(fs.openSync(path, flags), (file) => use(`/proc/self/fd/${file}`, file)),
  );
}

function makeFolder(target: string, entry: UploadEntry): void {
  const access = accessOfNew(entry, fs.statSync(dirname(target)));
  fs.mkdirSync(target, access.mode);
  opened(target, O_DIRECTORY | O_NOFOLLOW, (folder) => setOwner(`${folder}/.`, access));
}

/** Sets the owner where that is possible, without following a link. */
export function setOwner(path: fs.PathLike, { uid, gid }: Access): void {
  // The user namespace of a rehearsal may have no other ids, and some file systems have no owners.
  unless(["EINVAL", "EPERM"], () => fs.lchownSync(path, uid, gid));
}

/** Tasks see the old file or the new one, and never a part or a gap. */
function putFile(target: string, entry: UploadEntry, replaces: boolean, { staged, kept }: EditFiles): void {
  const old = replaces ? fs.lstatSync(target) : undefined;
  const access = old?.isFile()
    ? accessOfReplaced(entry, old)
    : accessOfNew(entry, fs.statSync(dirname(target)));
  if (!entry.content.startsWith("link:")) fs.chmodSync(staged, access.mode);
  else if (!exists(staged)) fs.symlinkSync(entry.content.slice("link:".length), staged);
  setOwner(staged, access);
  // Unlike a rename, this fails if a task has just created the file.
  if (!replaces) return fs.linkSync(staged, target);
  if (!exists(kept)) fs.linkSync(target, withFolder(kept));
  fs.renameSync(staged, target);
}

function exists(path: string): boolean {
  return opened(path, O_PATH | O_NOFOLLOW, () => true) === true;
}

function withFolder(file: string): string {
  fs.mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  return file;
}
