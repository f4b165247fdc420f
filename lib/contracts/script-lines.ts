/** The parts of the output of our scripts that programs read. Terraform passes on nothing else from a script. */

/** Exit code of `wait-service --started` if the service runs, but is not healthy yet. */
export const ONLY_STARTED = 5;

/** The state that `wait-service` prints for a replica without a task. */
export const NOT_RUNNING = "is not running";

/** The state that `wait-service` prints for a replica that is updated after others. */
export const QUEUED = "waits for its turn";

/** The state that `wait-service` prints for a service that a deploy has left stopped, or failed for good. */
export const LEFT_DOWN = "stays down, as it was before the master was replaced";

/** Prefix of a line with the name of a service. A step prints it if it fails while it waits for that service, before its own work. */
export const FAILED_DEPENDENCY = "failed-dependency=";

/** Follows the name of a machine whose host key was refused, in the errors of `host-keys.sh` and of the commands. */
export const CHANGED_HOST_KEY = "has a different host key than the recorded one";

/** `volume-data` prints this, and then `(N MiB)`, if the agent's disk has no room for a copy. */
export const TOO_LITTLE_DISK = "which has less free";

/** The answer of `ask-registries` for an image with a manifest of schema 1, whose digest cannot be computed. */
export const OLDEST_FORMAT = "the image has Docker's oldest format";

/** In the message of a task whose image its registry does not have. Some registries answer the same for a private image. */
export const NO_SUCH_IMAGE = "has no such image";
