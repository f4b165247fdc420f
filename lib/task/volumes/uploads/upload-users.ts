/** Connects services and jobs to the uploads that they mount. */
import { dependable, type TerraformResource } from "cdktf";
import { withMetadata } from "../../../private/with-metadata";
import type { MountedUploads } from "../../../contracts/deploy-provisioners";
import type { IVolume } from "../volume";
import { versionOf } from "./upload-entries";
import { liesIn } from "../../../contracts/upload-format";
import { VolumeUpload } from "./volume-upload";

/** The part of a task that decides which uploads it uses. */
interface Mounting {
  readonly taskName: string;
  readonly volumes: readonly { readonly volume: IVolume; readonly subPath?: string }[];
}

/** The part of a `TaskRegistry` that uploads need. */
interface Cluster {
  readonly repair: string;
  prepareFor(resource: VolumeUpload["uploaded"]): void;
}

/** The uploads that a task mounts, each with the mounted paths. */
export function uploadsOf({ volumes }: Mounting): { upload: VolumeUpload; subPaths: string[] }[] {
  return [...new Set(volumes.flatMap(({ volume }) => VolumeUpload.into(volume)))].flatMap((upload) => {
    const { volume, subPath: root } = upload.props;
    const subPaths = volumes
      .filter((mount) => mount.volume === volume)
      .map(({ subPath = "" }) => subPath)
      .filter((path) => liesIn(path, root) || liesIn(root, path));
    return subPaths.length === 0 ? [] : { upload, subPaths };
  });
}

/** Adds the hash by which a task is updated when its files change. A task without uploaded files stays as it is. */
export function withUploads<Task extends Mounting>(task: Task): Task {
  const seen = uploadsOf(task)
    .flatMap(({ upload, subPaths }) =>
      upload.entries.filter(({ path }) => subPaths.some((mounted) => liesIn(path, mounted))),
    )
    // A fresh clone lacks empty folders and databases, which is no reason to restart.
    .filter(({ content, database }) => content !== "folder" && database === undefined)
    .sort((a, b) => (a.path < b.path ? -1 : 1));
  if (seen.length === 0) return task;
  // With a salt for each task, their hashes together would be a long hash.
  const salt = task.volumes[0]?.volume._place.folder ?? "";
  return { ...task, uploads: versionOf(seen, salt) };
}

/**
 * Makes a task wait for its uploads.
 *
 * @param installed the resource that installs its definition
 * @param updated the resource that waits until it runs, or has run
 */
export function useUploads(
  task: Mounting,
  [installed, updated = installed]: readonly [installed: TerraformResource, updated?: TerraformResource],
  cluster: Cluster,
): void {
  const uploads = uploadsOf(task);
  if (uploads[0] === undefined) return;
  for (const { upload, subPaths } of uploads) {
    cluster.prepareFor(upload.uploaded);
    upload.addUser({ repair: cluster.repair, taskName: task.taskName, subPaths, updated });
    installed.dependsOn = [...(installed.dependsOn ?? []), dependable(upload.uploaded)];
  }
  withMetadata(updated, () => ({ repeatsUploads: uploads.map(({ upload }) => upload.path) }));
}

/** The input with which the last provisioner of a task repeats its uploads, or undoes them after a failure. */
export function mountedUploads(task: Mounting): MountedUploads | undefined {
  const uploads = uploadsOf(task).map(({ upload }) => upload);
  // All volumes of a task are on one agent.
  return uploads[0] && { ...uploads[0].provisionerInput, folders: uploads.map(({ path }) => path) };
}
