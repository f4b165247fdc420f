import type { Attribute, Block, NestedBlock, ValueType } from "./schema";
import { type Fields, isFields, isKnown, isList, type KnownValue, UNKNOWN, type Value } from "./value";

/** Replaces the unknown parts of a planned value with the offered ones. Parts that the plan has fixed stay. */
export function fillUnknown(planned: Value, offered: Value | undefined): Value {
  if (planned === UNKNOWN) return offered ?? UNKNOWN;
  if (isList(planned) && isList(offered)) return planned.map((item, at) => fillUnknown(item, offered[at]));
  if (isFields(planned) && isFields(offered)) {
    return Object.fromEntries(
      Object.entries(planned).map(([key, item]) => [key, fillUnknown(item, offered[key])]),
    );
  }
  return planned;
}

/**
 * Replaces every part of an object that is still unknown with the zero value of its type, as AWS returns for attributes without a
 * value.
 */
export function settle(block: Block, object: Fields): Readonly<Record<string, KnownValue>> {
  const attributes = block.attributes.map(
    (attribute) => [attribute.name, settled(attribute, object)] as const,
  );
  const blocks = block.blocks.map(
    (nested) => [nested.name, settledBlock(nested, object[nested.name])] as const,
  );
  return Object.fromEntries([...attributes, ...blocks]);
}

function settled(attribute: Attribute, object: Fields): KnownValue {
  const value = object[attribute.name] ?? null;
  return isKnown(value) ? value : knownPart(attribute.type, value);
}

function knownPart(type: ValueType, value: Value): KnownValue {
  if (isKnown(value)) return value;
  if (value === UNKNOWN) return zero(type);
  if (isList(value)) return value.filter(isKnown);
  return Object.fromEntries(
    Object.entries(value as Fields).filter((entry) => isKnown(entry[1])),
  ) as KnownValue;
}

function zero(type: ValueType): KnownValue {
  if (type === "string") return "";
  if (type === "number") return 0;
  if (type === "bool") return false;
  if (type[0] === "list" || type[0] === "set") return [];
  return type[0] === "map" ? {} : null;
}

function settledBlock(nested: NestedBlock, value: Value | undefined): KnownValue {
  if (isList(value)) return value.filter(isFields).map((item) => settle(nested.block, item));
  if (!isFields(value)) return nested.nesting === "SINGLE" ? null : [];
  if (nested.nesting === "SINGLE") return settle(nested.block, value);
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, settle(nested.block, item as Fields)]),
  );
}
