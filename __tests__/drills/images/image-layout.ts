import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { prepareHost } from "../../../simulation/lab/host";
import {
  type Blob,
  blobOf,
  contentOf,
  imageConfig,
  packLayer,
} from "../../../simulation/lab/programs/package/image-registry";
import { FORMATS } from "../../../simulation/mesos/registry/registry-server";
import type { AppImage } from "./app-images";
import { packageLayer, type PackageLayer } from "./package-layer";

const FILES = path.join(__dirname, "files");
const [CONFIG, LAYER] = [
  "application/vnd.oci.image.config.v1+json",
  "application/vnd.oci.image.layer.v1.tar+gzip",
];

/** Registry in the lab from which machines pull these images. */
const REGISTRY = "registry.example/apps";

/** The properties from which an image is built. */
export interface BuiltImage extends Pick<AppImage, "image" | "packages" | "files" | "settings"> {
  /** Targets of symbolic links, by their paths in the image. */
  readonly links?: Readonly<Record<string, string>>;
  /** Folders of this computer, which the image gets at the same paths. */
  readonly hostFolders?: readonly string[];
}

/** Name by which a task pulls an image. */
export function pullName({ image }: BuiltImage): string {
  return `${REGISTRY}/${image}`;
}

/**
 * Builds images in the folder of an OCI layout, each as Docker 29 pushes it: an index with the image, and an attestation of how it was
 * built.
 *
 * @param source folder of the project
 * @param nameOf gives the full name of an image
 * @returns the folder, for the option `images` of a lab
 * @see https://github.com/opencontainers/image-spec/blob/v1.1.1/image-layout.md
 */
export async function buildImages(
  images: readonly BuiltImage[],
  source: string,
  print: (line: string) => void,
  nameOf = pullName,
): Promise<[string]> {
  prepareHost(print);
  const directory = ownFolder(path.join(source, ".lab/images"));
  const layout = new ImageLayout(directory);
  const entries = [];
  for (const image of images) {
    const digest = await layout.add(image, await packageLayer(image.packages, print));
    const annotations = { "io.containerd.image.name": nameOf(image) };
    entries.push({ mediaType: FORMATS.ociIndex, ...digest, annotations });
  }
  const index = { schemaVersion: 2, mediaType: FORMATS.ociIndex, manifests: entries };
  fs.writeFileSync(path.join(directory, "index.json"), JSON.stringify(index));
  fs.writeFileSync(path.join(directory, "oci-layout"), '{"imageLayoutVersion":"1.0.0"}');
  return [directory];
}

/** An unused path for this process, because a stage prepares several labs at once. Deletes the folders of processes that have ended. */
function ownFolder(parent: string): string {
  const own = String(process.pid);
  fs.mkdirSync(parent, { recursive: true });
  for (const name of fs.readdirSync(parent))
    if (name === own || !fs.existsSync(`/proc/${name}`))
      fs.rmSync(path.join(parent, name), { recursive: true, force: true });
  return path.join(parent, own);
}

/** A reference to a blob, by its digest. */
interface Reference {
  readonly size: number;
  readonly digest: string;
}

class ImageLayout {
  private readonly blobs: string;

  constructor(private readonly directory: string) {
    this.blobs = path.join(directory, "blobs/sha256");
    fs.mkdirSync(this.blobs, { recursive: true });
  }

  /** Adds an image, and returns its index. */
  public async add(image: BuiltImage, packages: PackageLayer): Promise<Reference> {
    const files = await this.ownFiles(image);
    const layers = [this.link(packages), this.put(files.content)].map((layer) => ({
      mediaType: LAYER,
      ...layer,
    }));
    const config = imageConfig(image.settings, [packages.content, contentOf(files)]);
    const built = this.manifest(config.content, layers);
    const statement = { mediaType: "application/vnd.in-toto+json", ...this.put("{}") };
    const attestation = this.manifest('{"architecture":"unknown","os":"unknown"}', [statement]);
    const annotations = {
      "vnd.docker.reference.type": "attestation-manifest",
      "vnd.docker.reference.digest": built.digest,
    };
    const manifests = [
      { ...built, platform: { architecture: "amd64", os: "linux" } },
      { ...attestation, platform: { architecture: "unknown", os: "unknown" }, annotations },
    ];
    return this.put(JSON.stringify({ schemaVersion: 2, mediaType: FORMATS.ociIndex, manifests }));
  }

  private manifest(config: Buffer | string, layers: readonly object[]) {
    const mediaType = FORMATS.oci;
    const text = { schemaVersion: 2, mediaType, config: { mediaType: CONFIG, ...this.put(config) }, layers };
    return { mediaType, ...this.put(JSON.stringify(text)) };
  }

  private async ownFiles({ files, links = {}, hostFolders = [] }: BuiltImage): Promise<Blob> {
    const root = path.join(this.directory, "root");
    fs.mkdirSync(root);
    for (const folder of files) fs.cpSync(path.resolve(FILES, folder), root, { recursive: true });
    for (const folder of hostFolders)
      fs.cpSync(folder, path.join(root, folder), { recursive: true, verbatimSymlinks: true });
    for (const [link, target] of Object.entries(links)) {
      fs.mkdirSync(path.dirname(path.join(root, link)), { recursive: true });
      fs.symlinkSync(target, path.join(root, link));
    }
    const layer = await packLayer(root);
    fs.rmSync(root, { recursive: true });
    return layer;
  }

  private put(content: Buffer | string): Reference {
    const { digest, content: bytes } = blobOf(Buffer.from(content));
    fs.writeFileSync(this.fileOf(digest), bytes);
    return { size: bytes.length, digest };
  }

  private link({ file }: PackageLayer): Reference {
    const digest = `sha256:${createHash("sha256").update(fs.readFileSync(file)).digest("hex")}`;
    if (!fs.existsSync(this.fileOf(digest))) fs.symlinkSync(file, this.fileOf(digest));
    return { size: fs.statSync(file).size, digest };
  }

  private fileOf(digest: string): string {
    return path.join(this.blobs, digest.replace("sha256:", ""));
  }
}
