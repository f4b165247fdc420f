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
}

/** What a task finds in its file system, apart from its image and its volumes. */
export interface MountOptions {
  /**
   * Read-only files and folders, by their path in the container. A changed content updates the task.
   *
   * @default - none
   */
  readonly files?: Record<string, TaskFile>;
  /**
   * Folders in memory.
   *
   * @default - none
   */
  readonly tmpfs?: TaskTmpfs[];
  /**
   * Size of `/dev/shm`, in MiB.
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
