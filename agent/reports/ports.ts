/** Access to HTTP and to the tasks' sandboxes, which only the reports need. Tests simulate both. */

export interface WebRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The time for the whole answer, in seconds. */
  readonly limitSec: number;
}

export interface WebAnswer {
  /** Whether an answer came, with a status from 200 to 299. */
  readonly ok: boolean;
  /** The body, or the reason why no answer came. */
  readonly text: string;
}

/** Sends a request by HTTP or HTTPS. It uses no proxy, follows no redirect and never throws. */
export type Web = (request: WebRequest) => Promise<WebAnswer>;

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
