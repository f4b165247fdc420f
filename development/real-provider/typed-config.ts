import type { Block, NestedBlock, ValueType } from "../../simulation/aws/provider/schema";
import {
  type Fields,
  isFields,
  isList,
  sameValue,
  UNKNOWN,
  type Value,
} from "../../simulation/aws/provider/value";

/**
 * A configuration in the exact form of a block, as Terraform sends it to a provider: missing parts are null or empty, and texts
 * become numbers where the schema wants them.
 *
 * @param config arguments as in Terraform's JSON, in which a single block need not be a list
 */
export function typedConfig(block: Block, config: Fields): Fields {
  const attributes = block.attributes.map(({ name, type }) => [name, typed(type, config[name])] as const);
  const blocks = block.blocks.map(
    (nested) => [nested.name, typedBlocks(nested, config[nested.name])] as const,
  );
  return Object.fromEntries([...attributes, ...blocks]);
}

function typedBlocks(nested: NestedBlock, value: Value | undefined): Value {
  if (value === UNKNOWN) return UNKNOWN;
  const instances = (isList(value) ? value : [value ?? null]).filter(isFields);
  const whole = instances.map((instance) => typedConfig(nested.block, instance));
  return nested.nesting === "LIST" || nested.nesting === "SET" ? whole : (whole[0] ?? null);
}

function typed(type: ValueType, value: Value | undefined): Value {
  if (value === undefined || value === null || value === UNKNOWN) return value ?? null;
  if (type === "number") return Number(value);
  if (type === "bool") return typeof value === "string" ? value === "true" : value;
  if (type === "string") return String(value);
  if (type === "dynamic") return value;
  if (type[0] === "object") {
    const fields = isFields(value) ? value : {};
    return Object.fromEntries(
      Object.entries(type[1]).map(([name, inner]) => [name, typed(inner, fields[name])]),
    );
  }
  const inner = type[1];
  if (type[0] !== "map") {
    const items = (isList(value) ? value : [value]).map((item) => typed(inner, item));
    return type[0] === "set"
      ? items.filter((item, at) => items.findIndex((one) => sameValue(one, item)) === at)
      : items;
  }
  return Object.fromEntries(
    Object.entries(isFields(value) ? value : {}).map(([key, item]) => [key, typed(inner, item)]),
  );
}
