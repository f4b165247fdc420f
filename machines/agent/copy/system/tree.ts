import * as fs from "node:fs";
import { ifPresent } from "../../../../lib/contracts/existence";
import { parentOf } from "../../../../lib/contracts/upload-format";
import { closing, O_PATH } from "../../../runtime/system/descriptors";
import { type Found, joined, lastComponent, namesIn } from "../paths";
const { O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;

/** Files by their plain paths. No link is ever followed. */
export abstract class Tree {
  /** The same files, but only those in this folder. They stay within reach if their container ends. */
  public abstract within(folder: string): Tree;

  /** Opens a regular file for reading. */
  public abstract open(path: string): number;

  protected abstract inFolder<Result>(path: string, use: (folder: string) => Result): Result;

  /** @param top the outermost folder within reach */
  constructor(protected readonly top = "") {}

  /** Calls a function with a path for the system, of which only the last name may be a link. */
  public at<Result>(path: string, use: (file: Buffer) => Result): Result {
    const [above, name] = path === this.top ? [path, "."] : [parentOf(path), lastComponent(path)];
    return this.inFolder(above, (folder) => use(raw(`${folder}/${name}`)));
  }

  public stats(path: string): fs.Stats | undefined {
    return ifPresent(() => this.at(path, (file) => fs.lstatSync(file)));
  }

  public type(path: string): Found | undefined {
    const stats = this.stats(path);
    return stats && typeOf(stats);
  }

  public link(path: string): string | undefined {
    return this.type(path) === "link" ? this.at(path, (file) => fs.readlinkSync(file, "latin1")) : undefined;
  }

  public names(path: string): string[] {
    return (
      ifPresent(() => this.inFolder(path, (folder) => fs.readdirSync(raw(`${folder}/.`), "latin1"))) ?? []
    );
  }

  public withFolder<Result>(path: string, use: (descriptor: number) => Result): Result {
    return closing(this.at(path, openFolder), use);
  }

  /** Renames or links. */
  public between(from: string, to: string, call: (from: Buffer, to: Buffer) => void): void {
    this.at(from, (one) => this.at(to, (other) => call(one, other)));
  }

  public remove(path: string): void {
    const isFolder = this.type(path) === "folder";
    if (isFolder) for (const name of this.names(path)) this.remove(joined(path, name));
    ifPresent(() => this.at(path, isFolder ? fs.rmdirSync : fs.unlinkSync));
  }
}

/** A container or a volume. Tasks may swap any folder for a link, so each name is looked up in an open folder, as in `VolumeTree`. */
export class AgentTree extends Tree {
  constructor(
    private readonly descriptor: number,
    top = "",
  ) {
    super(top);
  }

  public within(folder: string): Tree {
    return new AgentTree(this.at(folder, openFolder), folder);
  }

  public open(path: string): number {
    return closing(
      this.at(path, (file) => fs.openSync(file, O_PATH | O_NOFOLLOW)),
      (named) => {
        if (!fs.fstatSync(named).isFile()) throw new Error("it is no longer a regular file");
        return fs.openSync(`/proc/self/fd/${named}`, "r");
      },
    );
  }

  protected inFolder<Result>(path: string, use: (folder: string) => Result): Result {
    const [first, ...names] = namesIn(path.slice(this.top.length));
    if (first === undefined) return use(`/proc/self/fd/${this.descriptor}`);
    const open = (above: number, name: string) => openFolder(raw(`/proc/self/fd/${above}/${name}`));
    let descriptor = open(this.descriptor, first);
    for (const name of names) descriptor = closing(descriptor, (above) => open(above, name));
    return closing(descriptor, (folder) => use(`/proc/self/fd/${folder}`));
  }
}

/** This computer, which may have no /proc. The file system is asked about each folder, as it may take "A" for the link "a". */
export class LocalTree extends Tree {
  /** While the path of the top leads to this folder, the folders above it need no check. */
  private readonly identity = identityOf(this.top);

  public within(folder: string): Tree {
    return new LocalTree(folder);
  }

  public open(path: string): number {
    return this.at(path, (file) => fs.openSync(file, O_NOFOLLOW | O_NONBLOCK));
  }

  protected inFolder<Result>(path: string, use: (folder: string) => Result): Result {
    const isUnmoved = this.identity !== undefined && identityOf(this.top) === this.identity;
    for (let folder = path; folder.length > (isUnmoved ? this.top.length : 0); folder = parentOf(folder))
      if (!fs.lstatSync(raw(`/${folder}`)).isDirectory())
        throw Object.assign(new Error("not a directory"), { code: "ENOTDIR" });
    return use(`/${path}`);
  }
}

function identityOf(folder: string): string | undefined {
  const stats = ifPresent(() => fs.lstatSync(raw(`/${folder}`), { bigint: true }));
  return stats?.isDirectory() ? `${stats.dev} ${stats.ino}` : undefined;
}

export function typeOf(stats: fs.Stats): Found {
  if (stats.isSymbolicLink()) return "link";
  return stats.isDirectory() ? "folder" : stats.isFile() ? "file" : "other";
}

/** The bytes of a path. */
export function raw(path: string): Buffer {
  return Buffer.from(path, "latin1");
}

/** Words an error of the system, whose own message has a path that the user does not know. */
export function failure(doing: string, error: unknown): Error {
  return new Error(`cannot ${doing}: ${(error as Error).message.replace(/^E[A-Z]+: ([^,]+),.*/s, "$1")}`);
}

function openFolder(path: fs.PathLike): number {
  return fs.openSync(path, O_DIRECTORY | O_NOFOLLOW);
}

/** A place with files: this computer, a container or a volume. */
export interface Site {
  readonly tree: Tree;
  /** The plain path in the tree for a typed one. */
  resolve(typed: string, followsLast: boolean): string;
  /** A plain path as the user knows it, in quotes. */
  shown(path: string): string;
  /** Why a path cannot be copied, if so. It completes "it is …". */
  barred?(path: string): string | undefined;
  /** The owner of a new entry in a folder; by default this process's user. */
  ownerIn?(folder: fs.Stats): Pick<fs.Stats, "uid" | "gid">;
}
