/**
 * The folder that `save-artifacts` writes: Weave's image, a package of Mesos for each system, Node's archive, and a list in the format of `sha256sum`.
 */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { exists } from "./existence";

/** Name of the list. */
export const CHECKSUMS = "SHA256SUMS";

/** Name of Weave's image on machines. */
export const WEAVE_FILE = "weave.tar.gz";

/** Name of Node's archive on machines. It is the original, so machines take it only if it has the pinned checksum. A folder may lack it. */
export const NODE_FILE = "node.tar.gz";

/** The folder on a machine on AWS to which the files are uploaded, in the home of the SSH user. */
export const SAVED_UPLOADS = ".cdktf-mesos/saved";

/** The error of a plan whose synth has found no intact folder. */
export const UNUSABLE_FOLDER =
  "The folder of 'artifactFolder' is missing or damaged; npx cdktf-mesos synth prints the details. " +
  "Restore it from a copy, save it again with npx cdktf-mesos save-artifacts, or remove the property.";

const LINE = /^([0-9a-f]{64}) [ *][0-9a-f]{12}-((?:weave|node)\.tar\.gz|mesos-[a-z]+-[\d.]+\.deb)$/;

/** A file of the folder. */
export interface SavedFile {
  /** Its name on machines: `weave.tar.gz`, `node.tar.gz`, or one like `mesos-debian-13.deb`. */
  readonly name: string;
  readonly sha256: string;
}

/** The path of a folder as the user wrote it, which may begin with `~`. */
export function folderPath(written: string): string {
  return written.replace(/^~(?=\/|$)/, () => homedir());
}

/** Its name in the folder. Other content has another name, so a save never overwrites a good file. */
export function storedName({ name, sha256 }: SavedFile): string {
  return `${sha256.slice(0, 12)}-${name}`;
}

/** The text of the list. */
export function checksumsText(files: readonly SavedFile[]): string {
  return files.map((file) => `${file.sha256}  ${storedName(file)}\n`).join("");
}

/**
 * The files that a folder lists.
 *
 * @throws Error if its list is missing, or is not one of ours
 */
export function listedFiles(folder: string): SavedFile[] {
  const list = join(folder, CHECKSUMS);
  if (!exists(list)) throw new Error(`${CHECKSUMS} is missing`);
  // The list is ASCII. This drops the bytes that a byte order mark or UTF-16 adds.
  const bytes = fs.readFileSync(list).filter((byte) => byte > 0 && byte < 128);
  const lines = Buffer.from(bytes).toString().trimEnd().split(/\r?\n/);
  return lines.map((line, index) => {
    const [, sha256, name] = LINE.exec(line) ?? [];
    if (sha256 !== undefined && name !== undefined) return { name, sha256 };
    throw new Error(`line ${index + 1} of ${CHECKSUMS} is not a checksum of Mesos, Weave or Node`);
  });
}

/** Describes the damage to a file; undefined if it has none. */
export function damageOf(folder: string, file: SavedFile): string | undefined {
  const path = join(folder, storedName(file));
  if (!exists(path)) return `${storedName(file)} is missing`;
  const sha256 = createHash("sha256").update(fs.readFileSync(path)).digest("hex");
  return sha256 === file.sha256 ? undefined : `${storedName(file)} differs from its checksum`;
}

/**
 * The files of a complete folder.
 *
 * @throws Error that names each damaged or missing file
 */
export function verifiedFiles(folder: string): SavedFile[] {
  const files = listedFiles(folder);
  const problems = files.flatMap((file) => damageOf(folder, file) ?? []);
  if (files.every(({ name }) => name !== WEAVE_FILE)) problems.push(`${CHECKSUMS} does not list Weave`);
  if (files.every(({ name }) => !name.endsWith(".deb"))) problems.push(`${CHECKSUMS} does not list Mesos`);
  if (problems.length > 0) throw new Error(problems.join(", and "));
  return files;
}
