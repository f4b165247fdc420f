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
  /** Whether to report the progress as events of a step. */
  readonly asEvents?: boolean;
  readonly parts: readonly Part[];
}

/** The arguments with which Node reads a program of this many bytes from its input, and runs it only if it is complete. */
export function loaderArguments(bytes: number, words = "upload receive"): string {
  const read = `for(var b=Buffer.alloc(${bytes}),n=0;n<b.length;)n+=require("fs").readSync(0,b,n,b.length-n)||process.exit(1)`;
  return `-e '${read};Function("require","module",b.toString())(require,{})' ${words}`;
}

/** The Node that the agent's own program uses, or any other: `cp` also reaches agents that are not migrated yet. */
const WITH_NODE =
  "node=$({ . /opt/cdktf-mesos/lib/programs.sh && find_node; } 2>/dev/null || command -v node) || " +
  '{ echo "this agent lacks Node, so it cannot transfer files; renew it: npx cdktf-mesos renew" >&2; exit 1; }; exec "$node" "$@"';

/** The command that does so on an agent, as root. @param words the program's arguments */
export function loaderCommand(bytes: number, words?: string): string {
  return `sudo bash -c '${WITH_NODE}' - ${loaderArguments(bytes, words)}`;
}
