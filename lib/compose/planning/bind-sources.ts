/** Looks at the files behind a bind: those that stay on this computer, and whether the others fit into a task's `files`. */
import * as fs from "node:fs";
import { homedir } from "node:os";
import { basename, join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { attempt } from "../../contracts/attempt";
import { SECRETS_FOLDER } from "../../contracts/file-paths";
import { secretRules, withoutPlans } from "../../task/images/secret-files";
import { exceedsLimits, FILE_LIMITS, listSource, sizeOf } from "../../task/properties/file-source";
import { statsOf } from "../../private/file-kind";

const WITHHELD = [
  SECRETS_FOLDER,
  ".git",
  "cdktf.out",
  ".terraform",
  ".rehearsal",
  ".lab",
  ".cdktf-mesos",
  ".cdktf-mesos-tools",
];

/** An upper bound for what an entry adds to a compressed archive, in bytes. */
const ENTRY_BYTES = 200;
const LARGEST_KEY_BYTES = 2 ** 16;

/**
 * A test for the paths within a source that are never uploaded: histories, Terraform's files, and the deployer's project and keys.
 *
 * @param project folder of the cdktf project
 */
export function withheldPaths(project: string, keyFiles: readonly string[]): (path: string) => boolean {
  const isProject = statsOf(join(project, "cdktf.json")) !== undefined;
  const paths = new Set(
    [...keyFiles, "~/.ssh", "~/.aws", "~/.terraform.d", ...(isProject ? [".", "node_modules"] : [])].map(
      (path) => resolve(project, path.replace(/^~(?=\/)/, homedir())),
    ),
  );
  const rules = secretRules([]);
  return (path) => {
    const name = basename(path);
    return (
      paths.has(path) ||
      WITHHELD.includes(name) ||
      (name.includes("tf") && rules.some((one) => one.ignores(name))) ||
      isPlan(path)
    );
  };
}

function isPlan(path: string): boolean {
  if (!/(?:plan[^/]*|\.out)$/i.test(path) || !statsOf(path)?.isFile()) return false;
  // The upload reports a file that it cannot read.
  return attempt(() => withoutPlans("/", [{ path, kind: "file" }], []))?.length === 0;
}

/**
 * The largest share of a limit of `files` that a source takes. It is infinite if `files` cannot carry the source at all.
 *
 * @param isWithheld `files` cannot leave anything out
 */
export function shareOfFiles(source: string, isWithheld: (path: string) => boolean = () => false): number {
  try {
    const entries = listSource(source);
    const size = sizeOf(entries);
    if (exceedsLimits(size) || entries.some(({ path }) => path !== "" && isWithheld(source + path)))
      return Infinity;
    const files = entries
      .filter(({ bytes }) => bytes > 0)
      .map(({ path }) => ({ path, content: fs.readFileSync(source + path) }));
    if (files.some(({ path, content }) => isGuardedKey(source, path, content))) return Infinity;
    const compressed = gzipSync(Buffer.concat(files.map(({ content }) => content))).length;
    return Math.max(
      size.bytes / FILE_LIMITS.bytes,
      size.entries / FILE_LIMITS.entries,
      (compressed + size.entries * ENTRY_BYTES) / FILE_LIMITS.compressedBytes,
    );
  } catch {
    return Infinity;
  }
}

/** Everyone can read `files`, and ssh and PostgreSQL refuse such keys. Web servers, which get folders of certificates, do not. */
function isGuardedKey(source: string, path: string, content: Buffer): boolean {
  return (
    content.length <= LARGEST_KEY_BYTES &&
    content.includes(`${path === "" ? "" : "OPENSSH "}PRIVATE KEY-----`) &&
    (fs.statSync(source + path).mode & 0o077) === 0
  );
}
