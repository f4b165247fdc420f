/** Files by paths that need not be UTF-8. Each character of a path here stands for one byte. */
import * as fs from "node:fs";
import { attempt, succeeds } from "../../../../lib/contracts/attempt";
import { closing } from "../../../runtime/system/descriptors";
import { ifReachable } from "../../../runtime/model/errors";

const { O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_WRONLY } = fs.constants;

const PART_BYTES = 2 ** 18;
let parts: readonly [Buffer, Buffer] | undefined;
const buffers = () => (parts ??= [Buffer.allocUnsafe(PART_BYTES), Buffer.allocUnsafe(PART_BYTES)]);

/** A text as such a path. */
export const raw = (text: string): string => Buffer.from(text).toString("latin1");

/** Such a path as Node takes it. */
export const bytes = (path: string): Buffer => Buffer.from(path, "latin1");

export const lstat = (path: string): fs.Stats | undefined =>
  ifReachable(() => fs.lstatSync(bytes(path), { throwIfNoEntry: false }));

/** The entries of a folder; none if it is no folder. */
export const namesIn = (folder: string): string[] =>
  ifReachable(() => fs.readdirSync(bytes(folder), "latin1")) ?? [];

export const rename = (from: string, to: string): void => fs.renameSync(bytes(from), bytes(to));

/** Removes a file or an empty folder, if it can. */
export function remove(path: string): boolean {
  const removal = lstat(path)?.isDirectory() ? fs.rmdirSync : fs.unlinkSync;
  return succeeds(() => removal(bytes(path)));
}

/** Follows no link at the end of the path, and waits for no pipe. */
function open(path: string, flags: number): number {
  return fs.openSync(bytes(path), flags | O_NOFOLLOW | O_NONBLOCK, 0o600);
}

export const create = (path: string): number => open(path, O_WRONLY | O_CREAT | O_EXCL);

/** Calls a function with a path to a folder that no other task can swap for a link. @returns false if it is no folder */
export function inFolder(path: string, work: (folder: string) => void): boolean {
  const descriptor = ifReachable(() => open(path, O_DIRECTORY));
  if (descriptor !== undefined) closing(descriptor, () => work(`/proc/self/fd/${descriptor}`));
  return descriptor !== undefined;
}

/** The content of a file; empty if it is no file. */
export function contentOf(path: string): string {
  const read = (file: number) => (fs.fstatSync(file).isFile() ? fs.readFileSync(file, "latin1") : "");
  return lstat(path)?.isFile() ? (ifReachable(() => closing(open(path, O_RDONLY), read)) ?? "") : "";
}

/** `folder`, `link TARGET`, `file BYTES SECONDS` or `other`; empty if nothing is there. */
export function stateOf(path: string): string {
  const stat = lstat(path);
  if (stat === undefined) return "";
  if (stat.isSymbolicLink()) return `link ${ifReachable(() => fs.readlinkSync(bytes(path), "latin1"))}`;
  return stat.isDirectory()
    ? "folder"
    : stat.isFile()
      ? `file ${stat.size} ${secondsOf(stat.mtimeMs)}`
      : "other";
}

const secondsOf = (milliseconds: number): number => Math.floor(milliseconds / 1000);

/** Whether two files have the same content, and are both programs or both not. */
export function isSame(one: string, other: string): boolean {
  const [a, b] = buffers();
  const compare = (first: number, second: number): boolean => {
    for (let size = 1; size > 0;) {
      size = fs.readSync(first, a, 0, PART_BYTES, null);
      if (!a.subarray(0, size).equals(b.subarray(0, fs.readSync(second, b, 0, PART_BYTES, null))))
        return false;
    }
    return fs.fstatSync(first).mode % 2 === fs.fstatSync(second).mode % 2;
  };
  const result = attempt(() =>
    closing(open(one, O_RDONLY), (first) =>
      closing(open(other, O_RDONLY), (second) => compare(first, second)),
    ),
  );
  return result ?? false;
}

/** Copies a link, a file, or a folder without its entries, with its owner, mode and time. */
export function copy(from: string, to: string): void {
  const stat = fs.lstatSync(bytes(from));
  if (stat.isSymbolicLink()) return fs.symlinkSync(fs.readlinkSync(bytes(from), "buffer"), bytes(to));
  if (stat.isDirectory()) fs.mkdirSync(bytes(to));
  closing(stat.isDirectory() ? open(to, O_DIRECTORY) : create(to), (file) => {
    if (stat.isFile()) closing(open(from, O_RDONLY), (original) => pour(original, file));
    attempt(() => fs.fchownSync(file, stat.uid, stat.gid));
    fs.fchmodSync(file, stat.mode & 0o7777);
    fs.futimesSync(file, stat.atime, new Date(secondsOf(stat.mtimeMs) * 1000));
  });
}

function pour(from: number, to: number): void {
  const [part] = buffers();
  for (let size; (size = fs.readSync(from, part, 0, PART_BYTES, null)) > 0;)
    fs.writeFileSync(to, part.subarray(0, size));
}
