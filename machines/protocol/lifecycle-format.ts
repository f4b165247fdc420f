/** The labels for the checks and restarts of `V11`. This file is part of the launcher's bundle, so it imports nothing. */

/** Marks a TCP check that the user did not write. It only decides where requests go. The value is its port. */
export const LISTENS_LABEL = "cdktf-mesos:listens";

/** Marks a task that restarts at Docker's pace. The value is its `RestartLimit`. */
export const RESTART_LABEL = "cdktf-mesos:restart";

/** How long routers hold the requests of a service that restarts, in seconds. A load balancer gives up after 60. */
export const HOLD_SEC = 30;

/** The most failures that Mesos can count: 136 years of one a second. */
export const ENDLESS_FAILURES = 2 ** 32 - 1;
