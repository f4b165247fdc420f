import type { Construct } from "constructs";
import { checkedProps } from "../../private/checked-props";
import { requireOwnName } from "../../private/environments";
import { validateForm, validateIdentifier, validateLiteral } from "../../private/value-checks";

/** Options for a secret that is stored in AWS. */
export interface StoredSecretOptions {
  /**
   * Field with the value, like `password`, if the secret is a JSON object. Printable ASCII without backslashes.
   *
   * @default - the whole secret is the value
   */
  readonly field?: string;
  /**
   * ARN of the customer managed KMS key that encrypts the secret. The masters get the right to decrypt with it.
   *
   * @default - an AWS managed key encrypts the secret, which needs no further right
   */
  readonly keyArn?: string;
}

/** A secret that is stored in AWS. */
export interface StoredSecret extends StoredSecretOptions {
  /** The AWS service that stores the secret, as in its host name, actions and ARNs. */
  readonly service: "ssm" | "secretsmanager";
  /** Name of the secret; for Secrets Manager, its name or ARN. */
  readonly id: string;
}

/** @see https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_PutParameter.html */
const PARAMETER = /^(?!\/?(?:aws|ssm))(?=.{1,1011}$)(?:(?:\/[\w.-]+){1,15}|[\w.-]+)$/i;

/**
 * Only the secrets that services of AWS create have a `!`, as in `rds!db-…`.
 *
 * @see https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_CreateSecret.html
 */
const SECRET =
  /^(?:[\w/+=.@!-]{1,512}|arn:aws[a-z-]*:secretsmanager:[a-z0-9-]+:\d{12}:secret:[\w/+=.@!-]{1,512}-\w{6})$/;

const RULES = {
  ssm: [
    PARAMETER,
    'the name of a parameter like "/payments/password": letters, digits and ._-, in at most 15 levels, not beginning with aws or ssm',
  ],
  secretsmanager: [
    SECRET,
    'the name or the ARN of a secret in Secrets Manager like "payments/password": letters, digits and /_+=.@-',
  ],
} as const;

/** Refuses a name that no secret in AWS can have, and an invalid `field` or `keyArn`. */
export function validateStoredSecret(
  scope: Construct,
  property: string,
  { service, id, field, keyArn, ...others }: StoredSecret,
): void {
  checkedProps(scope, "StoredSecretOptions", others, `${property}.`);
  const [form, rule] = RULES[service];
  validateForm(scope, property, id, form, rule);
  // AWS chooses the names with a `!`.
  if (!id.includes("!")) requireOwnName(scope, property, id, true);
  const fieldRule = "printable ASCII without backslashes, known at synth";
  validateLiteral(scope, `${property}.field`, field, /^[ -[\]-~]+$/, fieldRule);
  validateIdentifier(scope, `${property}.keyArn`, keyArn);
}
