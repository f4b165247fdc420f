/**
 * The messages between the two ends of an upload. Each request is the input of one SSH session: this program, and then, compressed with
 * gzip, a line with the `Request` and the bytes of its `parts`.
 */
import type { Content, UploadManifest } from "../../../lib/contracts/upload-format";
import type { Local } from "./three-way";

/**
 * - `preview` prints an `UploadPreview`, and changes nothing.
 * - `survey` prints the `Part`s that the agent lacks.
 * - `send` has these parts, and puts the files in place.
 * - `check` prints an `UploadCheck`.
 * - `undo` goes back to the files of the last `settle`.
 */
export const VERBS = ["preview", "survey", "send", "check", "undo", "settle"] as const;

/** The rest of a file, from an offset in bytes. */
export interface Part {
  readonly path: string;
  readonly content: Content;
  readonly offset: number;
}

export interface Request extends Omit<UploadManifest, "source">, Local {
  readonly verb: (typeof VERBS)[number];
  /** Identifies the deploy; empty outside of one. */
  readonly run: string;
  /** Whether to report the progress as events of a provisioner. */
  readonly asEvents?: boolean;
  readonly parts: readonly Part[];
}
