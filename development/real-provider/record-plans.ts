import type { Condition } from "../../simulation/aws/provider/combination";
import type { RecordedRules } from "../../simulation/aws/provider/recorded-rules";
import type { Block } from "../../simulation/aws/provider/schema";
import { instancesOf, isAbsent, isKnown } from "../../simulation/aws/provider/value";
import type { Fields, KnownValue, Value } from "../../simulation/aws/provider/value";
import { type Argument, elementOf, OF_ALL_TYPES, topOf, withValue } from "./arguments";
import type { AskedType } from "./asked-type";
import { type Choice, choicesOf } from "./choices";
import { typedConfig } from "./typed-config";

/** Arguments whose effect depends on the existing object. `simulation/aws/provider/aws` has rules for them. */
const DEPENDING = ["private_ips"];

/**
 * Asks a provider how it plans creations and changes of a type.
 *
 * @param bindings schema of the type in the cdktf bindings
 */
export async function recordPlans(asked: AskedType, bindings: Block | undefined): Promise<RecordedRules> {
  const { choices, combinations } = await choicesOf(asked);
  const { config: base } = await asked.completed({});
  const onlyWith: [string, Condition][] = [];
  for (const argument of asked.found.filter(({ path }) => !path.includes("."))) {
    const condition = await conditionOf(asked, argument, base, choices);
    if (condition !== undefined) onlyWith.push([argument.path, condition]);
  }
  return {
    combinations,
    defaults: await defaultsOf(asked, base),
    kept: await keptOf(asked, base, bindings),
    onlyWith: Object.fromEntries(onlyWith),
    ...(await replacing(asked, base)),
  };
}

/** Arguments whose change replaces an object. */
async function replacing(
  asked: AskedType,
  base: Fields,
): Promise<Pick<RecordedRules, "replacedBy" | "replacedWhenOff">> {
  const replacedBy: string[] = [];
  const replacedWhenOff: string[] = [];
  for (const argument of asked.found.filter(({ path }) => !DEPENDING.includes(path))) {
    const [first, second] = asked.samples(argument);
    if (!(await replaces(asked, base, argument, first, second))) continue;
    const isSwitch = elementOf(argument.type) === "bool";
    const always = !isSwitch || (await replaces(asked, base, argument, second, first));
    (always ? replacedBy : replacedWhenOff).push(argument.path);
  }
  return { replacedBy: shortened(replacedBy, asked.found), replacedWhenOff };
}

async function replaces(
  asked: AskedType,
  base: Fields,
  argument: Argument,
  before: Value,
  after: Value,
): Promise<boolean> {
  const { config } = await asked.completed(withValue(base, argument, before));
  const effect = await asked.change(config, withValue(config, argument, after));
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
  asked: AskedType,
  argument: Argument,
  base: Fields,
  choices: readonly Choice[],
): Promise<Condition | undefined> {
  const hasEffect = async (config: Fields) => {
    const others = asked.samples(argument).map((value) => withValue(config, argument, value));
    const effects = await Promise.all(others.map((after) => asked.change(config, after)));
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
async function defaultsOf(asked: AskedType, base: Fields): Promise<Record<string, KnownValue>> {
  const found: Record<string, KnownValue> = {};
  for (const block of ["", ...asked.block.blocks.map(({ name }) => name)]) {
    const empty = asked.found
      .filter(({ path }) => topOf(path) === block)
      .reduce((config, one) => withValue(config, one, one.required ? asked.samples(one)[0] : null), base);
    const { config } = await asked.completed(empty);
    const { planned } = await asked.plan(config);
    Object.assign(found, defaultsIn(asked.block, typedConfig(asked.block, config), planned));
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
async function keptOf(asked: AskedType, base: Fields, bindings: Block | undefined): Promise<string[]> {
  const own = asked.block.attributes
    .filter(({ optional, computed }) => optional && computed)
    .map(({ name }) => name)
    .filter((name) => bindings?.attributes.some((known) => known.name === name && !known.computed));
  const blocks: string[] = [];
  for (const { name } of asked.block.blocks) {
    if (isAbsent(base[name]) && (await isKept(asked, base, name))) blocks.push(name);
  }
  return [...own, ...blocks];
}

/** Whether a block stays as it was, whatever values its arguments have. */
async function isKept(asked: AskedType, base: Fields, block: string): Promise<boolean> {
  const inside = asked.found.filter(({ path }) => path.startsWith(`${block}.`));
  const answers: boolean[] = [];
  for (const which of [0, 1] as const) {
    const full = inside.reduce((config, one) => withValue(config, one, asked.samples(one)[which]), base);
    const { config } = await asked.completed(full);
    const { planned } = await asked.plan(config);
    const { isRefused, changed } = await asked.change(config, { ...config, [block]: null });
    if (!isRefused && !isAbsent(planned[block])) answers.push(!changed.includes(block));
  }
  return answers.length > 0 && answers.every(Boolean);
}
