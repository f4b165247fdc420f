import type { Combination } from "../../simulation/aws/provider/combination";
import type { Block } from "../../simulation/aws/provider/schema";
import type { Fields } from "../../simulation/aws/provider/value";
import { type Argument, samplesOf, topOf, withPart, withValue } from "./arguments";
import type { QueriedAws, Kind } from "./queried-aws";
import { typedConfig } from "./typed-config";

/** Messages with which a provider refuses a configuration. */
type Validate = (config: Fields) => Promise<readonly string[]>;

/** Combinations of arguments that a provider refuses. */
export async function recordCombinations(
  aws: QueriedAws,
  kind: Kind,
  type: string,
  found: readonly Argument[],
): Promise<Combination[]> {
  const validate: Validate = async (config) => {
    const refusals = await aws.validate(kind, type, typedConfig(aws.block(kind, type) as Block, config));
    // the position of a block that appears only once
    return refusals.map(({ summary, detail }) => `${summary}\n${detail}`.replaceAll(".0.", "."));
  };
  const rules = (await validate({})).flatMap(groupIn);
  // a refused block hides the faults inside it, so each is also asked about alone
  for (const block of new Set(["", ...found.map(({ path }) => (path.includes(".") ? topOf(path) : ""))])) {
    const inside = found.filter(({ path }) => block === "" || path.startsWith(`${block}.`));
    const everything = inside.reduce<Fields>((all, one) => withValue(all, one, samplesOf(one)[0]), {});
    const nothing = inside.reduce<Fields>((all, one) => withValue(all, one, null), {});
    rules.push(...[...(await validate(nothing)), ...(await validate(everything))].flatMap(groupIn));
    rules.push(...(await conflicts(everything, validate)));
  }
  rules.push(...(await requirements(found, validate)));
  // the provider reports them in any order
  const texts = new Set(rules.map((rule) => JSON.stringify(rule)));
  return [...texts].sort().map((text) => JSON.parse(text) as Combination);
}

/** The group of arguments that a message is about, of which one is needed. */
function groupIn(message: string): Combination[] {
  const own = /: (?:only )?one of `([a-z0-9_.,]+)` (?:must|can) be specified/.exec(message);
  const others = /(?:xactly|t least) one of these attributes must be configured: \[([a-z0-9_.,]+)\]/.exec(
    message,
  );
  const of = (own ?? others)?.[1]?.split(",");
  if (of === undefined) return [];
  const exactly = message.startsWith("Invalid combination") || /xactly one/.test(message);
  return [{ kind: exactly ? "exactly-one" : "at-least-one", of }];
}

/** Arguments that need others beside them. */
async function requirements(found: readonly Argument[], validate: Validate): Promise<Combination[]> {
  const needing: Combination[] = [];
  for (const argument of found) {
    const { path } = argument;
    const messages = await validate(withValue({}, argument, samplesOf(argument)[0]));
    const names = messages.map((text) => /"([^"]+)": all of `([^`]+)` must/.exec(text) ?? []);
    const all = names.find(([, name]) => name === path)?.[2]?.split(",") ?? [];
    const others = all.filter((name) => name !== path);
    if (others.length > 0) needing.push({ kind: "requires", argument: path, with: others });
  }
  return needing;
}

/** Arguments that may not be set together, each pair once. */
async function conflicts(everything: Fields, validate: Validate): Promise<Combination[]> {
  const found = new Map<string, readonly string[]>();
  const messages = await validate(everything);
  for (const argument of new Set(messages.map((text) => conflictIn(text)[0] ?? "").sort())) {
    const others = await conflictsOf(argument, everything, validate);
    const isNew = (other: string) => found.get(other)?.includes(argument) !== true;
    if (argument !== "") found.set(argument, others.filter(isNew));
  }
  return [...found]
    .filter(([, others]) => others.length > 0)
    .map(([argument, others]) => ({ kind: "conflicts", argument, with: others }));
}

/** Arguments that may not be set together with another one. The provider names only the first of them. */
async function conflictsOf(argument: string, everything: Fields, validate: Validate): Promise<string[]> {
  const found: string[] = [];
  for (;;) {
    const rest = found.reduce((config, path) => withPart(config, path.split("."), null), everything);
    const [, other] = (await validate(rest)).map(conflictIn).find(([name]) => name === argument) ?? [];
    if (other === undefined || found.includes(other)) return found.sort();
    found.push(other);
  }
}

function conflictIn(message: string): string[] {
  return /"([a-z0-9_.]+)": conflicts with ([a-z0-9_.]+)$/m.exec(message)?.slice(1) ?? [];
}
