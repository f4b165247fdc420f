/** The variable of a definition with the ARN of the task's IAM role. The task itself does not get it. */
export const ROLE_VARIABLE = "CDKTF_MESOS_AWS_ROLE";

/** Name of the inline policy with the statements of a `TaskRole`. The summary of a plan finds it by this name. */
export const ROLE_POLICY_NAME = "task-rights";
