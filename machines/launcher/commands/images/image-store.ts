/**
 * The images that deploys have built, as files which the Mesos master serves to agents and to other masters.
 *
 * - `blobs/DIGEST`: a layer, packed by gzip and named by the digest of its unpacked content; or the configuration of an image.
 * - `manifests/NAME:TAG`: the list of an image's blobs. It comes last, so an image is whole or absent.
 *
 * Only those who know a tag can read an image, so no file there may have a name that can be guessed.
 */
import { randomBytes } from "node:crypto";
import { sha256 } from "../../../../lib/contracts/hash";
import type { MissingLayer } from "../../../protocol/requests/image-store";
import { parseJson } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import { isDigest } from "../../pins/pins";
import type { LargeFiles } from "../../system/large-files";
import { Failure } from "../command";

export const ASSET = "cdktf-mesos-images";

/** ZooKeeper and Mesos have their data on the same disk. */
const FREE_MIB = 1024;
/** Files that a deploy has asked for stay this long in any case, as it may be under way. */
const FRESH_SEC = 2 * 3600;
const MEDIA = "application/vnd.docker";

export const imagesFolder = ({ paths }: Host): string => `${paths.root}/images`;

/** The digests of a stored image: first that of its configuration, which identifies it, and then those of its layers. */
export function blobsOf(host: Host, image: string): string[] {
  return digestsIn(host.files.read(`${imagesFolder(host)}/manifests/${image}`));
}

/** Images are named `NAME:TAG` here. */
export class ImageStore {
  public readonly folder: string;

  constructor(
    private readonly host: Host,
    private readonly large: LargeFiles,
  ) {
    this.folder = imagesFolder(host);
    for (const part of ["blobs", "manifests"]) host.files.makeFolder(`${this.folder}/${part}`, 0o700);
  }

  /** Whether an image is here. A tag is a hash of the build's input, so one of another name is taken over: a second build would differ. */
  public async has(image: string): Promise<boolean> {
    if (this.refresh(`manifests/${image}`)) return true;
    const { files } = this.host;
    const tag = image.slice(image.indexOf(":"));
    const [same] = files
      .list(`${this.folder}/manifests`)
      .filter((name) => name.endsWith(tag))
      .sort();
    const manifest = same && files.read(`${this.folder}/manifests/${same}`);
    if (manifest) await this.put(`manifests/${image}`, manifest);
    return Boolean(manifest);
  }

  /** The configuration of an image, and the paths of its layers; undefined if it is not here. */
  public locate(image: string): { configuration: string; layers: string[] } | undefined {
    const [own, ...layers] = blobsOf(this.host, image).map((digest) => `${this.folder}/blobs/${digest}`);
    const configuration = own && this.host.files.read(own);
    return configuration && this.refresh(`manifests/${image}`) ? { configuration, layers } : undefined;
  }

  /** The layers of a configuration that the master cannot serve, each once. One that is here may be too large, since TLS was turned on. */
  public missing(configuration: string): MissingLayer[] {
    const maxBytes = this.large.maxServedBytes(this.host);
    const isServed = (blob: string): boolean =>
      this.refresh(blob) && (this.large.stat(`${this.folder}/${blob}`)?.bytes ?? 0) <= (maxBytes ?? Infinity);
    const layers = layersOf(configuration);
    return [...new Set(layers)]
      .filter((digest) => !isServed(`blobs/${digest}`))
      .map((digest) => ({ number: layers.indexOf(digest) + 1, digest, maxBytes }));
  }

  /** Reads a packed layer from standard input. A broken connection looks like the end of the input, so the digest is checked. */
  public async receive(digest: string): Promise<void> {
    this.requireFreeSpace();
    await this.withPart(async (part) => {
      await this.large.saveInput(part);
      this.requireFreeSpace();
      if (`sha256:${await this.large.unpackedHash(part)}` !== digest)
        throw new Failure(`the layer ${digest} has arrived damaged; deploy again`);
      this.large.rename(part, `${this.folder}/blobs/${digest}`);
    });
  }

  /** Adds an image whose layers are here, unless another deploy has been faster. Mesos refuses a manifest without sizes. */
  public async add(image: string, configuration: string): Promise<void> {
    if (await this.has(image)) return;
    if (this.missing(configuration).length > 0)
      throw new Failure(`a layer of ${image} is missing; deploy again`);
    const own = `sha256:${sha256(configuration)}`;
    await this.put(`blobs/${own}`, configuration);
    const entry = (digest: string, type: string): object => {
      const size = this.large.stat(`${this.folder}/blobs/${digest}`)?.bytes;
      return { digest, size, mediaType: `${MEDIA}.${type}` };
    };
    const manifest = {
      schemaVersion: 2,
      mediaType: `${MEDIA}.distribution.manifest.v2+json`,
      config: entry(own, "container.image.v1+json"),
      layers: layersOf(configuration).map((digest) => entry(digest, "image.rootfs.diff.tar.gzip")),
    };
    await this.put(`manifests/${image}`, `${JSON.stringify(manifest)}\n`);
  }

  /** Copies an image from other masters, unless it is here. The result is false if none has it. */
  public async copy(image: string): Promise<boolean> {
    const path = `manifests/${image}`;
    if (this.host.files.exists(`${this.folder}/${path}`)) return true;
    return this.fetch(path, async (manifest) => {
      for (const blob of digestsIn(this.host.files.read(manifest)).map((digest) => `blobs/${digest}`)) {
        if (this.refresh(blob)) continue;
        this.requireFreeSpace();
        if (!(await this.fetch(blob))) return false;
      }
      return true;
    });
  }

  /** Removes empty files, and the images that need one, so that they are uploaded or copied again. */
  public dropDamaged(): void {
    const { files } = this.host;
    const isEmpty = (path: string): boolean => (this.large.stat(`${this.folder}/${path}`)?.bytes ?? 0) === 0;
    for (const image of files.list(`${this.folder}/manifests`).map((name) => `manifests/${name}`)) {
      const blobs = digestsIn(files.read(`${this.folder}/${image}`)).map((digest) => `blobs/${digest}`);
      if (blobs.length === 0 || blobs.some(isEmpty)) files.remove(`${this.folder}/${image}`);
    }
    for (const digest of files.list(`${this.folder}/blobs`))
      if (isEmpty(`blobs/${digest}`)) files.remove(`${this.folder}/blobs/${digest}`);
  }

  /** Removes all other images, then the blobs that no image has, and what killed commands have left. */
  public retainOnly(images: ReadonlySet<string>): void {
    const { files } = this.host;
    const manifests = `${this.folder}/manifests`;
    this.removeStale(manifests, (image) => images.has(image));
    const used = new Set(
      files.list(manifests).flatMap((one) => digestsIn(files.read(`${manifests}/${one}`))),
    );
    this.removeStale(`${this.folder}/blobs`, (digest) => used.has(digest));
    this.removeStale(this.folder, (name) => !name.startsWith("part."));
  }

  private removeStale(folder: string, isNeeded: (name: string) => boolean): void {
    const { files, clock } = this.host;
    for (const name of files.list(folder).filter((one) => !isNeeded(one))) {
      const changedAt = this.large.stat(`${folder}/${name}`)?.changedAt ?? Infinity;
      if (clock.now() - changedAt > FRESH_SEC) files.remove(`${folder}/${name}`);
    }
  }

  /** Whether a file is here. It then counts as fresh. */
  private refresh(path: string): boolean {
    const isHere = this.host.files.exists(`${this.folder}/${path}`);
    if (isHere) this.large.touch(`${this.folder}/${path}`, this.host.clock.now());
    return isHere;
  }

  /** Downloads a file from the first master that has it, and moves it into place once all files that it refers to are here. */
  private async fetch(path: string, complete?: (part: string) => Promise<boolean>): Promise<boolean> {
    for (const master of this.host.mesos.masters()) {
      const isWhole = await this.withPart(async (part) => {
        if (!(await this.large.download(this.host, master, `/assets/${ASSET}/${path}`, part)))
          return undefined;
        if (complete !== undefined && !(await complete(part))) return false;
        this.large.rename(part, `${this.folder}/${path}`);
        return true;
      });
      if (isWhole !== undefined) return isWhole;
    }
    return false;
  }

  /** Writes a temporary file first, so that a killed command leaves no partial blob or manifest. */
  private put(path: string, text: string): Promise<void> {
    return this.withPart(async (part) => {
      this.host.files.write(part, text);
      this.large.rename(part, `${this.folder}/${path}`);
    });
  }

  private async withPart<T>(use: (part: string) => Promise<T>): Promise<T> {
    const part = `${this.folder}/part.${randomBytes(8).toString("hex")}`;
    try {
      return await use(part);
    } finally {
      this.host.files.remove(part);
    }
  }

  private requireFreeSpace(): void {
    const free = this.large.freeMiB(this.folder);
    if (free < FREE_MIB)
      throw new Failure(
        `images must leave ${FREE_MIB} MiB free on the master's disk, got ${free} MiB; make the disk larger, or the image smaller`,
      );
  }
}

function digestsIn(manifest = ""): string[] {
  return manifest.match(/sha256:[0-9a-f]{64}/g) ?? [];
}

function layersOf(text: string): readonly string[] {
  const configuration = parseJson<{ architecture?: string; rootfs?: { diff_ids?: unknown } }>(text);
  if (configuration !== undefined && configuration.architecture !== "amd64")
    throw new Failure(
      `the image must be for amd64, got ${configuration.architecture}; take a base image that has that variant`,
    );
  const layers = configuration?.rootfs?.diff_ids;
  if (!Array.isArray(layers) || !layers.every((digest) => isDigest(String(digest))))
    throw new Failure("the configuration of the image has arrived damaged; deploy again");
  return layers as string[];
}
