import type { Template } from "../../../client/stacks/template";
import type { VariableOptions } from "../../../client/terraform/variables";

/** One reason for a failure. */
export interface Cause {
  /** The machines, services or resources that it has hit. */
  readonly names?: readonly string[];
  /** The reason in one line. */
  readonly text: string;
  readonly details?: readonly string[];
  /** Commands to try before the failed one. */
  readonly next?: readonly string[];
  /** Commands to run instead of all others. */
  readonly only?: readonly string[];
  /** Whether the details are output of a script, which the progress or `--verbose` shows too. */
  readonly isScript?: boolean;
  /** Set if it may come from the loss of a host, or comes from that of a volume. */
  readonly loss?: "host" | "volume";
}

/** A command that has failed in a stack. */
export interface FailedCommand {
  /** The command line that repeats it. */
  readonly again: string;
  /** Its name, like `deploy`, and its options, if it works on stacks. */
  readonly command?: string;
  readonly options?: VariableOptions;
  /** The stack's folder, as the user would type it. */
  readonly folder: string;
  readonly template: Template;
  /** Whether other commands need `--cluster`. */
  readonly hasSeveralClusters: boolean;
}
