/** The parts of the output of our scripts that programs read. Terraform passes on nothing else from a script. */

/** Follows the name of a machine whose host key was refused, in the errors of the steps and the commands. */
export const CHANGED_HOST_KEY = "has a different host key than the recorded one";

/** `volume-data` prints this, and then `(N MiB)`, if the agent's disk has no room for a copy. */
export const TOO_LITTLE_DISK = "which has less free";

/** In the message of a task whose image its registry does not have. Some registries answer the same for a private image. */
export const NO_SUCH_IMAGE = "has no such image";
