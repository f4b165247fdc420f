/**
 * Copies an image's files into the current folder, and replaces or removes those of earlier images that no task has changed.
 *
 * The record has entries `PATH//STATE`, each ended by NUL. The state of a copy is that of `stateOf`, until a task has `changed` or
 * `deleted` it. A path that was there already is `seen`. The record grows before each change, so that the next start can finish the work.
 * The records of other images, which may share the folder, are beside it. Other tasks can change links at any time, so each entry is
 * changed from its open folder.
 */
import * as fs from "node:fs";
import { posix } from "node:path";
import { attempt } from "../../../../lib/contracts/attempt";
import { mainFileOf, marksDatabase } from "../../../../lib/contracts/databases";
import { run, say } from "./programs";
import {
  bytes,
  contentOf,
  copy,
  create,
  inFolder,
  isSame,
  lstat,
  namesIn,
  raw,
  remove,
  rename,
  stateOf,
} from "./raw-files";

const NEW = ".cdktf-mesos-new";
const UNFINISHED = "unfinished";

/** @param except paths to skip; `.` stands for the files directly in the source that are no programs */
export function followImage(source: string, record: string, image: string, except: readonly string[]): void {
  new Follower(raw(source), raw(record), except.map(raw)).run(
    ["format 2", image, ...except].map(raw).join("\n"),
    image,
  );
}

const entriesIn = (file: string): string[] => contentOf(file).split("\0").slice(0, -1);
const isFile = (state: string): boolean => state.startsWith("file");

function copiedPaths(entries: Iterable<string>): Set<string> {
  return new Set([...entries].flatMap((entry) => /^(\/.*?)\/\/(?!seen|followed)/s.exec(entry)?.[1] ?? []));
}

/** Names the path in any error. */
function copying(path: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    throw new Error(
      `copying ${bytes(path).toString()} from the image: ${(error as Error).message.split(",")[0]}`,
    );
  }
}

/** Each path begins with a slash, and is the same in the source and in the current folder. That of the folder itself is empty. */
class Follower {
  private readonly skipped: Set<string>;
  private readonly known: readonly string[];
  private readonly listed: Set<string>;
  private readonly wasCopied: Set<string>;
  private readonly deleted = new Set<string>();
  private othersList = new Set<string>();
  private readonly entries: string[] = [];
  private log = -1;

  constructor(
    private readonly source: string,
    private readonly record: string,
    except: readonly string[],
  ) {
    this.skipped = new Set(except.map((path) => `/${path}`));
    this.known = entriesIn(record);
    this.listed = new Set(this.known);
    this.wasCopied = copiedPaths(this.known);
  }

  public run(version: string, image: string): void {
    const { source, skipped, listed, entries } = this;
    const parts = this.parts();
    const isEmpty = (part: string) => namesIn(`.${part}`).length === 0;
    const empty = isEmpty("")
      ? [""]
      : parts.filter((part) => isEmpty(part) && (stateOf(`.${part}`) === "folder" || this.hasPackages(part)));
    // Only a digest, or the tag of an image from a folder, always means the same files.
    const isCurrent = this.known.at(-1) === version && /:[0-9a-f]{16,}$/.test(image);
    if (isCurrent && empty.every((part) => namesIn(source + part).length === 0)) return;

    this.findDeleted();
    for (const part of parts.filter((one) => !listed.has(`${one}//followed`) && !this.takeOver(one)))
      skipped.add(part);
    for (const part of empty) this.forgetDeleted(part);
    entries.push(...parts.flatMap((part) => (skipped.has(part) ? [] : `${part}//followed`)));
    const earlier = [...listed].filter((entry) => entry.startsWith("/") && !entry.endsWith("//deleted"));
    this.save([...entries, ...earlier, UNFINISHED]);
    const top = lstat(source);
    if (top && isEmpty("")) {
      attempt(() => fs.chownSync(".", top.uid, top.gid));
      attempt(() => fs.chmodSync(".", top.mode & 0o7777));
    }
    if (!skipped.has("")) this.follow(".", "", true);
    this.save([...entries, version]);
  }

  /** They are taken over or filled again, each as a whole. In mounted code, they are the folders and programs that the build has added. */
  private parts(): string[] {
    if (!this.skipped.has("/.")) return [""];
    const paths = namesIn(this.source).map((name) => `/${name}`);
    for (const path of paths) {
      const stat = lstat(this.source + path);
      if (stat?.isFile() && (stat.mode & 0o100) === 0) this.skipped.add(path);
    }
    return paths.filter((path) => !this.skipped.has(path));
  }

  private findDeleted(): void {
    const records = posix.dirname(this.record);
    const others = namesIn(records).map((name) => `${records}/${name}`);
    this.othersList = new Set(others.filter((file) => !file.startsWith(this.record)).flatMap(entriesIn));
    const othersCopied = copiedPaths(this.othersList);
    for (const entry of this.known) {
      const [, path, state] = /^(\/.*?)\/\/(?!followed)(.*)/s.exec(entry) ?? [];
      if (path === undefined) continue;
      // An unfinished run may have removed it. So may another image, which then no longer lists it.
      if (
        (this.listed.has(UNFINISHED) && state !== "deleted") ||
        (state === "seen" && !othersCopied.has(path))
      )
        continue;
      if (lstat(`.${path}`) === undefined) this.deleted.add(path);
    }
  }

  private deletedIn(folder: string): string[] {
    return [...this.deleted].filter((path) => `${path}/`.startsWith(`${folder}/`));
  }

  private forgetDeleted(folder: string): void {
    for (const path of this.deletedIn(folder)) this.deleted.delete(path);
  }

  /** The paths of everything in a folder, at any depth. */
  private pathsIn(root: string, folder: string): string[] {
    if (stateOf(root + folder) !== "folder") return [];
    const paths = namesIn(root + folder).map((name) => `${folder}/${name}`);
    return paths.flatMap((path) => (this.skipped.has(path) ? [] : [path, ...this.pathsIn(root, path)]));
  }

  private isTouched(path: string): boolean {
    const found = stateOf(`.${path}`);
    return found === "" ? this.deleted.has(path) : !this.listed.has(`${path}//${found}`);
  }

  private hasPackages(part: string): boolean {
    const folder = this.source + part;
    return (
      folder.endsWith("/node_modules") ||
      ["pyvenv.cfg", "autoload.php"].some((name) => lstat(`${folder}/${name}`))
    );
  }

  private equalsImage(path: string): boolean {
    const [wanted, found = ""] = [this.source, "."].map((root) =>
      stateOf(root + path).replace(/^(file \d+) .*/, "$1"),
    );
    return wanted === found && (!isFile(found) || isSame(this.source + path, `.${path}`));
  }

  /**
   * Whether a part can follow the image from now on. If it was filled without a record, an old image's files look like a task's. So it must
   * have all of this image, or be a folder of packages, which can be replaced as a whole.
   */
  private takeOver(part: string): boolean {
    const paths = [...(part === "" ? [] : [part]), ...this.pathsIn(this.source, part)];
    const entryOf = (path: string) => `${path}//${stateOf(`.${path}`)}`;
    const files = paths.filter((path) => isFile(stateOf(`.${path}`)));
    const unknown = files.filter((path) => !this.wasCopied.has(path) && !this.othersList.has(entryOf(path)));
    if (2 * unknown.length <= files.length) return true;
    if (paths.every((path) => this.equalsImage(path))) {
      for (const path of paths) this.listed.add(entryOf(path));
      return true;
    }
    if (this.hasPackages(part) && ![...this.skipped].some((path) => path.startsWith(`${part}/`))) {
      this.setAside(part);
      this.forgetDeleted(part);
      return true;
    }
    const shown = bytes(this.source + part)
      .toString()
      .replace(/.*?\/image(?=\/)/s, "");
    say(`${shown} has files of unknown origin, so it stays as it is; empty it to get those of the image`);
    return false;
  }

  private setAside(part: string): void {
    const retained = `${this.record}-${Math.floor(Date.now() / 1000)}${part.replace(/\//g, "-")}`;
    attempt(() => fs.mkdirSync(bytes(retained), 0o700));
    let isMoved = false;
    copying(part, () => {
      inFolder(`.${part}`, (from) => {
        isMoved = inFolder(retained, (to) =>
          namesIn(from).forEach((name) => rename(`${from}/${name}`, `${to}/${name}`)),
        );
      });
      if (!isMoved) throw new Error("its old files cannot be moved aside");
    });
  }

  private follow(place: string, parent: string, isInImage: boolean): void {
    inFolder(place, (here) => {
      remove(`${here}/${NEW}`);
      const names = [...new Set([...namesIn(here), ...(isInImage ? namesIn(this.source + parent) : [])])];
      // The files of a database are valid only together, so they are all the task's once it has touched one.
      const all = () => [...this.pathsIn(".", parent), ...this.deletedIn(parent)];
      if (names.some(marksDatabase) && all().some((path) => this.isTouched(path)))
        return this.forgetDeleted(parent);
      const inUse = new Set(
        names.flatMap((name) => {
          const main = mainFileOf(name);
          const isJournal = main !== undefined && stateOf(`${here}/${name}`) !== "folder";
          return isJournal && [main, name].some((one) => this.isTouched(`${parent}/${one}`)) ? main : [];
        }),
      );
      for (const name of names) {
        const path = `${parent}/${name}`;
        if (this.skipped.has(path) || this.deleted.has(path)) continue;
        const wanted = isInImage ? stateOf(this.source + path).replace(/^other$/, "") : "";
        this.update(here, path, wanted, inUse.has(mainFileOf(name) ?? name) && wanted !== "folder");
      }
    });
  }

  /** @param here the open folder that has the path */
  private update(here: string, path: string, wanted: string, isKept: boolean): void {
    const [from, to] = [this.source + path, `${here}/${posix.basename(path)}`];
    let found = stateOf(to);
    let isOurs = this.listed.has(`${path}//${found}`) && !isKept;
    // Some builds give all files one time.
    if (isOurs && (wanted !== found || (isFile(found) && !isSame(from, to)))) {
      if (found === "folder") this.follow(to, path, false);
      if (remove(to)) found = "";
    }
    if (wanted !== "" && found === "" && !isKept) {
      this.note([`${path}//${wanted}`]);
      try {
        copying(path, () => (copy(from, `${here}/${NEW}`), rename(`${here}/${NEW}`, to)));
      } catch (error) {
        // A part of a file must not keep the disk full, as the next start needs space for the record.
        remove(`${here}/${NEW}`);
        throw error;
      }
      [isOurs, found] = [true, wanted];
    }
    if (found !== "" && (isOurs || wanted !== ""))
      this.entries.push(`${path}//${isOurs ? found : this.wasCopied.has(path) ? "changed" : "seen"}`);
    if (wanted === "folder" && found === "folder") this.follow(to, path, true);
  }

  private note(entries: readonly string[]): void {
    copying("the list of files", () =>
      fs.writeFileSync(this.log, bytes(entries.map((entry) => `${entry}\0`).join(""))),
    );
  }

  /** Replaces the record with the deleted paths and these entries, and keeps it open for more. */
  private save(entries: readonly string[]): void {
    const draft = `${this.record}.new`;
    remove(draft);
    copying("the list of files", () => (this.log = create(draft)));
    this.note([...[...this.deleted].map((path) => `${path}//deleted`), ...entries]);
    run(["sync", "--file-system", "."]);
    rename(draft, this.record);
  }
}
