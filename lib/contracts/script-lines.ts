/** The parts of the output of our scripts that programs read. Terraform passes on nothing else from a script. */

/**
 * In the message of a task whose image its registry does not have. Some registries answer the same for a private image.
 * Projects also have it in `compose-images.json`, so it must never change.
 */
export const NO_SUCH_IMAGE = "has no such image";

/** Begins the reason in the message of a task whose image is for another processor. */
export const WRONG_MACHINE = "the image is for";

/** In the log of a job that a rehearsal has not run, because its image is simulated. */
export const NOT_RUN = "[not-run]";
