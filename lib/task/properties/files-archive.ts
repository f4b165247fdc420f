/** Packs the `files` of a task into the archive that a deploy uploads, and that agents unpack. */
import { readlinkSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { gzipSync } from "node:zlib";
import { App, Token } from "cdktf";
import type { Construct } from "constructs";
import { sha256 } from "../../contracts/hash";
import { shortHash } from "../../contracts/short-hash";
import { PropertyError, ValidationError } from "../../errors";
import { tar, type TarEntry } from "../../machine/tar";
import { refuseLateSecrets, SecretSources } from "../../private/secret-sources";
import { WebFolders } from "../../private/web-folders";
import { type DeployedSource, filesAmong } from "../inputs/deployed-source";
import { whyMissing } from "../inputs/source-check";
import { exceedsLimits, FILE_LIMITS, listSource, sizeOf, type SourceEntry, readSource } from "./file-source";
import { fileProperty } from "./mount-checks";
import type { TaskFile } from "./task-file";

/** A tar archive with an entry `1` for the first file or folder of a task, and so on. */
export interface FilesArchive {
  /** The `shortHash` of its SHA-256 before compression, which is the same on every computer. A file such as `.env` may have a password. */
  readonly hash: string;
  readonly gzipped: Buffer;
  /** The paths in the container that get a folder. */
  readonly folders: readonly string[];
  /** Those of its files and folders that come from this computer. */
  readonly sources: readonly DeployedSource[];
}

/** The part of a task that shows what it serves. */
interface Task {
  readonly taskName: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly workingDirectory?: string;
}

type Files = readonly (readonly [path: string, file: TaskFile])[];

/**
 * Reads the files of a task. A secret, or a text with a Terraform value, gets an empty file, which the agent fills.
 *
 * @throws ValidationError if a source cannot be read, or the files exceed a limit
 */
export function packFiles(scope: Construct, task: Task, files: Files): FilesArchive {
  const isSecret = secretsIn(scope, task, files);
  const listed: SourceEntry[] = [];
  const [folders, sources]: [string[], DeployedSource[]] = [[], []];
  const entries = files.flatMap(([path, file], index) => {
    const own = reading(scope, path, file, () => list(scope, file, isSecret));
    listed.push(...own);
    if (exceedsLimits(sizeOf(listed))) throw tooLarge(scope, `more with ${JSON.stringify(path)}`);
    if (own[0]?.kind === "folder") folders.push(path);
    if ("source" in file._content)
      sources.push({ path: resolve(file._content.source), files: filesAmong(own) });
    return reading(scope, path, file, () => own.map((entry) => tarEntry(`${index + 1}`, file, entry)));
  });
  const archive = tar(entries);
  const hash = shortHash(sha256(archive), task.taskName);
  const gzipped = gzipSync(archive);
  if (gzipped.length > FILE_LIMITS.compressedBytes)
    throw tooLarge(scope, `${gzipped.length} bytes compressed`);
  return { hash, gzipped, folders, sources };
}

/** A test for the files within a folder that the task must not get: another environment's secrets, and any that it would serve. */
function secretsIn(
  scope: Construct,
  { image, command = [], args = [], workingDirectory: workdir }: Task,
  files: Files,
): (file: string) => boolean {
  const sources = SecretSources.of(scope);
  const placements = files.flatMap(([target, { _content: content }]) =>
    "source" in content ? { source: resolve(content.source), target } : [],
  );
  const texts = files.flatMap(([, { _content: content }]) => ("text" in content ? content.text : []));
  const isServed = (file: string) =>
    new WebFolders({
      image,
      placements,
      texts,
      command: [command, args].flat().join(" "),
      workdir,
    }).servedPath(file) !== undefined;
  return (file) => sources.find(file) !== undefined && (sources.isOfOther(file) || isServed(file));
}

function tooLarge(scope: Construct, got: string): ValidationError {
  const { bytes, compressedBytes, entries } = FILE_LIMITS;
  return new PropertyError(
    scope,
    "files",
    `must have at most ${bytes / 2 ** 20} MiB, ${compressedBytes / 2 ** 20} MiB when compressed, and ${entries} ` +
      `files and folders, got ${got}; build them into an image with TaskImage.fromFolder`,
  );
}

function reading<T>(scope: Construct, path: string, { _content }: TaskFile, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!("source" in _content)) throw error;
    throw new PropertyError(
      scope,
      fileProperty(path),
      `must be a file or a folder that can be read, got ${JSON.stringify(_content.source)} ` +
        `(${(error as Error).message}); ${whyMissing(resolve(_content.source)) ?? "give its path from the project's folder"}`,
    );
  }
}

function list(scope: Construct, file: TaskFile, isTaskSecret: (file: string) => boolean): SourceEntry[] {
  if (!("source" in file._content)) return [{ path: "", kind: "file", bytes: knownText(file).length }];
  const source = resolve(file._content.source);
  // Each synth would change the files, and so restart the task.
  if (`${resolve(App.of(scope).outdir)}${sep}`.startsWith(join(source, sep)))
    throw new Error("it contains the output of the synth, so choose a folder within it");
  const { isSecret = isTaskSecret } = file._content;
  const isInput = (one: string) => SecretSources.of(scope).find(one) !== undefined && !isSecret(one);
  // The file .git of a submodule or a work tree only names a folder of this computer.
  const isLeftOut = ({ path, kind }: SourceEntry) =>
    isSecret(source + path) || (kind === "file" && path.endsWith("/.git"));
  const entries = listSource(source, isInput).filter((one) => one.path === "" || !isLeftOut(one));
  const inner = entries.flatMap(({ path }) => (path === "" ? [] : source + path));
  refuseLateSecrets(scope, "files", inner, isSecret);
  return entries;
}

function knownText({ _content }: TaskFile): Buffer {
  return Buffer.from("text" in _content && !Token.isUnresolved(_content.text) ? _content.text : "");
}

function tarEntry(name: string, file: TaskFile, { path, kind }: SourceEntry): TarEntry {
  const { _content: content, _options: options } = file;
  const mode = parseInt(options.mode ?? (kind === "program" ? "755" : "644"), 8);
  const entry = { path: `${name}${path}`, mode };
  if (!("source" in content)) return { ...entry, content: knownText(file) };
  // Anyone who may read the files may also enter their folders.
  if (kind === "folder") return { ...entry, mode: mode | ((mode & 0o444) >> 2) };
  const source = join(content.source, path);
  return kind === "link"
    ? { ...entry, link: readlinkSync(source) }
    : { ...entry, content: readSource(source) };
}
