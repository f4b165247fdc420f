import * as fs from "node:fs";
import * as path from "node:path";
import type { ImageManifest } from "../image";
import { type DockerFetcher, type ImageParts, partsOf } from "./docker-fetcher";
import { type ImageName } from "./image-name";
import { type AsRoot, copyLayers, removeFiles, unpackLayer } from "./layers";

/** The configuration of an image, limited to what Mesos reads. */
interface Configuration {
  readonly config?: {
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
    readonly Env?: readonly string[] | null;
    readonly WorkingDir?: string;
  };
}

/** Layers and configurations of images, in the folders that Mesos gives them in `--docker_store_dir`. */
export class LayerStore {
  private readonly layers: string;
  private readonly staging: string;

  constructor(
    directory: string,
    private readonly asRoot: AsRoot = [],
  ) {
    this.layers = path.join(directory, "layers");
    this.staging = path.join(directory, "staging");
  }

  /**
   * Pulls an image's configuration, and the layers that are not there yet.
   *
   * @throws Error with the message of Mesos
   */
  public async pull(fetcher: DockerFetcher, image: ImageName): Promise<ImageParts> {
    const parts = partsOf(await fetcher.manifest(image));
    const missing = parts.layers.filter((layer) => !fs.existsSync(this.filesOf(layer)));
    for (const directory of [this.layers, this.staging]) fs.mkdirSync(directory, { recursive: true });
    const staging = fs.mkdtempSync(path.join(this.staging, "pull-"));
    const archive = (digest: string) => path.join(staging, digest);
    try {
      const all = [parts.config, ...missing];
      await Promise.all(all.map((digest) => fetcher.blob(image, digest, archive(digest))));
      await Promise.all(missing.map((layer) => this.add(layer, archive(layer))));
      missing.forEach((layer) => removeArchive(`${archive(layer)}-archive`));
      fs.renameSync(archive(parts.config), path.join(this.layers, parts.config));
    } finally {
      await removeFiles([staging], this.asRoot);
    }
    return parts;
  }

  /** The settings of an image that is there. */
  public settings({ config }: ImageParts): ImageManifest {
    const text = fs.readFileSync(path.join(this.layers, config), "utf8");
    const { Entrypoint, Cmd, Env, WorkingDir } = (JSON.parse(text) as Configuration).config ?? {};
    const variables = (Env ?? []).filter((line) => line.includes("="));
    return {
      entrypoint: Entrypoint ?? [],
      cmd: Cmd ?? [],
      env: Object.fromEntries(
        variables.map((line) => [line.replace(/=.*/s, ""), line.replace(/^[^=]*=/, "")]),
      ),
      workdir: WorkingDir === "" ? undefined : WorkingDir,
    };
  }

  /** Makes the files of a container from an image that is there. */
  public async provision({ layers }: ImageParts, root: string): Promise<void> {
    await copyLayers(
      layers.map((layer) => this.filesOf(layer)),
      root,
      this.asRoot,
    );
  }

  /** Removes what none of these images has. */
  public prune(images: readonly ImageParts[]): void {
    if (!fs.existsSync(this.layers)) return;
    const used = new Set(images.flatMap(({ config, layers }) => [config, ...layers]));
    for (const name of fs.readdirSync(this.layers))
      if (!used.has(name)) fs.rmSync(path.join(this.layers, name), { recursive: true });
  }

  private filesOf(layer: string): string {
    return path.join(this.layers, layer, "rootfs");
  }

  private async add(layer: string, archive: string): Promise<void> {
    // another image may have brought it meanwhile
    if (fs.existsSync(this.filesOf(layer))) return;
    fs.renameSync(archive, `${archive}-archive`);
    const files = path.join(archive, "rootfs");
    fs.mkdirSync(files, { recursive: true });
    await unpackLayer(`${archive}-archive`, files, this.asRoot);
    if (!fs.existsSync(this.filesOf(layer))) fs.renameSync(archive, path.join(this.layers, layer));
  }
}

/**
 * Mesos also removes the archives of layers that it has not unpacked, because another image had brought them.
 *
 * @throws Error with its message, if there is none
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/provisioner/docker/registry_puller.cpp
 */
function removeArchive(file: string): void {
  if (!fs.existsSync(file))
    throw new Error(`Failed to remove '${file}' after extraction: No such file or directory`);
  fs.rmSync(file);
}
