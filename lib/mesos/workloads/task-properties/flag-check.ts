import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";

/** @throws ValidationError for anything but a boolean, such as the text "false", which would count as true */
export function validateFlag(scope: Construct, property: string, value: unknown): void {
  if (typeof value === "boolean") return;
  const got = Token.isUnresolved(value) ? "a token" : JSON.stringify(value);
  throw new ValidationError(scope, `'${property}' must be true or false, got ${got}`);
}
