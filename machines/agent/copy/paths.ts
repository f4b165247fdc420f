/**
 * The rules for paths, which are those of `docker cp`. A plain path has no links, dots or outer slashes; the root is empty.
 *
 * @see https://docs.docker.com/reference/cli/docker/container/cp/
 */
import { liesIn, parentOf } from "../../../lib/contracts/upload-format";
import type { Source } from "./messages";

/** The limits of Linux for links in one path, and for its bytes. */
const [MAX_LINKS, MAX_PATH] = [40, 4096];

/** A text with one character for each of its bytes in UTF-8. */
export function bytesOf(text: string): string {
  return Buffer.from(text).toString("latin1");
}

/** A path for a message. */
export function quoted(path: string): string {
  return JSON.stringify(Buffer.from(path, "latin1").toString());
}

export function joined(...paths: string[]): string {
  return paths.filter((path) => path !== "").join("/");
}

export function lastComponent(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

export function namesIn(path: string): string[] {
  return path.split("/").filter((name) => name !== "" && name !== ".");
}

/** The path after one folder has become another; undefined if it is not in the first. */
export function moved(path: string, from: string, to = ""): string | undefined {
  return liesIn(path, from) ? joined(to, path.slice(from.length).replace(/^\//, "")) : undefined;
}

/** @throws Error if the path of an entry leads upwards, or is too long */
export function entryPath(path: string): string {
  if (path.length > MAX_PATH)
    throw new Error(`a path must have at most ${MAX_PATH} bytes, got ${path.length}`);
  if (namesIn(path).includes("..")) throw new Error(`${quoted(path)} leads out of the target`);
  return namesIn(path).join("/");
}

/** Whether a typed path can only mean a folder. */
export function meansFolder(path: string): boolean {
  return /(^|\/)\.{0,2}$/.test(path);
}

/** The `name` of the source at a typed path. */
export function sourceName(path: string): string {
  return lastComponent(path.replace(/\/+$/, "")).replace(/^\.\.?$/, "");
}

/**
 * The plain path that a process in the same root would reach. Missing parts stay as they are.
 *
 * @param linkAt returns the text of the link at a plain path, if there is one
 * @param followsLast whether to follow a link at the end
 */
export function resolved(
  path: string,
  linkAt: (path: string) => string | undefined,
  followsLast: boolean,
): string {
  const rest = namesIn(path);
  let [found, links] = ["", 0];
  for (let name = rest.shift(); name !== undefined; name = rest.shift()) {
    const next = name === ".." ? parentOf(found) : joined(found, name);
    const link = followsLast || rest.length > 0 ? linkAt(next) : undefined;
    if (link === undefined) found = next;
    else if (++links > MAX_LINKS) throw new Error(`${quoted(path)} is behind a loop of links`);
    else if (link.startsWith("/")) found = "";
    rest.unshift(...namesIn(link ?? ""));
  }
  return found;
}

/** The type of an existing path. */
export type Found = "file" | "folder" | "link" | "other";

/**
 * The plain path that the source itself gets.
 *
 * @param typed the target as the user has typed it
 * @param plain the same, resolved
 * @throws Error if the source does not fit there
 */
export function placement(
  { kind, name }: Source,
  typed: string,
  plain: string,
  typeOf: (path: string) => Found | undefined,
): string {
  const [found, shown] = [typeOf(plain), quoted(typed)];
  if (found === "folder") return joined(plain, entryPath(name));
  if (found === "other") throw new Error(`${shown} must be a folder or a regular file`);
  if (found !== undefined && (kind !== "file" || meansFolder(typed)))
    throw new Error(`${shown} must be a folder, but is a file`);
  if (kind === "archive" || (kind === "file" && meansFolder(typed)))
    throw new Error(`the folder ${shown} does not exist; create it first`);
  if (typeOf(parentOf(plain)) !== "folder")
    throw new Error(`the folder above ${shown} does not exist; create it first`);
  return plain;
}
