/**
 * The files that tasks mount. `files/NAME/HASH` has an archive of a service or a job, in base64. All its replicas share it, and their
 * definitions have only the hash.
 */
import { randomBytes } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { attempt } from "../../../lib/contracts/attempt";
import { sha256 } from "../../../lib/contracts/hash";
import { shortHash } from "../../../lib/contracts/short-hash";
import { FILE_PREFIX, type TaskInfo, type Variable } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";

const folderOf = ({ paths }: Store, name: string): string => `${paths.root}/files/${name}`;

/** The hash of the archive that a definition needs, if it has files. */
export function archiveHash(definition: TaskInfo | undefined): string | undefined {
  return definition?.container_spec?.archive;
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
  const content = attempt(() => gunzipSync(Buffer.from(archive, "base64")));
  return content !== undefined && hash === shortHash(sha256(content), name);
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
 */
export function withFiles(host: Store, name: string, definition: TaskInfo): TaskInfo & { data?: string } {
  if (archiveHash(definition) === undefined) return definition;
  const all = definition.command.environment?.variables ?? [];
  const isFile = (variable: Variable): boolean => variable.name.startsWith(FILE_PREFIX);
  const command = { ...definition.command, environment: { variables: all.filter((one) => !isFile(one)) } };
  const stored = readArchive(host, name, definition);
  if (stored === undefined) return { ...definition, command };
  const [archive, parts] = [Buffer.from(stored, "base64"), all.filter(isFile).map(partOf)];
  const data = {
    mark: `<${randomBytes(16).toString("hex")}>\n`,
    archiveBytes: archive.length,
    files: parts.map((part) => ({ name: part.name, bytes: part.bytes.length })),
  };
  return {
    ...definition,
    command,
    container_spec: { ...definition.container_spec, data },
    data: Buffer.concat([Buffer.from(data.mark), archive, ...parts.map(({ bytes }) => bytes)]).toString(
      "base64",
    ),
  };
}

function partOf({ name, value = "", secret }: Variable): { name: string; bytes: Buffer } {
  const bytes = secret?.type === "VALUE" ? Buffer.from(secret.value.data, "base64") : Buffer.from(value);
  return { name: name.slice(FILE_PREFIX.length), bytes };
}
