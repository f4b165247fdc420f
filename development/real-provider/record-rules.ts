import type { RecordedRules } from "../../simulation/aws/provider/recorded-rules";
import type { Block } from "../../simulation/aws/provider/schema";
import { argumentsOf } from "./arguments";
import { type QueriedAws, blockOf, type Kind } from "./queried-aws";
import { QueriedType } from "./queried-type";
import { recordCombinations } from "./record-combinations";
import { recordLimits } from "./record-limits";
import { recordPlans } from "./record-plans";

/**
 * Asks a provider about each argument of a type, and writes down what it refuses and how it plans changes.
 *
 * @param bindings schema of the type in the cdktf bindings, which may be older than the provider
 */
export async function recordRules(
  aws: QueriedAws,
  kind: Kind,
  type: string,
  bindings?: Block,
): Promise<RecordedRules> {
  const found = argumentsOf(blockOf(aws, kind, type));
  const limits = await recordLimits(aws, kind, type, found);
  const combinations = await recordCombinations(aws, kind, type, found);
  const plans = kind === "data" ? {} : await recordPlans(new QueriedType(aws, type, limits), bindings);
  const rules = { limits, ...plans, combinations: [...combinations, ...(plans.combinations ?? [])] };
  return Object.fromEntries(Object.entries(rules).filter(([, rule]) => Object.keys(rule).length > 0));
}
