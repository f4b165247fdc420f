import type { Combination } from "../../simulation/aws/provider/combination";
import { type Fields, isAbsent } from "../../simulation/aws/provider/value";
import { withValue } from "./arguments";
import type { QueriedType } from "./queried-type";

/** One of the words that an argument can have, on which other arguments may depend. */
export interface Choice {
  /** The argument. */
  readonly path: string;
  readonly value: string | number;
  /** A configuration with it that the provider can plan. */
  readonly config: Fields;
}

/** All choices of a type, and the arguments that the provider wants or refuses with them. */
export async function choicesOf(
  queried: QueriedType,
): Promise<{ readonly choices: readonly Choice[]; readonly combinations: readonly Combination[] }> {
  const choices: Choice[] = [];
  const rules: Combination[] = [];
  for (const argument of queried.found) {
    for (const value of queried.limits[argument.path]?.oneOf ?? []) {
      const { config, needs } = await queried.completed(withValue({}, argument, value));
      const choice = { path: argument.path, value, config };
      rules.push(...needs, ...(argument.path.includes(".") ? [] : await unsupported(queried, choice)));
      choices.push(choice);
    }
  }
  return { choices, combinations: merged(rules) };
}

/** Arguments that the provider refuses beside a choice. */
async function unsupported(queried: QueriedType, { config }: Choice): Promise<Combination[]> {
  const found: Combination[] = [];
  for (const argument of queried.found) {
    if (argument.path.includes(".") || !isAbsent(config[argument.path])) continue;
    const { refusals } = await queried.plan(withValue(config, argument, queried.samples(argument)[0]));
    for (const { summary } of refusals) {
      const [, name, path, value] = /^(\w+) is not supported with (\w+) = "(.+)"/.exec(summary) ?? [];
      if (name === argument.path && path !== undefined && value !== undefined)
        found.push({ kind: "none", of: [name], when: { [path]: [value] } });
    }
  }
  return found;
}

/** One rule for all values of an argument with which the same is wanted. */
function merged(rules: readonly Combination[]): Combination[] {
  const found = new Map<string, Combination>();
  for (const rule of rules) {
    if (!("of" in rule)) continue;
    const [[path = "", values = []] = []] = Object.entries(rule.when ?? {});
    const key = JSON.stringify([rule.kind, rule.of, path]);
    const earlier = found.get(key);
    const known = earlier !== undefined && "of" in earlier ? (earlier.when?.[path] ?? []) : [];
    found.set(key, { ...rule, when: { [path]: [...new Set([...known, ...values])] } });
  }
  return [...found.values()];
}
