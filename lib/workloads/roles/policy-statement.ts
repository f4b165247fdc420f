/** Whether a statement allows or denies its actions. */
export enum StatementEffect {
  /** The actions are allowed, unless another statement denies them. */
  ALLOW = "Allow",
  /** The actions are denied, even if another statement allows them. */
  DENY = "Deny",
}

/**
 * A statement in the policy of a `TaskRole`. Its lists and their entries may be Terraform values.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements.html
 */
export interface TaskRoleStatement {
  /**
   * Actions, like `s3:GetObject` or `sqs:*`.
   *
   * @default - none; give either this or `notActions`
   */
  readonly actions?: string[];
  /**
   * The statement applies to all actions except these.
   *
   * @default - none
   */
  readonly notActions?: string[];
  /**
   * ARNs of resources, or `*` for all.
   *
   * @default - none; give either this or `notResources`
   */
  readonly resources?: string[];
  /**
   * The statement applies to all resources except these.
   *
   * @default - none
   */
  readonly notResources?: string[];
  /**
   * Whether it allows or denies.
   *
   * @default StatementEffect.ALLOW
   */
  readonly effect?: StatementEffect;
  /**
   * Conditions by operator and key, like `{ StringLike: { "s3:prefix": ["uploads/*"] } }`.
   *
   * @default - none
   */
  readonly conditions?: Record<string, Record<string, unknown>>;
  /**
   * Name of the statement, of letters and digits.
   *
   * @default - none
   */
  readonly sid?: string;
}
