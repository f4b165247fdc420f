/** Errors of Terraform about the backend for which our commands have a better fix. */

/** `init` has found that the states are elsewhere than the stack says. */
export const CHANGED_BACKEND =
  /Backend configuration changed|Can't ask approval for state migration|Error asking for state migration action/;

/**
 * HCP Terraform would make the plan on its own machines, and refuses to save it. With the execution mode Local, it only stores the
 * state, and refuses nothing. A `cloud` block can also save a remote plan, unless its workspace is connected to a repository.
 *
 * @see https://github.com/hashicorp/terraform/blob/v1.11.4/internal/backend/remote/backend_plan.go
 * @see https://github.com/hashicorp/terraform/blob/v1.11.4/internal/cloud/backend_plan.go
 */
export const UNSAVED_PLAN =
  /Saving a generated plan is currently not supported|Saved plans not allowed for workspaces with a VCS connection/;

/** Cause and fix of that error. */
export const REMOTE_RUNS =
  "this workspace runs Terraform remotely, and cannot save a plan for you to confirm; " +
  "in its general settings in HCP Terraform, set the execution mode to Local, and set its variables and credentials on this computer";
