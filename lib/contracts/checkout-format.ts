/** The synth notes what each task takes from the checkout, so that a deploy can refuse one that lacks a part of it. */

/** With the value `true`, a deploy accepts such a checkout. `deploy --allow-missing` sets it. */
export const ALLOW_MISSING_VARIABLE = "CDKTF_MESOS_ALLOW_MISSING";

/** In the stack's folder, with the `TaskInputs` by the names of the services and jobs. It is no part of the stack, which all checkouts share. */
export const INPUTS_FILE = "checkout.json";

/** The most git-ignored paths that the masters record for a task. A fresh clone lacks them all, so a few are enough to notice it. */
export const MOST_IGNORED = 50;

/** A folder or a file that a task gets in its image or in a mount. */
export interface InputSource {
  readonly path: string;
  /** Lists of lines as in `.dockerignore`. A path is left out if any list excludes it. */
  readonly rules?: readonly (readonly string[])[];
}

/** All paths are relative to the project. */
export interface TaskInputs {
  readonly sources: readonly InputSource[];
  /** The files in them that git ignores. A folder that it ignores as a whole has a final slash, and stands for those that are not listed. */
  readonly ignored: readonly string[];
  /** The parts of the commit that the sources lack, each with its fix. */
  readonly gaps: readonly string[];
}
