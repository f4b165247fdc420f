import { Token } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { invalid, validateKnown } from "./value-checks";

const KINDS = {
  text: { words: "a string", is: (value: unknown) => typeof value === "string" },
  number: { words: "a number", is: (value: unknown) => typeof value === "number" },
  // JavaScript reads any value as true or false, and programs that already run may rely on it.
  flag: { words: "a boolean", is: () => true },
  object: { words: "an object", is: isObject },
  texts: { words: "a list of strings", is: isListOf((value) => typeof value === "string") },
  numbers: { words: "a list of numbers", is: isListOf((value) => typeof value === "number") },
  objects: { words: "a list of objects", is: isListOf(isObject) },
} as const;

/** Kind of a property. */
export type PropertyKind = keyof typeof KINDS;

/** The kind of properties of a type; any kind if the type is `unknown`. */
export type KindOf<Value> = unknown extends Value
  ? PropertyKind
  : Value extends string
    ? "text"
    : Value extends number
      ? "number"
      : Value extends boolean
        ? "flag"
        : Value extends readonly string[]
          ? "texts"
          : Value extends readonly number[]
            ? "numbers"
            : Value extends readonly object[]
              ? "objects"
              : "object";

/** Kinds of properties, by name. */
export type PropertyKinds<Props> = { readonly [Name in keyof Props]?: PropertyKind };

/**
 * Refuses properties that are missing or of the wrong kind. `tsx` and plain JavaScript run a program without a check of its types, and
 * it would fail far from the cause, or not at all.
 */
export function validateKinds<Props extends object>(
  scope: IConstruct,
  props: Props,
  {
    required,
    optional,
  }: { readonly required: PropertyKinds<Props>; readonly optional: PropertyKinds<Props> },
): void {
  for (const [name, kind] of Object.entries({ ...required, ...optional }) as [string, PropertyKind][])
    validateKind(scope, name, props[name as keyof Props], { kind, isRequired: name in required });
}

/** Refuses a property that is missing or of the wrong kind. */
export function validateKind(
  scope: IConstruct,
  name: string,
  value: unknown,
  { kind, isRequired = false }: { readonly kind: PropertyKind; readonly isRequired?: boolean },
): void {
  const { words, is } = KINDS[kind];
  if (value === undefined ? !isRequired : Token.isUnresolved(value) || is(value)) return;
  throw new ValidationError(scope, `'${name}' must be ${words}, got ${given(kind, value)}`);
}

/**
 * Refuses a misspelt property of an object.
 *
 * @throws ValidationError naming the known properties and the unknown one
 */
export function refuseUnknown(
  scope: IConstruct,
  name: string,
  value: object,
  known: readonly string[],
): void {
  const unknown = Object.keys(value).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  throw invalid(scope, name, `have only the properties ${known.join(", ")}`, unknown);
}

/** A text instead of an object is left out, as it may be a secret: `PASSWORD=…` for an object of variables. */
function given(kind: PropertyKind, value: unknown): string {
  if (value === undefined) return "nothing";
  if (kind === "object" && typeof value === "string") return "a string";
  if (Array.isArray(value) && value.some((entry) => Construct.isConstruct(entry)))
    return "a list with a construct of another kind";
  return Array.isArray(value) || !isObject(value) ? JSON.stringify(value) : "an object";
}

function isObject(value: unknown): boolean {
  return typeof value === "object" && value !== null;
}

function isListOf(isEntry: (value: unknown) => boolean): (value: unknown) => boolean {
  return (value) =>
    Array.isArray(value) && value.every((entry) => isEntry(entry) || Token.isUnresolved(entry));
}

/** Refuses anything but a text that is known at synth. */
export function validateKnownText(scope: IConstruct, name: string, text: unknown, isRequired = false): void {
  validateKind(scope, name, text, { kind: "text", isRequired });
  validateKnown(scope, name, text);
}
