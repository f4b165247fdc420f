import * as fs from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import * as path from "node:path";
import { attempt } from "../../../lib/contracts/attempt";

/** A tag that stands for every tag and digest of an image. */
export const ANY_TAG = "any";

const [DOCKER, OCI] = ["application/vnd.docker.distribution.manifest", "application/vnd.oci.image"];

/** Formats of manifests. */
export const FORMATS = {
  docker: `${DOCKER}.v2+json`,
  dockerList: `${DOCKER}.list.v2+json`,
  oci: `${OCI}.manifest.v1+json`,
  ociIndex: `${OCI}.index.v1+json`,
} as const;

/** Formats of an image's parts, as Docker names them. */
export const PART_FORMATS = {
  config: "application/vnd.docker.container.image.v1+json",
  layer: "application/vnd.docker.image.rootfs.diff.tar.gzip",
} as const;

/** The names of OCI formats in refusals of a client that does not accept them. */
const REFUSED: Readonly<Record<string, string>> = { [FORMATS.oci]: "manifest", [FORMATS.ociIndex]: "index" };

/** Path that clients request to find out whether a host is a registry. */
const ROOT = "/v2/";

/** A request for a part of an image: its repository, the kind of the part, and its tag or digest. */
const PART = /^\/v2\/([a-z0-9][a-z0-9._/-]*)\/(manifests|blobs)\/([A-Za-z0-9_][\w.:-]*)$/;

interface Manifest {
  readonly mediaType?: string;
  readonly config?: { readonly mediaType?: string };
  readonly manifests?: readonly {
    readonly digest: string;
    readonly mediaType?: string;
    readonly platform?: { readonly architecture: string };
  }[];
}

export function isRegistryRequest({ url = "" }: IncomingMessage): boolean {
  return url.startsWith(ROOT);
}

/**
 * Answers a request to a registry that needs no login, as Docker's own does.
 *
 * @param folder with `v2/<repository>/manifests/<tag>` and `v2/<repository>/blobs/<digest>`, which also has manifests by their digests
 * @see https://distribution.github.io/distribution/spec/api/
 * @see https://github.com/distribution/distribution/blob/v2.8.3/registry/handlers/manifests.go
 */
export function serveRegistry(folder: string, request: IncomingMessage, response: ServerResponse): void {
  const [url = ""] = (request.url ?? "").split("?");
  if (url === ROOT && fs.existsSync(path.join(folder, ROOT)))
    return send(request, response, "{}", "application/json");
  const [, repository = "", kind, reference = ""] = PART.exec(decoded(url) ?? "") ?? [];
  const repositoryFolder = path.join(folder, ROOT, repository);
  if (kind === undefined || repository.split("/").includes(".."))
    return refuse(request, response, "NAME_UNKNOWN");
  if (kind === "manifests") return serveManifest(repositoryFolder, reference, request, response);
  const file = path.join(repositoryFolder, "blobs", reference);
  const stat = fs.statSync(file, { throwIfNoEntry: false });
  if (stat === undefined) return refuse(request, response, "BLOB_UNKNOWN");
  sendFile(file, stat.size, request, response);
}

/** Answers with the bytes of a file. */
export function sendFile(
  file: string,
  size: number,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  response.writeHead(200, { "content-type": "application/octet-stream", "content-length": size });
  if (request.method === "HEAD") response.end();
  else
    fs.createReadStream(file)
      .on("error", () => response.destroy())
      .pipe(response);
}

/** Format of a manifest. Those of OCI often do not name it. */
function formatOf(text: string): string {
  const { mediaType, config, manifests } = JSON.parse(text) as Manifest;
  if (mediaType !== undefined) return mediaType;
  if (manifests !== undefined) return FORMATS.ociIndex;
  return config?.mediaType?.startsWith(OCI) ? FORMATS.oci : FORMATS.docker;
}

function serveManifest(
  repository: string,
  reference: string,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const places = [`manifests/${reference}`, `blobs/${reference}`, `manifests/${ANY_TAG}`];
  const file = places.map((place) => path.join(repository, place)).find((place) => fs.existsSync(place));
  if (file === undefined) return refuse(request, response, "MANIFEST_UNKNOWN");
  const text = fs.readFileSync(file, "utf8");
  const format = formatOf(text);
  const { accept = "" } = request.headers;
  const isAccepted = accept.includes(format);
  if (REFUSED[format] !== undefined && !isAccepted) {
    const what = REFUSED[format];
    const reason = `OCI ${what} found, but accept header does not support OCI ${what === "index" ? "indexes" : "manifests"}`;
    return refuse(request, response, "MANIFEST_UNKNOWN", reason);
  }
  if (format === FORMATS.dockerList && !isAccepted) {
    const { manifests = [] } = JSON.parse(text) as Manifest;
    const usual = manifests.find(({ platform }) => platform?.architecture === "amd64");
    return serveManifest(repository, usual?.digest ?? "none", request, response);
  }
  send(request, response, text, format);
}

function send(
  request: IncomingMessage,
  response: ServerResponse,
  text: string,
  type: string,
  status = 200,
): void {
  response.writeHead(status, { "content-type": type, "content-length": Buffer.byteLength(text) });
  response.end(request.method === "HEAD" ? undefined : text);
}

function refuse(request: IncomingMessage, response: ServerResponse, code: string, reason?: string): void {
  const message = reason ?? code.toLowerCase().replace("_", " ");
  send(request, response, JSON.stringify({ errors: [{ code, message }] }), "application/json", 404);
}

/** The path of a URL without its escapes; undefined if one is malformed. */
export function decoded(text: string): string | undefined {
  return attempt(() => decodeURIComponent(text));
}
