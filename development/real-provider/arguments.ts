import type { Limits } from "../../simulation/aws/provider/limits";
import type { Block, ValueType } from "../../simulation/aws/provider/schema";
import { type Fields, isFields, type Value } from "../../simulation/aws/provider/value";

/** An argument of a type, which may be in blocks. */
export interface Argument {
  /** Path with dots. */
  readonly path: string;
  readonly type: ValueType;
  /** Whether its block must have it. */
  readonly required: boolean;
}

/** Arguments that every type has, and those that the provider refuses to take from a configuration. */
export const OF_ALL_TYPES = ["id", "region", "tags", "tags_all", "timeouts"];

/** All arguments that a configuration can set. */
export function argumentsOf(block: Block, prefix = ""): Argument[] {
  const settable = block.attributes.filter(({ optional, required }) => optional || required);
  return [
    ...settable.flatMap(({ name, type, required }) => fieldsOf(prefix + name, type, required)),
    ...block.blocks.flatMap(({ name, block: inner }) => argumentsOf(inner, `${prefix}${name}.`)),
  ].filter(({ path }) => !OF_ALL_TYPES.includes(topOf(path)));
}

/** Name of the top-level argument or block that a path begins with. */
export function topOf(path: string): string {
  return path.split(".")[0] ?? path;
}

/** An attribute, or the fields of one that is a list of objects, such as the rules in a security group. */
function fieldsOf(path: string, type: ValueType, required: boolean): Argument[] {
  const element = elementOf(type);
  if (!Array.isArray(element) || element[0] !== "object") return [{ path, type, required }];
  return Object.entries(element[1] as Readonly<Record<string, ValueType>>).map(([name, inner]) => ({
    path: `${path}.${name}`,
    type: inner,
    required: false,
  }));
}

/** Type of an argument's elements, if it is a list, a set or a map. */
export function elementOf(type: ValueType): ValueType {
  return Array.isArray(type) && type[0] !== "object" ? (type[1] as ValueType) : type;
}

/** A configuration with another value of an argument. Blocks are objects there, as in Terraform's JSON. */
export function withValue(config: Fields, { path, type }: Argument, value: Value): Fields {
  const whole = Array.isArray(type) && type[0] === "map" && value !== null ? { key: value } : value;
  return withPart(config, path.split("."), whole);
}

/** A configuration with another value at a path. */
export function withPart(config: Fields, [name = "", ...rest]: readonly string[], value: Value): Fields {
  const inner = config[name];
  const part = rest.length === 0 ? value : withPart(isFields(inner) ? inner : {}, rest, value);
  return { ...config, [name]: part };
}

/** Two values that an argument may have. */
export function samplesOf({ type }: Argument, allowed: Limits = {}): readonly [Value, Value] {
  const [one, other] = (allowed.oneOf ?? []).filter((value) => value !== "" && value !== 0);
  if (one !== undefined && other !== undefined) return [one, other];
  const element = elementOf(type);
  if (element === "bool") return [true, false];
  const lowest = allowed.range?.[0] ?? 1;
  if (element === "number") return [lowest, lowest + 1];
  return allowed.format === "json" ? ["{}", '{"a":"b"}'] : ["a", "b"];
}
