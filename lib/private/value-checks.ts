/** Checks of single values. Each throws a `ValidationError` with the property, the rule and the value. */
import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import { PropertyError } from "../errors";
import { hasPlaceholder, refuseBrokenTokens } from "./placeholders";

/** A value, unless only Terraform knows it. */
export function known<T>(value: T): T | undefined {
  return Token.isUnresolved(value) ? undefined : value;
}

/** It also finds a token that JavaScript has made a text of, such as that of a number. */
function isToken(value: unknown): boolean {
  return Token.isUnresolved(value) || (typeof value === "string" && hasPlaceholder(value));
}

/** A value in a message. The text of a token would mean nothing to the user. */
export function shown(value: unknown): string {
  if (Token.isUnresolved(value)) return "a token";
  // JSON has no NaN.
  return typeof value === "number" ? String(value) : JSON.stringify(value);
}

/**
 * The error for a value that breaks a rule, in the form that all such errors have.
 *
 * @param rule follows "must"
 */
export function invalid(scope: IConstruct, property: string, rule: string, value: unknown, fix?: string) {
  const advice = fix === undefined ? "" : `; ${fix}`;
  return new PropertyError(scope, property, `must ${rule}, got ${shown(value)}${advice}`);
}

/**
 * Refuses a text that does not have a form. It may be missing, or a token.
 *
 * @param rule follows "must be"
 */
export function validateForm(
  scope: IConstruct,
  property: string,
  text: string | undefined,
  form: RegExp,
  rule: string,
  fix?: string,
): void {
  if (typeof text === "string") refuseBrokenTokens(scope, property, text);
  if (!Token.isUnresolved(text)) validateLiteral(scope, property, text, form, rule, fix);
}

/** The same for a text that must be known at synth. */
export function validateLiteral(
  scope: IConstruct,
  property: string,
  text: string | undefined,
  form: RegExp,
  rule: string,
  fix?: string,
): void {
  if (text === undefined || (!isToken(text) && form.test(text))) return;
  throw invalid(scope, property, `be ${rule}`, text, fix);
}

/** Refuses a text that cannot be the name or id of a resource in AWS; Terraform could read it as an expression. */
export function validateIdentifier(scope: IConstruct, property: string, id: string | undefined): void {
  const form = /^[A-Za-z0-9][A-Za-z0-9._:/-]*$/;
  validateForm(scope, property, id, form, "an id of letters, digits and ._:/-", "copy it from AWS");
}

/** Refuses anything but a boolean, such as the text "false", which would count as true. */
export function validateFlag(scope: IConstruct, property: string, value: unknown): void {
  if (typeof value !== "boolean") throw invalid(scope, property, "be true or false", value);
}

/** Refuses a token. The message tells the user to give `instead`. */
export function validateKnown(
  scope: IConstruct,
  property: string,
  value: unknown,
  instead = "the string itself",
): void {
  if (isToken(value)) throw invalid(scope, property, "be known at synth", value, `give ${instead}`);
}

/** Refuses a list that is a token as a whole; its entries may be tokens. */
export function validateKnownList(scope: IConstruct, property: string, list: unknown): void {
  if (!Token.isUnresolved(list)) return;
  const fix = "give the list itself, its entries may be tokens";
  throw invalid(scope, property, "be a list known at synth", list, fix);
}

/** Refuses a number that only Terraform knows, because anything computed from it at synth would be wrong. */
export function validateKnownNumber(scope: IConstruct, property: string, value: number): void {
  validateKnown(scope, property, value, "the number itself");
}

/** Refuses a value that is not a whole number within a range, or that only Terraform knows. */
export function validateWholeNumber(
  scope: IConstruct,
  property: string,
  value: number,
  [first, last]: readonly [first: number, last: number],
): void {
  validateKnownNumber(scope, property, value);
  if (Number.isInteger(value) && value >= first && value <= last) return;
  const rule = `a whole number from ${first} to ${last}`;
  throw new PropertyError(scope, property, `must be ${rule}, got ${value}`);
}

/** Refuses a list that is too long. @param unit like `names` */
export function validateCount(
  scope: IConstruct,
  property: string,
  { length }: readonly unknown[],
  most: number,
  { unit, fix }: { readonly unit?: string; readonly fix?: string } = {},
): void {
  if (length <= most) return;
  const rule = unit ? `have at most ${most} ${unit}` : `be at most ${most}`;
  throw new PropertyError(scope, property, `must ${rule}, got ${length}${fix ? `; ${fix}` : ""}`);
}

/** Retention periods that CloudWatch accepts, in days. */
const DAYS = [
  1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653,
];

/**
 * Refuses a number of days that is not one of CloudWatch's retention periods.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutRetentionPolicy.html
 */
export function validateRetentionDays(scope: IConstruct, property: string, days: number): void {
  validateKnownNumber(scope, property, days);
  if (DAYS.includes(days)) return;
  throw new PropertyError(
    scope,
    property,
    `must be one of CloudWatch's retention periods in days (${DAYS.join(", ")}), got ${days}`,
  );
}
