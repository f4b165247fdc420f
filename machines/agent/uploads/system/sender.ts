/** The end of an upload that runs where Terraform runs. */
import * as fs from "node:fs";
import { hostname } from "node:os";
import { dirname, join, relative } from "node:path";
import { pipeline, Readable } from "node:stream";
import { promisify } from "node:util";
import { createGzip } from "node:zlib";
import { trackedAt, workTreeAround } from "../../../../lib/contracts/git";
import { sha256 } from "../../../../lib/contracts/hash";
import { EVENTS_VARIABLE } from "../../../protocol/provisioner-events";
import {
  lineage,
  readManifest,
  sizeOf,
  type UploadEntry,
  type UploadManifest,
} from "../../../../lib/contracts/upload-format";
import { shownPath } from "../report";
import type { Part, Request } from "../request";

const CHUNK = 1 << 18;

/**
 * Prints a request. For `send`, it reads the response to `survey` from its input.
 *
 * @param program the file of this program, beside the manifest
 * @param overwrite paths in the volume in which this computer wins conflicts
 */
export async function send(
  program: string,
  verb: Request["verb"],
  overwrite: readonly string[],
): Promise<void> {
  const manifest = readManifest(dirname(program));
  const { source, ...upload } = manifest;
  const computer = sha256(`${hostname()} ${source}`).slice(0, 12);
  const entries = ["preview", "survey", "send"].includes(verb) ? withOrigins(manifest, computer) : [];
  const parts = verb === "send" ? (JSON.parse(fs.readFileSync(0, "utf8")) as Part[]) : [];
  const listed = new Map(entries.map(({ path, content }) => [path, content]));
  if (parts.some(({ path, content }) => sizeOf(content) === undefined || listed.get(path) !== content))
    throw new Error(`the agent has asked for a file that is no part of ${manifest.name}`);
  const run = process.env.MESOS_UPLOADS_RUN ?? "";
  const asEvents = Boolean(process.env[EVENTS_VARIABLE]);
  const request: Request = { ...upload, verb, run, asEvents, entries, computer, overwrite, parts };
  process.stdout.write(fs.readFileSync(program));
  await promisify(pipeline)(
    Readable.from(body(request, source)),
    createGzip({ level: 1, chunkSize: CHUNK }),
    process.stdout,
  );
}

/** A file that has grown since the synth, such as a log, is sent as it was then. */
function* body(request: Request, source: string): Generator<Buffer> {
  yield Buffer.from(`${JSON.stringify(request)}\n`);
  for (const { path, content, offset } of request.parts) {
    const size = sizeOf(content) ?? 0;
    const local = source + path.slice(request.root.length);
    if (!fs.existsSync(local))
      throw new Error(
        `${shownPath(request, path)} existed at the synth, but is missing now; restore it, or synthesize and plan again`,
      );
    const file = fs.openSync(local, "r");
    for (let at = offset; at < size;) {
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK, size - at));
      const length = fs.readSync(file, chunk, 0, chunk.length, at);
      if (length === 0)
        throw new Error(`${shownPath(request, path)} has changed since the synth; deploy again`);
      at += length;
      yield chunk.subarray(0, length);
    }
    fs.closeSync(file);
  }
}

/**
 * Marks the entries that another clone would lack. Without git, those are all that may be data.
 *
 * @throws Error if git cannot read the repository, as another clone would then remove unmarked files
 */
function withOrigins(
  { source, root, entries, isWritable }: UploadManifest,
  origin: string,
): readonly UploadEntry[] {
  const top = fs.existsSync(source) ? workTreeAround(fs.realpathSync(source)) : undefined;
  if (top === undefined) return isWritable ? entries.map((entry) => ({ ...entry, origin })) : entries;
  const path = relative(top, fs.realpathSync(source));
  const files = trackedAt(top, path || ".").map((file) => join(root, file.slice(path.length)));
  const tracked = new Set(files.flatMap((file) => lineage(file)));
  // In a clone that was made with a umask like 077, the modes are nobody's choice, and other clones do not have them.
  const isMasked = (fs.statSync(join(top, ".git")).mode & 0o004) === 0;
  return entries.map((entry) => {
    if (!tracked.has(entry.path)) return { ...entry, origin };
    if (!isMasked || isPrivateKey(source + entry.path.slice(root.length), entry)) return entry;
    return { ...entry, isPrivate: undefined, isGroupOnly: undefined };
  });
}

/** Programs refuse a key that others can read. */
function isPrivateKey(file: string, { content }: UploadEntry): boolean {
  return (sizeOf(content) ?? Infinity) <= CHUNK && fs.readFileSync(file).includes("PRIVATE KEY-----");
}
