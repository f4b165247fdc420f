/** Keeps the folders that an image declares as `VOLUME`. */
import * as fs from "node:fs";
import { posix } from "node:path";
import type { ContainerStart, VolumeMount } from "../../../../lib/contracts/container-spec";
import { ifReachable } from "../../../runtime/model/errors";
import { isReachable } from "../../../runtime/system/node-disk";
import { type ImageVolumePlan, planImageVolumes, type Site } from "../image-volumes";
import { copyInto, md5 } from "./filling";
import { lock, run, say } from "./programs";
import { mountPoints, Root } from "./root";

/** Fills the folders that are new. Call it before anything hides the image. @returns also the file that the task must keep locked */
export function keepImageVolumes(
  root: Root,
  spec: ContainerStart,
  declared: readonly string[],
): ImageVolumePlan & { readonly lockFile?: string } {
  const plan = planImageVolumes(spec, declared, siteOf(root));
  const { store, kept, lost } = plan;
  for (const path of lost)
    say(`the image's VOLUME '${path}' is not kept: its data is lost when this task ends`);
  if (store === undefined || kept.length === 0) return plan;

  const data = new Root(fs.realpathSync(store.folder));
  // The launcher lets replicas overlap, even with their own lost predecessors.
  const lockFile = `${posix.dirname(data.folder)}/lock-${md5(store.subPath.replace(/\/$/, ""))}`;
  const descriptor = fs.openSync(lockFile, "a");
  if (!lock(descriptor, "--nonblock")) {
    say("waiting for the end of the task that still uses the image's volumes");
    lock(descriptor);
  }
  for (const { path, resolved } of kept) {
    const [subPath, mark] = [posix.join(store.subPath, path), markOf(store, path)];
    if (![mark, subPath].every((one) => isReachable(data.folder + one)))
      fill(root.folder + resolved, data, { subPath, mark, path });
  }
  return { ...plan, lockFile };
}

/** A folder may have those of inner mounts, so a file marks it as filled. */
function markOf({ subPath }: VolumeMount, path: string): string {
  return posix.join(subPath, ".filled", md5(path));
}

function siteOf(root: Root): Site {
  return {
    resolve: (path) => ifReachable(() => root.resolve(path)),
    isFile: (path) => root.stat(path)?.isDirectory() === false,
    isInMount: (path) =>
      [...mountPoints()].some(
        (point) => point.startsWith(`${root.folder}/`) && `${root.folder}${path}/`.startsWith(`${point}/`),
      ),
    hasData: (folder) => (ifReachable(() => fs.readdirSync(folder)) ?? []).length > 0,
    isFilled: (store, path) => isReachable(store.folder + markOf(store, path)),
  };
}

function fill(
  source: string,
  data: Root,
  { subPath, mark, path }: Record<"subPath" | "mark" | "path", string>,
): void {
  const volume = posix.dirname(data.folder);
  // The task that fills volumes and backups take this lock too.
  const descriptor = fs.openSync(volume, "r");
  lock(descriptor);
  const folder = data.walk(subPath, "folder", true);
  const refusal = new Error(`the volume at ${path} has a file or a symbolic link where it needs a folder`);
  if (folder === undefined) throw refusal;
  if (isReachable(source)) copyInto(folder, source, volume);
  if (data.walk(mark, "file", true) === undefined) throw refusal;
  run(["sync", "--file-system", volume]);
  fs.closeSync(descriptor);
}
