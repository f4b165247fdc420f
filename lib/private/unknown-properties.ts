import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { misspeltName } from "./misspelt-key";
import { PROPERTY_NAMES } from "./property-names";

type Struct = keyof typeof PROPERTY_NAMES;

/** Most properties are short, and a wrong guess costs nothing here. */
const SHORTEST_GUESS = 4;

const own = new WeakSet<object>();

/** Marks props that this library has put together itself, from more than the construct reads. */
export function ownProps<Props extends object>(props: Props): Props {
  own.add(props);
  return props;
}

/**
 * Refuses a property that a public type does not have, also in the objects within it. `tsx` runs a program without a check of its
 * types, and even `tsc` does not check an object that is spread into another.
 *
 * @param prefix path of the object in the props, like `healthCheck.`
 * @throws ValidationError with the name that was probably meant
 */
export function refuseUnknownProperties(
  scope: IConstruct,
  struct: Struct,
  props: unknown,
  prefix = "",
): void {
  // A value of the wrong kind has its own error.
  if (!isObject(props) || Array.isArray(props) || own.has(props)) return;
  const known = new Map(
    PROPERTY_NAMES[struct].split(" ").map((one) => one.split(":") as [string, string | undefined]),
  );
  for (const [name, value] of Object.entries(props)) {
    if (value === undefined) continue;
    // The value is left out, as it may be a secret.
    if (!known.has(name))
      throw new ValidationError(
        scope,
        `'${prefix}${name}' is not a property of ${struct}; ${advice(name, [...known.keys()])}`,
      );
    const [, inner, isMany] = /^(\w+)(\*)?$/.exec(known.get(name) ?? "") ?? [];
    if (inner === undefined || !isObject(value)) continue;
    if (!isMany) refuseUnknownProperties(scope, inner as Struct, value, `${prefix}${name}.`);
    for (const [key, one] of isMany ? Object.entries(value) : []) {
      const place = Array.isArray(value) ? key : JSON.stringify(key);
      refuseUnknownProperties(scope, inner as Struct, one, `${prefix}${name}[${place}].`);
    }
  }
}

function advice(name: string, known: readonly string[]): string {
  const meant = misspeltName(name, known, SHORTEST_GUESS) ?? known.find((one) => one.startsWith(name));
  return meant === undefined ? "remove it, or find the right name in API.md" : `did you mean '${meant}'?`;
}

/** An instance of a class has members that nobody means as properties. */
function isObject(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Token.isUnresolved(value)) return false;
  return Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}
