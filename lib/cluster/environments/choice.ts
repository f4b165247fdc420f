/** Decides for which environment a program runs. */
import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import {
  ENVIRONMENT_VARIABLE,
  environmentOf,
  groupOf,
  isEnvironment,
  LONGEST_PREVIEW,
  LONGEST_WORD,
  namedEnvironment,
  PRODUCTION,
} from "../../contracts/environment-format";
import { ValidationError } from "../../errors";
import { invalid, validateKnownList } from "../../private/value-checks";

const MOST_NAMES = 20;
const NAME = new RegExp(`^[a-z][a-z0-9]{0,${LONGEST_WORD - 1}}(?:-\\*)?$`);

/**
 * @returns a copy of the names
 * @throws ValidationError unless each has a first word of its own, by which the names of its tasks can be told from all others
 */
export function validateNames(scope: Construct, names: readonly string[]): string[] {
  validateKnownList(scope, "names", names);
  if (names.length === 0 || names.length > MOST_NAMES)
    throw invalid(scope, "names", `have 1 to ${MOST_NAMES} entries`, names.length);
  const stack = TerraformStack.of(scope).node.id;
  for (const [index, name] of names.entries()) {
    const rule = `be words of at most ${LONGEST_WORD} lower-case letters and digits, like "staging", or patterns like "pr-*"`;
    const fix = /^[a-z0-9]+-[a-z0-9]/.test(name)
      ? `for previews of such names, write "${groupOf(name)}-*"`
      : "write such a name in the program";
    if (!NAME.test(name)) throw invalid(scope, "names", rule, name, fix);
    if (groupOf(name) === PRODUCTION)
      throw invalid(scope, "names", "leave out production, which every program has", name);
    if (names.slice(0, index).map(groupOf).includes(groupOf(name)))
      throw invalid(scope, "names", "each begin with another word", name);
    if (environmentOf([name], stack) === stack && stack !== PRODUCTION)
      throw invalid(scope, "names", "differ from the name of production's stack", name);
  }
  return [...names];
}

/** @throws ValidationError if the variable names no environment, or a command names several */
export function chosenEnvironment(scope: Construct, names: readonly string[]): string {
  // eslint-disable-next-line no-restricted-properties -- cdktf has no other way to choose for one command
  const { env } = process;
  const wanted = env[ENVIRONMENT_VARIABLE] || undefined;
  if (wanted !== undefined && wanted !== PRODUCTION && !isEnvironment(names, wanted))
    throw new ValidationError(
      scope,
      `${ENVIRONMENT_VARIABLE} must be one of ${[PRODUCTION, ...names].join(", ")}, got ${JSON.stringify(wanted)}; ` +
        "a * matches only lower-case letters, digits and single hyphens between them",
    );
  const { chosen, refusal } = namedEnvironment(env, names, (one) => one === TerraformStack.of(scope).node.id);
  if (refusal !== undefined) throw new ValidationError(scope, refusal);
  if (chosen.length > LONGEST_PREVIEW)
    throw new ValidationError(
      scope,
      `the name of a preview must have at most ${LONGEST_PREVIEW} characters, got ${JSON.stringify(chosen)}; choose a shorter one`,
    );
  return chosen;
}
