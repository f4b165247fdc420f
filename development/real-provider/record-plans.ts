import type { Condition } from "../../simulation/aws/provider/combination";
import type { RecordedRules } from "../../simulation/aws/provider/recorded-rules";
import type { Block } from "../../simulation/aws/provider/schema";
import {
  type Fields,
  instancesOf,
  isAbsent,
  isKnown,
  type KnownValue,
  type Value,
} from "../../simulation/aws/provider/value";
import { type Argument, elementOf, OF_ALL_TYPES, topOf, withValue } from "./arguments";
import type { QueriedType } from "./queried-type";
import { type Choice, choicesOf } from "./choices";
import { typedConfig } from "./typed-config";

/** Arguments whose effect depends on the existing object. `simulation/aws/provider/aws` has rules for them. */
const DEPENDING = ["private_ips"];

/**
 * Asks a provider how it plans creations and changes of a type.
 *
 * @param bindings schema of the type in the cdktf bindings
 */
export async function recordPlans(queried: QueriedType, bindings: Block | undefined): Promise<RecordedRules> {
  const { choices, combinations } = await choicesOf(queried);
  const { config: base } = await queried.completed({});
  const onlyWith: [string, Condition][] = [];
  for (const argument of queried.found.filter(({ path }) => !path.includes("."))) {
    const condition = await conditionOf(queried, argument, base, choices);
    if (condition !== undefined) onlyWith.push([argument.path, condition]);
  }
  return {
    combinations,
    defaults: await defaultsOf(queried, base),
    kept: await preservedOf(queried, base, bindings),
    onlyWith: Object.fromEntries(onlyWith),
    ...(await replacing(queried, base)),
  };
}

/** Arguments whose change replaces an object. */
async function replacing(
  queried: QueriedType,
  base: Fields,
): Promise<Pick<RecordedRules, "replacedBy" | "replacedWhenOff">> {
  const replacedBy: string[] = [];
  const replacedWhenOff: string[] = [];
  for (const argument of queried.found.filter(({ path }) => !DEPENDING.includes(path))) {
    const [first, second] = queried.samples(argument);
    if (!(await replaces(queried, base, argument, first, second))) continue;
    const isSwitch = elementOf(argument.type) === "bool";
    const always = !isSwitch || (await replaces(queried, base, argument, second, first));
    (always ? replacedBy : replacedWhenOff).push(argument.path);
  }
  return { replacedBy: shortened(replacedBy, queried.found), replacedWhenOff };
}

async function replaces(
  queried: QueriedType,
  base: Fields,
  argument: Argument,
  before: Value,
  after: Value,
): Promise<boolean> {
  const { config } = await queried.completed(withValue(base, argument, before));
  const effect = await queried.change(config, withValue(config, argument, after));
  return effect.replacing.includes(topOf(argument.path));
}

/** Names blocks of which every argument replaces an object instead of these arguments. */
function shortened(paths: readonly string[], found: readonly Argument[]): string[] {
  const isWhole = (block: string) =>
    found.every(({ path }) => !path.startsWith(`${block}.`) || paths.includes(path));
  return [...new Set(paths.map((path) => (isWhole(topOf(path)) ? topOf(path) : path)))];
}

/** The choices with which the change of an argument has an effect; undefined if it always has. */
async function conditionOf(
  queried: QueriedType,
  argument: Argument,
  base: Fields,
  choices: readonly Choice[],
): Promise<Condition | undefined> {
  const hasEffect = async (config: Fields) => {
    const others = queried.samples(argument).map((value) => withValue(config, argument, value));
    const effects = await Promise.all(others.map((after) => queried.change(config, after)));
    return effects.some(({ isRefused, changed }) => isRefused || changed.includes(argument.path));
  };
  if (await hasEffect(base)) return undefined;
  const found: Choice[] = [];
  for (const choice of choices.filter(({ path }) => !path.includes(".") && path !== argument.path)) {
    if (await hasEffect(choice.config)) found.push(choice);
  }
  const path = found[0]?.path;
  if (path === undefined) return undefined;
  return { [path]: found.filter((choice) => choice.path === path).map(({ value }) => value) };
}

/** Values that the provider plans for arguments that a configuration does not set. */
async function defaultsOf(queried: QueriedType, base: Fields): Promise<Record<string, KnownValue>> {
  const found: Record<string, KnownValue> = {};
  for (const block of ["", ...queried.block.blocks.map(({ name }) => name)]) {
    const empty = queried.found
      .filter(({ path }) => topOf(path) === block)
      .reduce((config, one) => withValue(config, one, one.required ? queried.samples(one)[0] : null), base);
    const { config } = await queried.completed(empty);
    const { planned } = await queried.plan(config);
    Object.assign(found, defaultsIn(queried.block, typedConfig(queried.block, config), planned));
  }
  return found;
}

function defaultsIn(block: Block, config: Fields, planned: Fields, prefix = ""): Record<string, KnownValue> {
  const own = block.attributes
    .filter(({ name, optional }) => optional && isAbsent(config[name]))
    .map(({ name }) => [prefix + name, planned[name] ?? null] as const)
    .filter(
      ([path, value]) => !OF_ALL_TYPES.includes(path) && isKnown(value) && !isAbsent(value) && value !== "",
    );
  const inner = block.blocks.flatMap((nested) => {
    const [written] = instancesOf(nested, config[nested.name]);
    const [made] = instancesOf(nested, planned[nested.name]);
    if (written === undefined || made === undefined) return [];
    return Object.entries(defaultsIn(nested.block, written, made, `${prefix}${nested.name}.`));
  });
  return Object.fromEntries([...own, ...inner]) as Record<string, KnownValue>;
}

/** Arguments and blocks that keep their value when they are removed from a configuration, beyond those that the bindings show. */
async function preservedOf(
  queried: QueriedType,
  base: Fields,
  bindings: Block | undefined,
): Promise<string[]> {
  const own = queried.block.attributes
    .filter(({ optional, computed }) => optional && computed)
    .map(({ name }) => name)
    .filter((name) => bindings?.attributes.some((known) => known.name === name && !known.computed));
  const blocks: string[] = [];
  for (const { name } of queried.block.blocks) {
    if (isAbsent(base[name]) && (await isPreserved(queried, base, name))) blocks.push(name);
  }
  return [...own, ...blocks];
}

/** Whether a block stays as it was, whatever values its arguments have. */
async function isPreserved(queried: QueriedType, base: Fields, block: string): Promise<boolean> {
  const inside = queried.found.filter(({ path }) => path.startsWith(`${block}.`));
  const results: boolean[] = [];
  for (const which of [0, 1] as const) {
    const full = inside.reduce((config, one) => withValue(config, one, queried.samples(one)[which]), base);
    const { config } = await queried.completed(full);
    const { planned } = await queried.plan(config);
    const { isRefused, changed } = await queried.change(config, { ...config, [block]: null });
    if (!isRefused && !isAbsent(planned[block])) results.push(!changed.includes(block));
  }
  return results.length > 0 && results.every(Boolean);
}
