import type { Attribute, Block, ValueType } from "../../simulation/aws/provider/schema";
import {
  type Fields,
  isFields,
  isList,
  sameValue,
  UNKNOWN,
  type Value,
} from "../../simulation/aws/provider/value";

/** A configuration that differs from another one in one argument. */
export interface SingleChange {
  /** Dotted path of the argument. */
  readonly path: string;
  /** Its new value; null if it is no longer set. */
  readonly value: Value;
  readonly config: Fields;
}

/** Texts and numbers that the provider accepts for an argument, by its dotted path; undefined if it accepts any. */
export type Samples = (path: string) => readonly (string | number)[] | undefined;

/** A number outside every range that the provider checks, and a text that is no word of any list. */
const WRONG = { number: -999_999, string: "?" };

/**
 * All configurations that differ from this one in a single argument: it is removed, has another value, or one that may be wrong.
 *
 * @param config a complete configuration without unknown values
 */
export function singleChanges(block: Block, config: Fields, samples: Samples, prefix = ""): SingleChange[] {
  const own = block.attributes
    .filter(({ optional, required }) => optional || required)
    .flatMap((attribute) =>
      newValues(attribute, config[attribute.name] ?? null, samples(prefix + attribute.name)).map((value) => ({
        path: prefix + attribute.name,
        value,
        config: { ...config, [attribute.name]: value },
      })),
    );
  const inner = block.blocks.flatMap(({ name, block: nested }) => {
    const value = config[name];
    const first = isList(value) ? value[0] : value;
    if (!isFields(first)) return [];
    const within = singleChanges(nested, first, samples, `${prefix}${name}.`);
    return [
      { path: prefix + name, value: null, config: { ...config, [name]: isList(value) ? [] : null } },
      ...within.map((change) => ({
        ...change,
        config: { ...config, [name]: isList(value) ? [change.config, ...value.slice(1)] : change.config },
      })),
    ];
  });
  return [...own, ...inner];
}

function newValues({ type }: Attribute, current: Value, samples: readonly (string | number)[] = []): Value[] {
  const others = [...samples, ...differentValues(type, current)];
  const candidates = current === null ? others : [null, ...others];
  return candidates.filter(
    (value, at) =>
      !sameValue(value, current) && candidates.findIndex((earlier) => sameValue(earlier, value)) === at,
  );
}

function differentValues(type: ValueType, current: Value): Value[] {
  if (current === UNKNOWN) return [];
  if (type === "string") return [typeof current === "string" ? `${current}x` : "other", WRONG.string];
  if (type === "number") return [typeof current === "number" ? current + 1 : 1, WRONG.number];
  if (type === "bool") return [current !== true];
  if (type === "dynamic") return [];
  if (type[0] === "map") return [{ ...(isFields(current) ? current : {}), other: "other" }];
  // a structure has no value that differs and makes sense
  if (type[0] === "object" || typeof type[1] !== "string") return [];
  const items = isList(current) ? current : [];
  return differentValues(type[1], null).map((item) => [...items, item]);
}
