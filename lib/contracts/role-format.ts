/** Name of the inline policy with the statements of a `TaskRole`. The summary of a plan finds it by this name. */
export const ROLE_POLICY_NAME = "task-rights";
