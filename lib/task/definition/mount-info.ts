/** Turns `files`, `tmpfs` and `sharedMemoryMiB` into the mounts of a container's spec. */
import { Token } from "cdktf";
import type { Construct } from "constructs";
import type { ContainerMount } from "../../contracts/container-spec";
import { ValidationError } from "../../errors";
import { FILE_PREFIX } from "../../contracts/definition-format";
import { type FilesArchive, packFiles } from "../properties/files-archive";
import type { TaskTmpfs } from "../properties/mount-options";
import type { TaskFile } from "../properties/task-file";
import type { CompleteTask } from "../properties/task-rules";

/** Key for more options of a tmpfs, which only a Compose file sets. */
export const TMPFS_FLAGS = Symbol("flags");

/** A tmpfs with such options. */
export interface TmpfsWithFlags extends TaskTmpfs {
  readonly [TMPFS_FLAGS]?: readonly ("noexec" | "ro")[];
}

type Files = readonly (readonly [path: string, file: TaskFile])[];

/**
 * Adds the mounts of a task, and the archive with its files.
 *
 * @throws ValidationError if paths conflict, a source cannot be read, or the files exceed a limit
 */
export function withMounts(scope: Construct, task: CompleteTask): CompleteTask {
  const files = Object.entries(task.files ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  const archive = files.length > 0 ? packFiles(scope, task, files) : undefined;
  const container = { ...task.container, mounts: containerMounts(scope, task, fileMounts(files, archive)) };
  if (archive === undefined) return { ...task, container };
  const [texts, secrets]: [Record<string, string>, CompleteTask["secrets"]] = [{}, { ...task.secrets }];
  files.forEach(([, { _content: content }], index) => {
    const name = `${FILE_PREFIX}${index + 1}`;
    if ("secret" in content) secrets[name] = content.secret;
    else if ("text" in content && Token.isUnresolved(content.text)) texts[name] = content.text;
  });
  return {
    ...task,
    container,
    archive,
    secrets,
    environment: { ...task.environment, ...texts },
  };
}

function fileMounts(files: Files, archive: FilesArchive | undefined): ContainerMount[] {
  return files.map(([path, { _options: options }], index) => ({
    kind: archive?.folders.includes(path) ? "folder" : "file",
    name: `${index + 1}`,
    owner: options.owner ?? (options.mode === undefined ? undefined : "user"),
    path,
  }));
}

function tmpfsMount(tmpfs: TmpfsWithFlags): ContainerMount {
  const { path, sizeMiB, mode = "1777", owner, [TMPFS_FLAGS]: flags } = tmpfs;
  const [uid, gid] = owner?.split(":").map(Number) ?? [];
  return { kind: "tmpfs", path, mode, sizeMiB, uid, gid, flags };
}

/** Outer paths come first, as in Docker. Mesos has mounted the volumes before, so an agent mounts those again that it has hidden. */
function containerMounts(
  scope: Construct,
  task: CompleteTask,
  files: readonly ContainerMount[],
): ContainerMount[] {
  const { tmpfs = [], sharedMemoryMiB: sizeMiB } = task;
  const shared = sizeMiB === undefined ? [] : [{ path: "/dev/shm", sizeMiB }];
  const own = [...[...tmpfs, ...shared].map(tmpfsMount), ...files];
  const volumes = task.volumes.map(({ path }): ContainerMount => ({ kind: "volume", path }));
  validatePaths(scope, [...own, ...volumes]);
  // Only the agent knows the links of the image, by which any folder may lie above a volume.
  const hidden = own.some(({ kind }) => kind !== "file") ? volumes : [];
  const depth = ({ path }: ContainerMount) => path.split("/").length;
  return [...own, ...hidden].sort((a, b) => depth(a) - depth(b));
}

function validatePaths(scope: Construct, mounts: readonly ContainerMount[]): void {
  const refuse = (rule: string) =>
    new ValidationError(scope, `'files', 'tmpfs' and 'volumes' must ${rule}`, "files");
  for (const mount of mounts) {
    const path = JSON.stringify(mount.path);
    if (mounts.some((other) => other !== mount && other.path === mount.path))
      throw refuse(`have different paths, got ${path} twice; remove one`);
    const file = mounts.find((other) => other.kind === "file" && mount.path.startsWith(`${other.path}/`));
    if (file !== undefined)
      throw refuse(`have no path within a file, got ${path} within ${JSON.stringify(file.path)}; move one`);
  }
}
