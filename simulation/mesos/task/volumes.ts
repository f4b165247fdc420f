import * as fs from "node:fs";
import * as path from "node:path";
import type { VolumeInfo } from "../task-info";

/** A folder or file of the machine that a container gets. */
export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
}

/** Where the volumes of a container go, and where those that are images come from. */
export interface VolumePlaces {
  /** Its root directory; `/` without an image. */
  readonly root: string;
  readonly sandbox: string;
  /** Unpacks the image of the volume with this index, and returns its folder. */
  unpack(image: NonNullable<VolumeInfo["image"]>, index: number): Promise<string>;
  /**
   * Converts a path on the machine to one for this process.
   *
   * @default - this process runs on the machine
   */
  readonly locate?: (file: string) => string;
}

/**
 * Makes the places at which a container gets its volumes, as the real agent does: from outside. So an absolute link in the image leads to
 * the machine's own folder, and the task runs without that volume.
 *
 * @throws Error with the message of the real agent, when the machine lacks a path
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/isolators/volume/host_path.cpp
 */
export async function prepareVolumes(volumes: readonly VolumeInfo[], places: VolumePlaces): Promise<Mount[]> {
  const mounts: Mount[] = [];
  const { locate = (file: string) => file } = places;
  for (const [index, { container_path: inside, host_path: given = "", image, mode }] of volumes.entries()) {
    const source = image === undefined ? given : await places.unpack(image, index);
    if (!fs.existsSync(locate(source)))
      throw new Error(`Path '${source}' in HOST_PATH volume does not exist`);
    const target = path.join(path.isAbsolute(inside) ? places.root : places.sandbox, inside);
    if (!fs.existsSync(locate(target))) makeLike(locate(source), locate(target));
    mounts.push({ source, target, isReadOnly: mode === "RO" });
  }
  return mounts;
}

/** Beginning of a command line that mounts a volume, and then runs the rest. It needs a mount namespace of its own. */
export function mountFirst({ source, target, isReadOnly }: Mount): string[] {
  const script = 'mount --rbind --options "$1" "$2" "$3" && exec "${@:4}"';
  return ["bash", "-c", script, "volume", isReadOnly ? "ro" : "rw", source, target];
}

function makeLike(source: string, target: string): void {
  const isFolder = fs.statSync(source).isDirectory();
  fs.mkdirSync(isFolder ? target : path.dirname(target), { recursive: true });
  if (!isFolder) fs.writeFileSync(target, "");
}
