import type { Limits } from "../../simulation/aws/provider/limits";
import type { Block } from "../../simulation/aws/provider/schema";
import { type Argument, elementOf, withValue } from "./arguments";
import type { QueriedAws, Kind } from "./queried-aws";
import { limitsIn } from "./limits-in-messages";
import { typedConfig } from "./typed-config";

/** Wrong values, from whose refusals the right ones can be read. */
const WRONG = {
  string: ["?", "", "x".repeat(20_000), "-x", "x-", "internal-x", "sg-x", "10.0.0.0/8"],
  number: [-1_999_999, 1_999_999_999],
};

/** Values that a provider accepts for the arguments of a type. */
export async function recordLimits(
  aws: QueriedAws,
  kind: Kind,
  type: string,
  found: readonly Argument[],
): Promise<Record<string, Limits>> {
  const limits: Record<string, Limits> = {};
  for (const argument of found) {
    const allowed = limitsIn(await refusalsOf(aws, kind, type, argument));
    if (allowed !== undefined) limits[argument.path] = allowed;
  }
  return limits;
}

async function refusalsOf(aws: QueriedAws, kind: Kind, type: string, argument: Argument): Promise<string[]> {
  const element = elementOf(argument.type);
  const messages: string[] = [];
  for (const wrong of element === "string" || element === "number" ? WRONG[element] : []) {
    const config = typedConfig(aws.block(kind, type) as Block, withValue({}, argument, wrong));
    const refusals = await aws.validate(kind, type, config);
    // this one is only wrong where another format is wanted
    const prefix = wrong === "10.0.0.0/8" ? "for 10.0.0.0/8: " : "";
    messages.push(...refusals.map(({ summary, detail }) => `${prefix}${summary}\n${detail}`));
  }
  return messages;
}
