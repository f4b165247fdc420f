import { lookup } from "node:dns/promises";
import * as fs from "node:fs";
import * as path from "node:path";
import type { RunnableImage } from "../../../../mesos/image";
import { DockerFetcher, type ImageParts } from "../../../../mesos/registry/docker-fetcher";
import {
  type ImageName,
  isFolderImage,
  parseImageName,
  registryHost,
} from "../../../../mesos/registry/image-name";
import { LayerStore } from "../../../../mesos/registry/pulled-image";
import { runProgram } from "../../../../mesos/run-program";
import { standInFor } from "../../../../mesos/task/container";
import { createStandInRoot } from "../../../../aws/account/stand-in-root";
import type { TaskInfo } from "../../../../mesos/task-info";
import type { AgentFlags, ImageGcConfig } from "./agent-flags";
import { Provisioner } from "./provisioner";

/** An image that is there. */
export interface StoredImage extends RunnableImage {
  /** Makes the files of a container. */
  provision(root: string, task: TaskInfo): Promise<void>;
}

/** The messages for an image that its registry does not have: the one of curl, and the one of our program. */
const MISSING = /404 Not Found|\[image-not-found\]/;

/** Variable in the image that `simulated-builder` gives in place of one from a folder. Agents remove those with our own prefix. */
const NOT_BUILT = "IMAGE_NOT_BUILT";

const DEFAULT_STORE = "/tmp/mesos/store/docker";

/**
 * The images of an agent. Simulated ones come from a folder of this repository, and a registry in their name is only asked whether the
 * agent may pull them. All others come from their registries.
 */
export class ImageStore {
  private readonly directory: string;
  private readonly layers: LayerStore;
  private readonly provisioner: Provisioner;
  private readonly fetcher: DockerFetcher;
  /** Images that are being pulled, which all tasks wait for. */
  private readonly pulling = new Map<string, Promise<ImageParts | undefined>>();

  constructor({ docker_store_dir: directory = DEFAULT_STORE, fetcher_stall_timeout: stallSec }: AgentFlags) {
    this.directory = path.join(directory, "images");
    this.layers = new LayerStore(directory);
    this.provisioner = new Provisioner(path.join(directory, "merged"), this.layers);
    this.fetcher = new DockerFetcher(runCurl, stallSec);
  }

  /**
   * Returns an image, which is pulled unless it is there already. If the lab does not have its registry, a placeholder takes its place.
   *
   * @param isCached whether one that is there may be out of date
   * @throws Error when its registry refuses it
   */
  public async get(image: string, isCached = true): Promise<StoredImage> {
    const parts = await this.pull(image, isCached);
    if (parts === undefined) {
      const simulated = standInFor(image);
      return { ...simulated, provision: async (root, task) => createStandInRoot(simulated, root, task) };
    }
    const provision = (root: string) => this.provisioner.provision(parts, root);
    return { manifest: this.layers.settings(parts), isWhole: true, provision };
  }

  /** Removes images when the disk is too full, except those that are in use or excluded from removal. */
  public prune(
    { image_disk_headroom: headroom, excluded_images: retained }: ImageGcConfig,
    used: readonly string[],
  ) {
    // as in Mesos, a pull must not lose its layers
    if (!fs.existsSync(this.directory) || this.pulling.size > 0) return;
    const { blocks, bfree } = fs.statfsSync(this.directory);
    if (1 - bfree / blocks <= 1 - headroom) return;
    const spared = [...retained, ...used].map((image) => path.basename(this.fileOf(image)));
    for (const name of fs.readdirSync(this.directory)) {
      if (!spared.includes(name)) fs.rmSync(path.join(this.directory, name));
    }
    const left = fs.readdirSync(this.directory).map((name) => readParts(path.join(this.directory, name)));
    for (const store of [this.layers, this.provisioner])
      store.prune(left.filter((parts) => parts !== undefined));
  }

  private fileOf(image: string): string {
    return path.join(this.directory, encodeURIComponent(image));
  }

  /** Pulls an image. Returns its parts, or undefined for one that is simulated. */
  private async pull(image: string, isCached: boolean): Promise<ImageParts | undefined> {
    const file = this.fileOf(image);
    if (isCached && fs.existsSync(file)) return readParts(file);
    const pull = this.pulling.get(image) ?? this.bring(image).finally(() => this.pulling.delete(image));
    this.pulling.set(image, pull);
    const parts = await pull;
    fs.mkdirSync(this.directory, { recursive: true });
    fs.writeFileSync(file, parts === undefined ? "" : JSON.stringify(parts));
    return parts;
  }

  private async bring(image: string): Promise<ImageParts | undefined> {
    const name = parseImageName(image);
    if (isFolderImage(image)) {
      const parts = await this.layers.pull(this.fetcher, name);
      return NOT_BUILT in (this.layers.settings(parts).env ?? {}) ? undefined : parts;
    }
    const isSimulated = !standInFor(image).isPlaceholder;
    if (isSimulated && name.registry !== undefined) {
      await this.fetcher.manifest(name);
      return undefined;
    }
    const isThere = await isInLab(name);
    if (isSimulated ? isThere !== true : isThere === false) return undefined;
    return this.layers.pull(this.fetcher, name).catch((error: unknown) => {
      // a simulated image of Docker Hub gives way to one that the lab was given
      if (isSimulated && MISSING.test((error as Error).message)) return undefined;
      throw error;
    });
  }
}

function readParts(file: string): ImageParts | undefined {
  const text = fs.readFileSync(file, "utf8");
  return text === "" ? undefined : (JSON.parse(text) as ImageParts);
}

/** Whether the host of an image's registry exists; undefined if no resolver answers. A lab has no connection to any other network. */
async function isInLab(image: ImageName): Promise<boolean | undefined> {
  return lookup(registryHost(image)).then(
    () => true,
    ({ code }: NodeJS.ErrnoException) => (code === "ENOTFOUND" ? false : undefined),
  );
}

async function runCurl(args: readonly string[]): ReturnType<ConstructorParameters<typeof DockerFetcher>[0]> {
  const { code, stdout, stderr, message = "" } = await runProgram("curl", args);
  return { code, stdout, stderr: stderr || message };
}
