import { combinationProblems, isMet } from "./combination";
import type { Problem } from "./problem";
import type { Change, Rules } from "./rules";
import type { Block, NestedBlock } from "./schema";
import {
  type Computed,
  type Fields,
  instancesOf,
  isAbsent,
  isFields,
  isList,
  sameValue,
  UNKNOWN,
  type Value,
} from "./value";

/** A request from Terraform for a plan. */
export interface PlanRequest {
  /** The existing object; null for a new one. */
  readonly prior: Fields | null;
  /** The existing object, into which Terraform has merged the configuration. */
  readonly proposed: Fields;
  /** The configuration as the user wrote it. */
  readonly config: Fields;
}

export interface Plan {
  /** The object after the change, as far as it is known. */
  readonly planned: Fields;
  /** Top-level attributes and blocks whose change replaces the object. */
  readonly replacedBy: readonly string[];
  /** Reasons to refuse the plan. */
  readonly refusals: readonly Problem[];
}

/**
 * Plans a creation or a change: sets defaults, marks values as unknown that only the cloud will decide, and finds the changes
 * that force a replacement.
 *
 * @param complete plans the attributes that all types of the provider have: tags and region
 */
export function planChange(
  block: Block,
  rules: Rules,
  request: PlanRequest,
  complete: (change: Change) => void = () => undefined,
): Plan {
  const fill = { defaults: rules.defaults ?? {}, prefix: "" };
  const planned = fillBlock(block, request.prior, request.proposed, request.config, fill);
  const change: Change = { prior: request.prior, config: request.config, planned };
  complete(change);
  preservePrior(block, rules, change);
  const forced = rules.plan?.(change) ?? [];
  const refusals = (rules.combinations ?? [])
    .filter((rule) => "when" in rule)
    .flatMap((rule) => combinationProblems(rule, request.config, rules.defaults));
  // An attribute that only follows another one, as `ipv6_addresses` follows their number, replaces nothing.
  const isFollower = (name: string) => planned[name] === UNKNOWN && isAbsent(request.config[name]);
  const replacedBy = replacements(request.prior, planned, rules, forced).filter((name) => !isFollower(name));
  return { planned, replacedBy, refusals };
}

/** Restores values whose change has no effect. */
function preservePrior(block: Block, { kept = [], onlyWith = {} }: Rules, change: Change): void {
  const { prior, config, planned } = change;
  if (prior === null) return;
  const isEmpty = (value: Value = null) => [null, false, 0, ""].includes(value as null);
  const empty = block.attributes.filter(({ name }) => isEmpty(prior[name]) && isEmpty(planned[name]));
  const unchanged = [
    ...(block.emptyIsNone === true ? empty.map(({ name }) => name) : []),
    ...kept.filter((name) => isAbsent(config[name])),
    ...Object.keys(onlyWith).filter((name) => !isMet(onlyWith[name] ?? {}, planned)),
  ];
  // the bindings may be older than the provider, and lack arguments that have rules
  for (const name of unchanged.filter((known) => known in planned)) planned[name] = prior[name] ?? null;
}

/**
 * Whether a plan has everything that the user wrote. Terraform lets only a provider that calls itself a legacy one plan anything
 * else, as the real AWS provider does where a change has no effect.
 */
export function followsConfig({ attributes, blocks }: Block, config: Fields, planned: Fields): boolean {
  return (
    attributes.every(
      ({ name, computed, writeOnly: isSecret = false }) =>
        isSecret || sameValue(config[name], planned[name]) || (computed && isAbsent(config[name])),
    ) &&
    blocks.every(
      (nested) =>
        instancesOf(nested, config[nested.name]).length === instancesOf(nested, planned[nested.name]).length,
    )
  );
}

interface Fill {
  readonly defaults: Computed;
  readonly prefix: string;
}

function fillBlock(
  block: Block,
  prior: Fields | null,
  proposed: Fields,
  config: Fields,
  fill: Fill,
): Record<string, Value> {
  const planned: Record<string, Value> = { ...proposed };
  for (const { name, computed, writeOnly } of block.attributes) {
    if (writeOnly) planned[name] = null;
    if ((config[name] ?? null) !== null || !computed) continue;
    const fallback = fill.defaults[fill.prefix + name];
    if (fallback !== undefined) planned[name] = fallback;
    else if (prior === null) planned[name] = UNKNOWN;
  }
  for (const nested of block.blocks) planned[nested.name] = fillNested(nested, prior, planned, config, fill);
  return planned;
}

function fillNested(
  nested: NestedBlock,
  prior: Fields | null,
  proposed: Fields,
  config: Fields,
  fill: Fill,
): Value {
  const value = proposed[nested.name] ?? null;
  const inner = { ...fill, prefix: `${fill.prefix}${nested.name}.` };
  const before = instancesOf(nested, prior?.[nested.name]);
  const written = instancesOf(nested, config[nested.name]);
  const fillOne = (item: Fields, at: number) =>
    fillBlock(
      nested.block,
      counterpart(nested, item, at, before),
      item,
      configOf(nested, item, at, written),
      inner,
    );
  if (nested.nesting === "SINGLE") return isFields(value) ? fillOne(value, 0) : value;
  if (nested.nesting === "MAP" || !isList(value)) return value;
  return value.map((item, at) => (isFields(item) ? fillOne(item, at) : item));
}

/**
 * The existing instance that corresponds to a planned one: in a list the one at the same position, in a set the one with the same
 * values that the user can set.
 */
export function counterpart(
  nested: NestedBlock,
  item: Fields,
  at: number,
  before: readonly Fields[],
): Fields | null {
  if (nested.nesting !== "SET") return before[at] ?? null;
  return before.find((candidate) => agree(nested.block, item, candidate)) ?? null;
}

function configOf(nested: NestedBlock, item: Fields, at: number, written: readonly Fields[]): Fields {
  if (nested.nesting !== "SET") return written[at] ?? {};
  return written.find((candidate) => agree(nested.block, candidate, item)) ?? item;
}

/** Whether every value that the first object states is the same in the second one. */
function agree(block: Block, stated: Fields, other: Fields): boolean {
  return block.attributes.every(
    ({ name, computed }) =>
      (computed && (stated[name] ?? null) === null) || sameValue(stated[name], other[name]),
  );
}

function replacements(
  prior: Fields | null,
  planned: Fields,
  { replacedBy = [], replacedWhenOff = [] }: Rules,
  forced: readonly string[],
): string[] {
  if (prior === null) return [];
  const turnedOff = replacedWhenOff.filter((path) => at(planned, path) !== true);
  const changed = [...replacedBy, ...turnedOff, ...forced].filter(
    (path) => !sameValue(at(prior, path), at(planned, path)),
  );
  return [...new Set(changed.map((path) => path.split(".")[0] ?? path))];
}

function at(object: Fields, path: string): Value {
  return path.split(".").reduce<Value>(partOf, object);
}

/** The part of this name; of a list, that of every item. */
function partOf(value: Value, name: string): Value {
  if (isList(value)) return value.map((item) => partOf(item, name));
  return isFields(value) ? (value[name] ?? null) : null;
}
