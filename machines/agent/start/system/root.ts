/** Finds and opens paths in an image or a volume, whose links must never lead out of it. */
import * as fs from "node:fs";
import { O_PATH } from "../../../runtime/system/descriptors";
import { ifReachable } from "../../../runtime/model/errors";
import type { Files } from "../program";

export type Kind = "file" | "folder";

const MOST_LINKS = 40;

/** An open file or folder. It stays the same if another task swaps a folder of a shared volume for a link. */
export class Place {
  /** A path that leads to it, for this process. */
  public readonly path: string;

  private constructor(public readonly descriptor: number) {
    this.path = `/proc/self/fd/${descriptor}`;
  }

  /** Opens a path that no task can change. */
  public static at(path: string): Place {
    return new Place(fs.openSync(path, O_PATH));
  }

  public stat(): fs.Stats {
    return fs.fstatSync(this.descriptor);
  }

  public isSame(other: Place): boolean {
    const [a, b] = [this, other].map(({ descriptor }) => fs.fstatSync(descriptor, { bigint: true }));
    return a?.dev === b?.dev && a?.ino === b?.ino;
  }

  /** The path of an entry. Its name need not be UTF-8. */
  public entry(name: string | Buffer): Buffer {
    return Buffer.concat([Buffer.from(`${this.path}/`), Buffer.from(name)]);
  }

  /** Opens an entry; undefined if it is missing, a link, or of another kind. */
  public child(name: string | Buffer, kind: Kind): Place | undefined {
    const descriptor = ifReachable(() => fs.openSync(this.entry(name), O_PATH | fs.constants.O_NOFOLLOW));
    if (descriptor === undefined) return undefined;
    if (kindOf(fs.fstatSync(descriptor)) === kind) return new Place(descriptor);
    fs.closeSync(descriptor);
    return undefined;
  }

  public close(): void {
    fs.closeSync(this.descriptor);
  }
}

/** The root of an image or a volume. Each path is as a process with that root would use it. */
export class Root implements Files {
  /** @param folder whose own path has no links */
  constructor(public readonly folder: string) {}

  /** The path without links. Parts that are missing stay as they are. @throws Error behind a loop */
  public resolve(path: string): string {
    const [rest, found]: [string[], string[]] = [path.split("/"), []];
    for (let links = 0, name = rest.shift(); name !== undefined; name = rest.shift()) {
      if (name === "..") found.pop();
      if (["", ".", ".."].includes(name)) continue;
      const here = [this.folder, ...found, name].join("/");
      const target = ifReachable(() => fs.readlinkSync(here));
      if (target === undefined) {
        found.push(name);
        continue;
      }
      if (++links > MOST_LINKS)
        throw Object.assign(new Error(`${path} is behind a loop of links`), { code: "ELOOP" });
      if (target.startsWith("/")) found.length = 0;
      rest.unshift(...target.split("/"));
    }
    return `/${found.join("/")}`;
  }

  /** The current status of a path; undefined if it does not exist. */
  public stat(path: string): fs.Stats | undefined {
    return ifReachable(() => fs.lstatSync(this.folder + this.resolve(path)));
  }

  public exists(path: string): boolean {
    return this.stat(path) !== undefined;
  }

  public isProgram(path: string): boolean {
    const stat = this.stat(path);
    return stat !== undefined && stat.isFile() && (stat.mode & 0o111) !== 0;
  }

  /** The text of a file; empty if there is none. */
  public read(path: string): string {
    const file = this.walk(this.resolve(path), "file", false);
    return file === undefined ? "" : fs.readFileSync(file.path, "utf8");
  }

  /** Opens a path, and creates it and its parents if they are missing. @throws Error if something else is in the way */
  public open(path: string, kind: Kind): Place {
    const place = this.walk(this.resolve(path), kind, true);
    if (place !== undefined) return place;
    throw new Error(`${path} must be a ${kind} in the container, or a path at which one can be created`);
  }

  /** Opens one folder from the other, and follows no link; undefined if one is in the way. */
  public walk(path: string, kind: Kind, creates: boolean): Place | undefined {
    const names = path.split("/").filter((name) => name !== "" && name !== ".");
    if (names.includes("..") || (names.length === 0 && kind === "file")) return undefined;
    let place: Place | undefined = Place.at(this.folder);
    for (const [index, name] of names.entries()) {
      const folder: Place = place;
      const wanted = index === names.length - 1 ? kind : "folder";
      // Neither follows a link at that name.
      const create = () =>
        wanted === "folder"
          ? fs.mkdirSync(folder.entry(name))
          : fs.closeSync(fs.openSync(folder.entry(name), "wx"));
      place = folder.child(name, wanted);
      if (place === undefined && creates) {
        unlessThere(create);
        place = folder.child(name, wanted);
      }
      folder.close();
      if (place === undefined) return undefined;
    }
    return place;
  }
}

/** Another task may have been quicker. A full or read-only disk is worth its own message. */
function unlessThere(create: () => void): void {
  try {
    create();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOSPC" || code === "EDQUOT")
      throw new Error("cannot create a mount point: the disk is full");
  }
}

export function kindOf(stat: fs.Stats | undefined): Kind | undefined {
  return stat?.isFile() ? "file" : stat?.isDirectory() ? "folder" : undefined;
}

/** The paths of all mounts that this process sees. */
export function mountPoints(): Set<string> {
  const lines = fs.readFileSync("/proc/self/mountinfo", "utf8").split("\n");
  const unescaped = (path = "") =>
    path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
  return new Set(lines.map((line) => unescaped(line.split(" ")[4])));
}
