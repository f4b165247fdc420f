/** Codes for programs, in texts that Mesos passes on. It has no other field for a cause. */

/** In the message of a task whose image its registry does not have. Some registries answer the same for a private image. */
export const IMAGE_NOT_FOUND = "[image-not-found]";

/** Comes before the reason in the message of a task whose image is for another processor. */
export const WRONG_PLATFORM = "[wrong-platform]";

/** In the log of a job that a rehearsal has not run, because its image is simulated. */
export const NOT_RUN = "[not-run]";

/** The only line in the log of a task with `dropsOutput`, at each start. */
export const DROPPED_OUTPUT =
  "its output is dropped, because the Compose file has logging: { driver: none }; remove that to see it";
