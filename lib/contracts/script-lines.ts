/** The parts of the output of our scripts that programs read. Terraform passes on nothing else from a script. */

/** Exit code of `wait-service --started` if the service runs, but is not healthy yet. */
export const ONLY_STARTED = 5;

/** The state that `wait-service` prints for a replica without a task. */
export const NOT_RUNNING = "is not running";

/** The state that `wait-service` prints for a replica that is updated after others. */
export const QUEUED = "waits for its turn";

/** Prefix of a line with the name of a service. A step prints it if it fails while it waits for that service, before its own work. */
export const FAILED_DEPENDENCY = "failed-dependency=";
