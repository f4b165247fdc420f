import type { IConstruct } from "constructs";
import { invalid, validateKnown } from "./value-checks";

/** Maximum length of a name: the name prefix of a role in AWS has at most 38 characters, and the library appends up to 6. */
const MAX_LENGTH = 32;

const NAME = /^[a-z](?:[a-z0-9-]*[a-z0-9])?$/;

/**
 * Whether a name can be the prefix of every AWS name and tag.
 *
 * @param counted the part whose length is limited
 */
export function isOwnerName(name: string, counted = name): boolean {
  return counted.length <= MAX_LENGTH && NAME.test(name);
}

/** Refuses any other name. */
export function validateOwnerName(scope: IConstruct, property: string, name: string, counted = name): void {
  validateKnown(scope, property, name);
  if (counted.length > MAX_LENGTH)
    throw invalid(scope, property, `have at most ${MAX_LENGTH} characters`, counted);
  const rule = "be lower-case letters, digits and hyphens, begin with a letter and not end in a hyphen";
  if (!NAME.test(name)) throw invalid(scope, property, rule, name);
}
