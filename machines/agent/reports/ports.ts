/** Access to the tasks' sandboxes, which only the reports need. Tests simulate it. */

/** The file `stdout` or `stderr` of a task. */
export interface Output {
  /** Its length in bytes. */
  readonly size: number;
  /** The bytes that it takes of the disk. */
  readonly diskBytes: number;
  /** The time of its last change, in seconds since 1970. */
  readonly changedAt: number;
}

/** The sandboxes of tasks. A task can replace its output with a link or a pipe, so these use only regular files. None of them throws. */
export interface Sandboxes {
  /** The names of the folders in a folder, without links; none if it cannot be read. */
  folders(path: string): string[];
  output(path: string): Output | undefined;
  /** Reads at most `length` bytes. */
  read(path: string, from: number, length: number): Buffer | undefined;
  /** Frees the disk of the first bytes of a file. It keeps its length, so readers that have noted their place still find it. */
  free(path: string, length: number): void;
}
