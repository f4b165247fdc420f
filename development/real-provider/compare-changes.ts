import type { Limits } from "../../simulation/aws/provider/limits";
import { recordedRules } from "../../simulation/aws/provider/recorded-rules";
import type { Fields } from "../../simulation/aws/provider/value";
import { type QueriedAws, createdObject, type Decision, decisionOnChange } from "./queried-aws";
import { type SingleChange, singleChanges } from "./single-changes";
import type { SynthesizedResource } from "./synthesized";

/** A change on which the providers disagree. */
export interface Difference {
  readonly type: string;
  /** Dotted path of the changed argument; empty if nothing was changed. */
  readonly path: string;
  /** Its new value, as JSON. */
  readonly value: string;
  readonly real: Decision;
  readonly simulated: Decision;
}

/** Changes one argument at a time in each resource, and asks both providers what they would do. */
export async function compareChanges(
  real: QueriedAws,
  simulated: QueriedAws,
  resources: readonly SynthesizedResource[],
): Promise<{ readonly count: number; readonly differences: Difference[] }> {
  const differences: Difference[] = [];
  const seen = new Set<string>();
  for (const { type, address, config } of resources) {
    const evaluators = await Promise.all([real, simulated].map((aws) => changeEvaluator(aws, type, config)));
    for (const { path, value, config: changed } of changesOf(simulated, type, config)) {
      const change = { type, path, value: JSON.stringify(value).slice(0, 80) };
      // resources of one type share most of their arguments
      if (seen.has(JSON.stringify(change))) continue;
      seen.add(JSON.stringify(change));
      const [expected, found] = await Promise.all(evaluators.map((evaluate) => evaluate(changed)));
      if (path === "" && expected !== "unchanged") {
        throw new Error(
          `${address}: without a change, the real provider's decision must be unchanged, got ${expected}`,
        );
      }
      if (expected !== found) {
        differences.push({ ...change, real: expected as Decision, simulated: found as Decision });
      }
    }
  }
  return { count: seen.size, differences };
}

async function changeEvaluator(
  aws: QueriedAws,
  type: string,
  config: Fields,
): Promise<(changed: Fields) => Promise<Decision>> {
  const prior = await createdObject(aws, type, config);
  return (changed) => decisionOnChange(aws, type, prior, changed);
}

function changesOf(aws: QueriedAws, type: string, config: Fields): SingleChange[] {
  const block = aws.block("resource", type);
  const { limits = {} } = recordedRules("resource", type);
  const changes = block === undefined ? [] : singleChanges(block, config, (path) => samplesOf(limits[path]));
  return [{ path: "", value: null, config }, ...changes];
}

/** Values at the edges of what the provider accepts. */
function samplesOf({ oneOf = [], range = [null, null] }: Limits = {}): (string | number)[] {
  const edges = [range[0], range[1], range[1] === null ? null : range[1] + 1].filter(
    (value) => value !== null,
  );
  // an empty text means the same as none
  return [...oneOf.filter((value) => value !== "").slice(0, 2), ...edges];
}
