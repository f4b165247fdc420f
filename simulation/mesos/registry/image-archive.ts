import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { type ImageName, parseImageName, registryHost } from "./image-name";
import { FORMATS, PART_FORMATS } from "./registry-server";

/** An entry of `index.json`: https://github.com/opencontainers/image-spec/blob/v1.1.1/image-layout.md */
interface Descriptor {
  readonly digest: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** An entry of `manifest.json`: https://github.com/moby/moby/blob/v28.2.2/image/tarexport/save.go */
export interface SavedImage {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
  readonly Layers: readonly string[];
}

/** Annotations with an image's name: of Docker and containerd, and of Podman. */
const NAMES = ["io.containerd.image.name", "org.opencontainers.image.ref.name"];

/**
 * Puts the images of an archive into registries, under their names.
 *
 * @param archive what `docker save`, `podman save` or `skopeo copy` have written: a file, or the folder of an OCI layout
 * @param registries folder with one for each registry, by its host name, for `serveRegistry`
 * @param name of the image, if the archive has a single one
 * @returns the names
 * @throws Error with the fix, when it has no image with a name
 */
export async function addImageArchive(archive: string, registries: string, name?: string): Promise<string[]> {
  const files = await unpacked(archive, registries);
  const images = fs.existsSync(path.join(files, "index.json")) ? layoutImages(files) : [];
  const named = images.some(({ names }) => names.length > 0) || name !== undefined;
  const all = images.length > 0 && named ? images : await savedImages(files);
  const chosen = all.map((image) => (name === undefined ? image : { ...image, names: [name] }));
  for (const image of chosen) for (const one of image.names) addImage(image, one, registries);
  const names = chosen.flatMap((image) => image.names);
  if (names.length > 0) return names;
  throw new Error(
    `image: ${JSON.stringify(archive)} must be an archive with an image and its name, got none; ` +
      "run: docker save --output FILE NAME:TAG",
  );
}

/** An image whose parts are files. */
interface FoundImage {
  readonly names: readonly string[];
  /** Digest of its manifest. */
  readonly manifest: string;
  /** Files of its parts, by their digests. */
  readonly blobs: Readonly<Record<string, string>>;
}

async function unpacked(archive: string, registries: string): Promise<string> {
  const stat = fs.statSync(archive, { throwIfNoEntry: false });
  if (stat?.isDirectory()) return path.resolve(archive);
  const folder = fs.mkdtempSync(path.join(registries, "..", "images-"));
  await promisify(execFile)("tar", ["-x", "-f", path.resolve(archive), "-C", folder]).catch(
    ({ stderr }: { readonly stderr: string }) => {
      fs.rmSync(folder, { recursive: true });
      throw new Error(
        `image: ${JSON.stringify(archive)} must be an archive of 'docker save', got ${stderr.split("\n")[0]}`,
      );
    },
  );
  return folder;
}

/** The images of an OCI layout, which Docker writes since version 25. */
function layoutImages(files: string): FoundImage[] {
  const { manifests } = readJson<{ readonly manifests: readonly Descriptor[] }>(files, "index.json");
  const folder = path.join(files, "blobs/sha256");
  const blobs = Object.fromEntries(
    fs.readdirSync(folder).map((hash) => [`sha256:${hash}`, path.join(folder, hash)]),
  );
  return manifests.map(({ digest, annotations = {} }) => {
    // a tag alone is no name
    const name = NAMES.map((key) => annotations[key] ?? "").find((value) => /[/:]/.test(value));
    return { names: name === undefined ? [] : [name], manifest: digest, blobs };
  });
}

/** The images of an archive as older versions of Docker, and Podman, write it. */
async function savedImages(files: string): Promise<FoundImage[]> {
  if (!fs.existsSync(path.join(files, "manifest.json"))) return [];
  const images = readJson<readonly SavedImage[]>(files, "manifest.json");
  return Promise.all(
    images.map(async ({ Config, RepoTags, Layers }) => {
      const [config, ...layers] = await Promise.all(
        [Config, ...Layers].map((name) => describe(path.join(files, name))),
      );
      const described = ({ size, digest }: Part, mediaType: string) => ({ mediaType, size, digest });
      const manifest = path.join(files, `${Config.replaceAll("/", "-")}.manifest`);
      const text = {
        schemaVersion: 2,
        mediaType: FORMATS.docker,
        config: described(config as Part, PART_FORMATS.config),
        layers: layers.map((layer) => described(layer, PART_FORMATS.layer)),
      };
      fs.writeFileSync(manifest, JSON.stringify(text));
      const parts = [config as Part, ...layers, await describe(manifest)];
      const blobs = Object.fromEntries(parts.map(({ digest, file }) => [digest, file]));
      return { names: RepoTags ?? [], manifest: parts.at(-1)?.digest ?? "", blobs };
    }),
  );
}

interface Part {
  readonly file: string;
  readonly digest: string;
  readonly size: number;
}

async function describe(file: string): Promise<Part> {
  const hash = createHash("sha256");
  await pipeline(fs.createReadStream(file), hash);
  return { file, digest: `sha256:${hash.digest("hex")}`, size: fs.statSync(file).size };
}

/** Folder of an image's repository below that of all registries. */
export function repositoryFolder(registries: string, image: ImageName): string {
  const host = registryHost(image);
  const isOfficial = host.endsWith("docker.io") && !image.repository.includes("/");
  return path.join(registries, host, "v2", isOfficial ? "library" : "", image.repository);
}

/** Whether the registries in a folder have an image with this tag or digest. */
export function hasImage(registries: string, name: string): boolean {
  const image = parseImageName(name);
  return fs.existsSync(path.join(repositoryFolder(registries, image), "manifests", image.reference));
}

function addImage({ manifest, blobs }: FoundImage, name: string, registries: string): void {
  const image = parseImageName(name);
  const host = registryHost(image);
  if (image.registry?.includes(":") === true || host === "localhost") {
    throw new Error(
      `image: the name must have a registry that machines can reach at port 443, got ${JSON.stringify(name)}; ` +
        "give the image another name, such as registry.example.com/app:1",
    );
  }
  const folder = repositoryFolder(registries, image);
  for (const kind of ["manifests", "blobs"]) fs.mkdirSync(path.join(folder, kind), { recursive: true });
  for (const [digest, file] of Object.entries(blobs)) link(file, path.join(folder, "blobs", digest));
  link(blobs[manifest] ?? "", path.join(folder, "manifests", image.reference));
}

function link(file: string, target: string): void {
  fs.rmSync(target, { force: true });
  fs.symlinkSync(file, target);
}

function readJson<T>(folder: string, name: string): T {
  return JSON.parse(fs.readFileSync(path.join(folder, name), "utf8")) as T;
}
