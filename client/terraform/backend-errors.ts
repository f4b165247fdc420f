/** Errors of Terraform about the backend for which our commands have a better fix. */

/** `init` has found that the states are elsewhere than the stack says. */
export const CHANGED_BACKEND =
  /Backend configuration changed|Can't ask approval for state migration|Error asking for state migration action/;

/**
 * HCP Terraform would run on its own machines, and refuses to save the plan. A `cloud` block can save it, unless its workspace is
 * connected to a repository, but refuses `-parallelism`. With the execution mode Local, it only stores the state, and refuses nothing.
 *
 * @see https://github.com/hashicorp/terraform/blob/v1.11.4/internal/backend/remote/backend_plan.go
 * @see https://github.com/hashicorp/terraform/blob/v1.11.4/internal/cloud/backend_plan.go
 */
export const REMOTE_REFUSAL =
  /(?:Saving a generated plan is|Custom parallelism values are) currently not supported|Saved plans not allowed for workspaces with a VCS connection/;

/** Cause and fix of that error. */
export const REMOTE_RUNS =
  "this workspace runs Terraform remotely, where it has no SSH key and may be unable to save a plan; " +
  "in its general settings in HCP Terraform, set the execution mode to Local, and set its variables and credentials on this computer";
