import type { TaskFile } from "./task-file";

/** A folder in memory, which is empty at each start. */
export interface TaskTmpfs {
  /** Folder in the container, like `/tmp`. */
  readonly path: string;
  /**
   * Its size, in MiB. What it holds counts towards the task's memory.
   *
   * @default - only the task's memory limits it
   */
  readonly sizeMiB?: number;
  /**
   * Permissions, in octal digits.
   *
   * @default "1777"
   */
  readonly mode?: string;
  /**
   * Owner, as numbers: `UID` or `UID:GID`.
   *
   * @default - root
   */
  readonly owner?: string;
}

/** Additions to a task's file system, other than volumes. */
export interface MountOptions {
  /**
   * Read-only files and folders, by their path in the container. A changed content updates the task.
   *
   * A folder hides what the image has there. Missing folders above a path are created, and links of the image are followed within the
   * container. A path may lie within a volume, where an empty file or folder remains, within `tmpfs`, or within another folder of `files`.
   *
   * A task may have 64 paths, with 2,000 files and folders and 10 MiB in all, and 2 MiB when compressed. They count towards its memory. For
   * more, use `TaskImage.fromFolder`.
   *
   * @default - none
   */
  readonly files?: Record<string, TaskFile>;
  /**
   * Folders in memory, at most 64. They hide what the image has there. Unlike in Docker, programs in them can run.
   *
   * @default - none
   */
  readonly tmpfs?: TaskTmpfs[];
  /**
   * Size of `/dev/shm`, in MiB. Each replica has its own, and what it holds counts towards its memory.
   *
   * @default - only the task's memory limits it
   */
  readonly sharedMemoryMiB?: number;
  /**
   * Whether the task can write only to its `volumes`, `tmpfs` and `/dev/shm`.
   *
   * @default false
   */
  readonly readOnlyRoot?: boolean;
}
