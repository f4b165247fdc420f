import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import type { ImageParts } from "../../../../mesos/registry/docker-fetcher";
import { removeFiles } from "../../../../mesos/registry/layers";
import type { LayerStore } from "../../../../mesos/registry/pulled-image";
import { runProgram } from "../../../../mesos/run-program";

/** OVERLAYFS_SUPER_MAGIC of statfs(2). */
const OVERLAY = 0x794c7630;

/**
 * Makes the files of containers. Like Mesos, it mounts an overlay, unless its own folder is on one: then it copies the image. Unlike
 * Mesos, it first merges the layers of each image.
 */
export class Provisioner {
  private readonly merging = new Map<string, Promise<void>>();

  /** @param directory gets a folder for each image */
  constructor(
    private readonly directory: string,
    private readonly layers: LayerStore,
  ) {}

  public async provision(parts: ImageParts, root: string): Promise<void> {
    fs.mkdirSync(root, { recursive: true });
    if (fs.statfsSync(root).type === OVERLAY) return this.layers.provision(parts, root);
    const lower = this.folderOf(parts);
    const merged =
      this.merging.get(lower) ?? this.merge(parts, lower).finally(() => this.merging.delete(lower));
    this.merging.set(lower, merged);
    await merged;
    // The mount hides these two.
    for (const name of ["upper", "scratch"]) fs.mkdirSync(path.join(root, name));
    const folders = `lowerdir=${lower},upperdir=${root}/upper,workdir=${root}/scratch`;
    await promisify(execFile)("mount", ["-t", "overlay", "-o", folders, "overlay", root]);
  }

  /** Removes the merged layers of all other images, unless a container may still use them. */
  public prune(images: readonly ImageParts[]): void {
    if (!fs.existsSync(this.directory) || this.merging.size > 0) return;
    const retained = images.map((parts) => this.folderOf(parts));
    const mounts = fs.readFileSync("/proc/mounts", "utf8");
    for (const folder of fs.readdirSync(this.directory).map((name) => path.join(this.directory, name)))
      if (!retained.includes(folder) && !mounts.includes(folder)) fs.rmSync(folder, { recursive: true });
  }

  private folderOf({ config }: ImageParts): string {
    return path.join(this.directory, config.replace(":", "-"));
  }

  private async merge(parts: ImageParts, folder: string): Promise<void> {
    if (fs.existsSync(folder)) return;
    await removeFiles([`${folder}.partial`], []);
    await this.layers.provision(parts, `${folder}.partial`);
    fs.renameSync(`${folder}.partial`, folder);
  }
}

/** Removes a folder with the files of a container, or with several such folders. */
export async function removeProvisioned(folder: string): Promise<void> {
  const mounts = fs.readFileSync("/proc/mounts", "utf8").match(/(?<=^overlay )\S+/gm) ?? [];
  for (const mount of mounts.filter((one) => [one, path.dirname(one)].includes(folder)))
    await runProgram("umount", ["--lazy", mount]);
  // In another process, as in Mesos: the agent must go on answering.
  if (fs.existsSync(folder)) await removeFiles([folder], []);
}
