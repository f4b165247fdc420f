/** Mounts volumes where Mesos cannot, because it follows links. Other tasks can change those at any time, so each mount is between open folders. */
import * as fs from "node:fs";
import { posix } from "node:path";
import type { VolumeMount } from "../../../../lib/contracts/container-spec";
import { mount, OWN, run } from "./programs";
import { kindOf, Place, Root } from "./root";

/** The list of a volume's uploaded files with mode 640. */
const GROUP_ONLY = ".group-only";

/** A volume with the owner of its path in the image, or of the nearest folder above. */
export type Bind = VolumeMount & { readonly imageOwner: number };

export function mountVolumes(root: Root, volumes: readonly VolumeMount[]): void {
  const readOnly = volumes.flatMap((volume) => {
    const source = openSource(volume);
    const kind = kindOf(source.stat()) ?? "folder";
    mount("--bind", source, root.open(volume.path, kind));
    const mounted = root.open(volume.path, kind);
    if (!mounted.isSame(source))
      throw new Error(`the volume at ${volume.path} was moved while the task started`);
    return volume.isReadOnly ? mounted : [];
  });
  // Last, as an inner volume needs its folder in the outer one.
  for (const mounted of readOnly) mount("--options", "remount,bind,ro,nodev,nosuid", mounted);
}

function openSource({ folder, subPath, path }: VolumeMount): Place {
  const data = new Root(fs.realpathSync(folder));
  const source = data.walk(subPath, "file", false) ?? data.walk(subPath, "folder", true);
  if (source !== undefined) return source;
  throw new Error(`the volume at ${path} has a symbolic link where its 'subPath' needs a folder`);
}

/** Call it before the volumes are mounted. */
export function bindsOf(root: Root, volumes: readonly VolumeMount[]): Bind[] {
  const ownerOf = (path: string): number => root.stat(path)?.uid ?? ownerOf(posix.dirname(path));
  return volumes.flatMap((one) =>
    one.isBind ? { ...one, imageOwner: ownerOf(root.resolve(one.path)) } : [],
  );
}

/** Lets users read the uploaded files with mode 640. Call it before `grantBinds`. */
export function grantReading(volumes: readonly VolumeMount[], users: readonly string[]): void {
  for (const folder of new Set(volumes.map((one) => one.folder)))
    if (fs.existsSync(`${folder}/${GROUP_ONLY}`)) run([`${OWN}/grant-access`, "--read", folder, ...users]);
}

/** @param later the users that root may become, the likeliest first */
export function grantBinds(binds: readonly Bind[], uid: number, later: readonly string[]): void {
  for (const bind of binds) {
    // The lock of the other form, so that neither loses the entries of the other.
    const list = Place.at(bind.folder).child(GROUP_ONLY, "file");
    const heirs = later.length === 0 ? [] : [`${bind.imageOwner}`, ...later.slice(0, 1), ...later];
    const grant = [
      `${OWN}/grant-access`,
      openSource(bind),
      bind.isReadOnly ? "RO" : "RW",
      bind.path,
      `${uid}`,
    ];
    run([...(list ? ["flock", list] : []), ...grant, ...heirs]);
  }
}
