import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { warnOfForeignSecret } from "./secret-stack";

/** Checks a secret. The error leaves out its value, because many people may read the output. */
export function validateSecret(scope: Construct, property: string, secret: string | undefined): void {
  if (secret === undefined) return;
  warnOfForeignSecret(scope, property, secret);
  if (!Token.isUnresolved(secret)) {
    throw new ValidationError(
      scope,
      `'${property}' must be a Terraform value, got a literal string, which would end up in the configuration; use a variable`,
    );
  }
}
