/**
 * The files that tasks mount. `files/NAME/HASH` has an archive of a service or a job, in base64. All its replicas share it, and their
 * definitions have only the hash.
 */
import { createHash, randomBytes } from "crypto";
import { gunzipSync } from "zlib";
import { shortHash } from "../../lib/contracts/short-hash";
import type { Host } from "../system/ports";
import { FILE_PREFIX, FILES_VARIABLE, parseJson, type TaskInfo, type Variable } from "./definition";

type Store = Pick<Host, "files" | "paths">;

const folderOf = ({ paths }: Store, name: string): string => `${paths.root}/files/${name}`;

/** The hash of the archive that a definition needs, if it has files. */
export function archiveHash(definition: TaskInfo | undefined): string | undefined {
  return definition?.command?.environment?.variables?.find(({ name }) => name === FILES_VARIABLE)?.value;
}

/** The archive of a definition in base64, if it has files and this master has them. */
export function readArchive(host: Store, name: string, definition: TaskInfo | undefined): string | undefined {
  const hash = archiveHash(definition);
  return hash === undefined ? undefined : host.files.read(`${folderOf(host, name)}/${hash}`);
}

/** Stores the archive of a definition. The result is false if the definition needs one, and this master still lacks it. */
export function storeArchive(
  host: Store,
  name: string,
  definition: TaskInfo | undefined,
  archive = "",
): boolean {
  const hash = archiveHash(definition);
  if (hash === undefined) return true;
  const file = `${folderOf(host, name)}/${hash}`;
  if (!hasHash(archive, name, hash)) return hasHash(host.files.read(file) ?? "", name, hash);
  host.files.makeFolder(folderOf(host, name), 0o700);
  host.files.write(file, archive);
  return true;
}

/** Whether an archive of a service or a job is whole, and has this hash: the `shortHash` of its SHA-256. */
export function hasHash(archive: string, name: string, hash: string): boolean {
  try {
    const sum = createHash("sha256")
      .update(gunzipSync(Buffer.from(archive, "base64")))
      .digest("hex");
    return hash === shortHash(sum, name);
  } catch {
    return false;
  }
}

/**
 * Removes the archives of a service or a job that are no longer needed.
 *
 * @param definitions returns those that may still start; it is called only if there are archives
 */
export function pruneArchives(
  host: Store,
  name: string,
  definitions: () => readonly (TaskInfo | undefined)[] = () => [],
): void {
  const folder = folderOf(host, name);
  const stored = host.files.list(folder);
  if (stored.length === 0) return;
  const needed = new Set(definitions().map(archiveHash));
  const unused = stored.filter((hash) => !needed.has(hash));
  if (unused.length === stored.length) host.files.remove(folder);
  else for (const hash of unused) host.files.remove(`${folder}/${hash}`);
}

/**
 * Puts the content of a task's files into the field `data` of its definition. Mesos passes that on to the agent, which keeps it in memory.
 * Unlike variables and volumes, it is in no argument, on no disk and not in `/state`.
 *
 * Without the archive, the agent fails the task with a message that says so.
 *
 * @param text a definition as JSON, with the values of all secrets
 */
export function withFiles(host: Store, name: string, text: string): string {
  const definition = text.includes(FILES_VARIABLE) ? parseJson<TaskInfo>(text) : undefined;
  if (definition === undefined || archiveHash(definition) === undefined) return text;
  const archive = readArchive(host, name, definition);
  const all = definition.command.environment?.variables ?? [];
  const isFile = (variable: Variable): boolean => variable.name.startsWith(FILE_PREFIX);
  const parts =
    archive === undefined
      ? []
      : [{ name: "archive", bytes: Buffer.from(archive, "base64") }, ...all.filter(isFile).map(partOf)];
  // The agent searches for it in a file that also has texts of the image.
  const mark = randomBytes(16).toString("hex");
  const value = [mark, ...parts.map((part) => `${part.name}:${part.bytes.length}`)].join(" ");
  const variables = all
    .filter((variable) => !isFile(variable))
    .map((variable) => (variable.name === FILES_VARIABLE ? { ...variable, value } : variable));
  const data = Buffer.concat([Buffer.from(`<${mark}>\n`), ...parts.map(({ bytes }) => bytes)]);
  const command = { ...definition.command, environment: { variables } };
  return JSON.stringify({ ...definition, command, data: data.toString("base64") });
}

function partOf({ name, value = "", secret }: Variable): { name: string; bytes: Buffer } {
  const bytes = secret?.type === "VALUE" ? Buffer.from(secret.value.data, "base64") : Buffer.from(value);
  return { name: name.slice(FILE_PREFIX.length), bytes };
}
