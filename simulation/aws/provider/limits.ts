import { type Format, formatProblem } from "./formats";
import type { Problem } from "./problem";
import { type Fields, isList, type Value, valuesAt } from "./value";

/** Lowest and highest value; null for no limit. */
export type Range = readonly [number | null, number | null];

/** Values that the real provider accepts for an argument: those in `oneOf`, and others if they fit all other limits. */
export interface Limits {
  /** Allowed texts or numbers. */
  readonly oneOf?: readonly (string | number)[];
  /** Allowed numbers, also as text. */
  readonly range?: Range;
  /** Allowed length of a text, in bytes. */
  readonly length?: Range;
  /** Regular expression that a text must match. */
  readonly pattern?: string;
  /** Regular expressions that a text may not match. */
  readonly not?: readonly string[];
  readonly format?: Format;
  /** Allowed length of a CIDR block's network part, in bits. */
  readonly networkBits?: Range;
}

/** Problems of arguments with values that the real provider refuses. Unknown values are not checked. */
export function limitProblems(limits: Readonly<Record<string, Limits>>, config: Fields): Problem[] {
  return Object.entries(limits).flatMap(([path, allowed]) => {
    const names = path.split(".");
    const name = names.at(-1) ?? path;
    return plainValues(valuesAt(config, names)).flatMap((value) => {
      const [summary = "", detail = ""] = faultOf(value, allowed)?.split("\n") ?? [];
      return summary === ""
        ? []
        : [{ summary: `expected ${name} ${summary}, got ${value}`, detail, attribute: names[0] }];
    });
  });
}

/** Texts and numbers, also those in lists. */
function plainValues(values: readonly Value[]): (string | number)[] {
  return values
    .flatMap((value) => (isList(value) ? value : [value]))
    .filter((value) => typeof value === "string" || typeof value === "number");
}

/** The expected value, for a message; undefined if the value is valid. A second line explains more. */
function faultOf(value: string | number, { oneOf, ...others }: Limits): string | undefined {
  if (oneOf?.includes(value) === true) return undefined;
  if (oneOf !== undefined && Object.keys(others).length === 0) return `to be one of ${JSON.stringify(oneOf)}`;
  const beyond = rangeFault(value === "" ? NaN : Number(value), others.range);
  return beyond === undefined ? textFault(String(value), others) : `to be ${beyond}`;
}

function textFault(value: string, { length, pattern, not = [], format, networkBits }: Limits) {
  const size = rangeFault(Buffer.byteLength(value), length);
  if (size !== undefined) return `to have a length ${size}`;
  if (pattern !== undefined && !new RegExp(pattern).test(value)) return `to match ${pattern}`;
  const wrong = not.find((unwanted) => new RegExp(unwanted).test(value));
  if (wrong !== undefined) return `not to match ${wrong}`;
  const bits = rangeFault(Number(value.split("/")[1]), networkBits);
  return (format && formatProblem(value, format)) ?? (bits && `to have a network part ${bits}`);
}

function rangeFault(value: number, range: Range | undefined): string | undefined {
  if (range === undefined) return undefined;
  const [lowest, highest] = range;
  if (value >= (lowest ?? -Infinity) && value <= (highest ?? Infinity)) return undefined;
  if (highest === null) return `of at least ${lowest}`;
  return lowest === null ? `of at most ${highest}` : `between ${lowest} and ${highest}`;
}
