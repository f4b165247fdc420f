import type { IConstruct } from "constructs";
import { invalid, validateKnown } from "./value-checks";

/** Maximum length of a name: the name prefix of a role in AWS has at most 38 characters, and the library appends up to 6. */
const MAX_LENGTH = 32;

const NAME = /^[a-z](?:[a-z0-9-]*[a-z0-9])?$/;

/** Whether a name can be the prefix of every AWS name and tag. */
export function isOwnerName(name: string): boolean {
  return name.length <= MAX_LENGTH && NAME.test(name);
}

/** Refuses a name that cannot be the prefix of every AWS name and tag. */
export function validateOwnerName(scope: IConstruct, property: string, name: string): void {
  validateKnown(scope, property, name);
  if (name.length > MAX_LENGTH) throw invalid(scope, property, `have at most ${MAX_LENGTH} characters`, name);
  const rule = "be lower-case letters, digits and hyphens, begin with a letter and not end in a hyphen";
  if (!NAME.test(name)) throw invalid(scope, property, rule, name);
}
