import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";

/** @throws ValidationError if the value is a token; its message tells the user to give `instead` */
export function validateKnown(
  scope: IConstruct,
  property: string,
  value: unknown,
  instead: string = "the string itself",
): void {
  if (!Token.isUnresolved(value)) return;
  throw new ValidationError(scope, `'${property}' must be known at synth, got a token; give ${instead}`);
}

/** @throws ValidationError if the list as a whole is a token; its entries may be tokens */
export function validateKnownList(scope: IConstruct, property: string, list: unknown): void {
  if (!Token.isUnresolved(list)) return;
  throw new ValidationError(
    scope,
    `'${property}' must be a list known at synth, got a token; give the list itself, its entries may be tokens`,
  );
}
