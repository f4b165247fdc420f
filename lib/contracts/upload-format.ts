/** The description of an upload that a synth writes, and that the program in `machines/agent/uploads` reads at both ends. */

import { readFileSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { exists } from "./existence";
import { sha256 } from "./hash";

/** The state of a path: `folder`, `link:TARGET`, `file:SIZE:SHA256`, or `program:SIZE:SHA256` for an executable file. */
export type Content = string;

/** The content of a file without any bytes. */
export const EMPTY_FILE: Content = `file:0:${sha256("")}`;

/** A file, link or folder of this computer. */
export interface UploadEntry {
  /** Its path in the volume. */
  readonly path: string;
  readonly content: Content;
  /** The folder or main file of the database of which it is a part. Only writable uploads have databases. */
  readonly database?: string;
  /** Whether it is binary and of no well-known type, so that it may belong to a database that we do not recognize. */
  readonly isOpaque?: boolean;
  /** Whether only its owner can read it. */
  readonly isPrivate?: boolean;
  /** Whether only its owner and its group can read it. */
  readonly isGroupOnly?: boolean;
  /** The computer that has it, if git does not track it. The sender adds this. */
  readonly origin?: string;
  /** Whether the volume had this content before a deploy brought it. Only the agent's record has this. */
  readonly isAdopted?: boolean;
}

/** The file `manifest.json`. It has fast hashes, so it stays out of the configuration and the state. */
export interface UploadManifest {
  /** Name for messages, like `./wp-content`. */
  readonly name: string;
  /** Absolute path on this computer. */
  readonly source: string;
  /** The path to it from the manifest's folder. `readManifest` prefers it, because the project may have moved since the synth. */
  readonly relativeSource?: string;
  /** Folder of the volume on its agent. */
  readonly folder: string;
  /** Path of the source in the volume. */
  readonly root: string;
  readonly version: string;
  /** Like `12 files (5.4 MB)`, for a plan that cannot ask the agent. */
  readonly total: string;
  readonly isWritable: boolean;
  readonly entries: readonly UploadEntry[];
  /** Paths that are excluded or unreadable, or belong to another upload. Nothing in them is touched. */
  readonly leftOut: readonly string[];
  /** Files with secrets. The copy of an earlier upload is removed, whichever computer has sent it, and even if a task has changed it. */
  readonly withdrawn?: readonly string[];
  /** Paths that tasks mount. Such a folder is never removed. */
  readonly mounted: readonly string[];
}

/** The agent's answer to the question of what an upload would do. */
export interface UploadPreview {
  /** Like `2 new files, 1 removed (3.0 MB)`; empty if nothing would change. */
  readonly changes: string;
  /** Lines that name the conflicts, and how to settle them. */
  readonly conflicts: readonly string[];
}

/** The agent's answer to the question of whether it needs this version. */
export interface UploadCheck {
  readonly isOutdated: boolean;
}

/** Reads the manifest in a folder. Its `source` is where the files are now. */
export function readManifest(folder: string): UploadManifest {
  const text = readFileSync(join(folder, "manifest.json"), "utf8");
  const { relativeSource, ...manifest } = JSON.parse(text) as UploadManifest;
  const source = resolve(realpathSync(folder), relativeSource ?? manifest.source);
  // A source outside of the checkout has not moved with it.
  return exists(source) ? { ...manifest, source } : manifest;
}

/** The folder above a path; empty at the top. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}

/** A path and the folders above it, from the inside out. */
export function lineage(path: string): string[] {
  const paths = [];
  for (let rest = path; rest !== ""; rest = parentOf(rest)) paths.push(rest);
  return paths;
}

/** Whether a path is that folder, or lies in it. The empty folder is the whole volume. */
export function liesIn(path: string, folder: string): boolean {
  return folder === "" || path === folder || path.startsWith(`${folder}/`);
}

/** The bytes of a file; undefined for anything else. */
export function sizeOf(content: Content = ""): number | undefined {
  return /^(?:file|program):/.test(content) ? Number(content.split(":")[1]) : undefined;
}

/** A number of bytes for people, like `5.4 MB`. */
export function sizeText(bytes: number): string {
  const power = [3, 2, 1].find((one) => bytes >= 1000 ** one);
  return power === undefined ? `${bytes} B` : `${(bytes / 1000 ** power).toFixed(1)} ${"kMG"[power - 1]}B`;
}
