import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { gunzipSync } from "node:zlib";
import { FORMATS, PART_FORMATS } from "../../../mesos/registry/registry-server";
import { run } from "./run";

/** An image to build. */
export interface ImagePlan {
  /** Names under which it can be pulled. */
  readonly names: readonly string[];
  readonly tag: string;
  /** Folder of its files. */
  readonly root: string;
  readonly entrypoint: readonly string[];
}

/** An image that is built already. */
export interface BuiltImage extends Pick<ImagePlan, "names" | "tag"> {
  /** Its settings, in JSON. */
  readonly config: Blob;
  /** Archives of its files, from the lowest layer to the highest. */
  readonly layers: readonly Blob[];
}

/** A part of an image. */
export interface Blob {
  readonly content: Buffer;
  readonly digest: string;
}

/** Settings of an image, by the names that Docker gives them. */
export interface ImageSettings {
  readonly Entrypoint?: readonly string[];
  readonly Cmd?: readonly string[];
  readonly Env?: readonly string[];
  readonly WorkingDir?: string;
  readonly User?: string;
  readonly StopSignal?: string;
  readonly Healthcheck?: { readonly Test: readonly string[] };
}

/**
 * Builds a registry with one image from files: `v2/` below a folder, with the paths that Docker requests.
 *
 * @see https://distribution.github.io/distribution/spec/manifest-v2-2/
 */
export async function buildRegistry(
  { names, tag, root, entrypoint }: ImagePlan,
  directory: string,
): Promise<void> {
  const layer = await packLayer(root);
  const config = imageConfig({ Entrypoint: entrypoint }, [contentOf(layer)]);
  addImage({ names, tag, layers: [layer], config }, directory);
}

/** Packs a folder's files as a layer. */
export async function packLayer(root: string): Promise<Blob> {
  const file = `${root}.tar.gz`;
  const owner = ["--owner=0", "--group=0"];
  await run("tar", ["--create", "--gzip", ...owner, "--file", file, "--directory", root, "."]);
  const layer = blobOf(fs.readFileSync(file));
  fs.rmSync(file);
  return layer;
}

/**
 * The settings of an image, as a registry has them.
 *
 * @param contents digests of its layers before they were packed: `contentOf`
 */
export function imageConfig(config: ImageSettings, contents: readonly string[]): Blob {
  const rootfs = { type: "layers", diff_ids: contents };
  return blobOf(Buffer.from(JSON.stringify({ architecture: "amd64", os: "linux", config, rootfs })));
}

/** Digest of a layer's files before they were packed. */
export function contentOf({ content }: Blob): string {
  return digestOf(gunzipSync(content));
}

export function blobOf(content: Buffer): Blob {
  return { content, digest: digestOf(content) };
}

/** Adds an image to a registry. Images share the files of layers that they have in common. */
export function addImage({ names, tag, config, layers }: BuiltImage, directory: string): void {
  const described = (mediaType: string, { content, digest }: Blob) => ({
    mediaType,
    size: content.length,
    digest,
  });
  const manifest = Buffer.from(
    JSON.stringify({
      schemaVersion: 2,
      mediaType: FORMATS.docker,
      config: described(PART_FORMATS.config, config),
      layers: layers.map((layer) => described(PART_FORMATS.layer, layer)),
    }),
  );
  for (const name of names) {
    const repository = path.join(directory, "v2", name);
    for (const blob of [config, ...layers]) putShared(directory, path.join(repository, "blobs"), blob);
    for (const reference of [tag, digestOf(manifest)])
      put(path.join(repository, "manifests", reference), manifest);
  }
}

function putShared(directory: string, blobs: string, { content, digest }: Blob): void {
  const shared = path.join(directory, "blobs", digest);
  if (!fs.existsSync(shared)) put(shared, content);
  fs.mkdirSync(blobs, { recursive: true });
  const link = path.join(blobs, digest);
  if (!fs.existsSync(link)) fs.linkSync(shared, link);
}

function put(file: string, content: Buffer): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, content);
}

function digestOf(content: Buffer): string {
  return `sha256:${createHash("sha256").update(content).digest("hex")}`;
}
