/** Lists the files of an upload, without reading them. */
import * as fs from "node:fs";
import { join } from "node:path";
import { type FileKind, kindOf } from "../../../private/file-kind";

/** Each synth looks at all files, links and folders of an upload, so more would make every command slow. */
export const MOST_ENTRIES = 200_000;

/** Terraform's states, plans and variables, and the folders with copies of them. They may hold secrets, and change with each deploy. */
const OF_TERRAFORM =
  /(?:^|\/)(?:\.terraform|cdktf\.out|\.rehearsal|\.lab|tfplan(?:\.json)?|[^/]*\.tf(?:state|plan|vars)(?:\.[^/]*)?)$/;

/** A file, link or folder of a source. */
export interface SourceEntry {
  /** Relative to the source, which itself has the empty path. */
  readonly path: string;
  readonly kind: FileKind;
  /** In bytes; 0 unless it is a file. */
  readonly size: number;
  /** Whether only its owner can read it. */
  readonly isPrivate: boolean;
  /** Whether only its owner and its group can read it. */
  readonly isGroupOnly: boolean;
  readonly inode: number;
  /** Time of its last change in milliseconds, which no program can set. */
  readonly changedAt: number;
}

/** The content of a folder, or a single file. */
export interface SourceFiles {
  /** Each folder comes before its content. There are none if the source is missing. */
  readonly entries: readonly SourceEntry[];
  readonly bytes: number;
  readonly excluded: readonly string[];
  /** Paths that cannot be uploaded. */
  readonly skipped: readonly SkippedPath[];
}

interface SkippedPath {
  readonly path: string;
  readonly reason: string;
  /** Whether reading it has failed. */
  readonly isUnreadable?: true;
}

/**
 * Lists a source in the same order on every computer. As in Docker, only a link at the source itself is followed.
 *
 * @throws Error if it has more than `MOST_ENTRIES`
 */
export function listSource(source: string, isExcluded: (path: string) => boolean = () => false): SourceFiles {
  const [entries, excluded]: [SourceEntry[], string[]] = [[], []];
  const skipped: SkippedPath[] = [];
  const visit = (path: string): void => {
    const found = examine(source, path);
    if (found === undefined) return;
    if ("reason" in found) return void skipped.push(found);
    if (entries.push(found.entry) > MOST_ENTRIES)
      throw new Error(
        `has more than ${MOST_ENTRIES} files and folders; put them into the image, or mount less`,
      );
    for (const name of found.names) {
      const inner = path === "" ? name : `${path}/${name}`;
      if (OF_TERRAFORM.test(inner) || isExcluded(inner)) excluded.push(inner);
      else visit(inner);
    }
  };
  visit("");
  return { entries, bytes: entries.reduce((sum, { size }) => sum + size, 0), excluded, skipped };
}

/** An entry with the names in it, or the reason to skip it; undefined if it is missing. */
function examine(
  source: string,
  path: string,
): { entry: SourceEntry; names: string[] } | SkippedPath | undefined {
  const file = join(source, path);
  try {
    const stats = path === "" ? fs.statSync(file) : fs.lstatSync(file);
    const kind = kindOf(stats);
    if (kind === undefined) return { path, reason: "is a socket, a pipe or a device" };
    if (stats.isFile()) fs.accessSync(file, fs.constants.R_OK);
    const [size, isPrivate] = [stats.isFile() ? stats.size : 0, (stats.mode & 0o077) === 0];
    const isGroupOnly = !isPrivate && (stats.mode & 0o004) === 0;
    return {
      entry: { path, kind, size, isPrivate, isGroupOnly, inode: stats.ino, changedAt: stats.ctimeMs },
      names: kind === "folder" ? fs.readdirSync(file).sort() : [],
    };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT") return { path, reason: `cannot be read (${code})`, isUnreadable: true };
    return path.includes("\ufffd") ? { path, reason: "has a name that is not UTF-8" } : undefined;
  }
}
