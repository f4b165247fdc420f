import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { validateKnown } from "./known-at-synth";

/**
 * Refuses a value that is not a whole number within a range, or that only Terraform knows.
 *
 * @throws ValidationError naming the property, the range and the value
 */
export function validateWholeNumber(
  scope: IConstruct,
  property: string,
  value: number,
  [first, last]: readonly [first: number, last: number],
): void {
  validateKnownNumber(scope, property, value);
  if (!Number.isInteger(value) || value < first || value > last) {
    throw new ValidationError(
      scope,
      `'${property}' must be a whole number from ${first} to ${last}, got ${value}`,
    );
  }
}

/**
 * Refuses a number that only Terraform knows, because anything computed from it at synth would be wrong.
 *
 * @throws ValidationError naming the property
 */
export function validateKnownNumber(scope: IConstruct, property: string, value: number): void {
  validateKnown(scope, property, value, "the number itself");
}
