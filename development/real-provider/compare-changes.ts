import type { Limits } from "../../simulation/aws/provider/limits";
import { recordedRules } from "../../simulation/aws/provider/recorded-rules";
import type { Fields } from "../../simulation/aws/provider/value";
import { type AskedAws, createdObject, type Verdict, verdictOnChange } from "./asked-aws";
import { type SingleChange, singleChanges } from "./single-changes";
import type { SynthesizedResource } from "./synthesized";

/** A change on which the providers disagree. */
export interface Difference {
  readonly type: string;
  /** Dotted path of the changed argument; empty if nothing was changed. */
  readonly path: string;
  /** Its new value, as JSON. */
  readonly value: string;
  readonly real: Verdict;
  readonly simulated: Verdict;
}

/** Changes one argument at a time in each resource, and asks both providers what they would do. */
export async function compareChanges(
  real: AskedAws,
  simulated: AskedAws,
  resources: readonly SynthesizedResource[],
): Promise<{ readonly count: number; readonly differences: Difference[] }> {
  const differences: Difference[] = [];
  const seen = new Set<string>();
  for (const { type, address, config } of resources) {
    const ask = await Promise.all([real, simulated].map((aws) => asker(aws, type, config)));
    for (const { path, value, config: changed } of changesOf(simulated, type, config)) {
      const change = { type, path, value: JSON.stringify(value).slice(0, 80) };
      // resources of one type share most of their arguments
      if (seen.has(JSON.stringify(change))) continue;
      seen.add(JSON.stringify(change));
      const [expected, found] = await Promise.all(ask.map((verdictOf) => verdictOf(changed)));
      if (path === "" && expected !== "unchanged") {
        throw new Error(
          `${address}: without a change, the real provider's decision must be unchanged, got ${expected}`,
        );
      }
      if (expected !== found) {
        differences.push({ ...change, real: expected as Verdict, simulated: found as Verdict });
      }
    }
  }
  return { count: seen.size, differences };
}

async function asker(
  aws: AskedAws,
  type: string,
  config: Fields,
): Promise<(changed: Fields) => Promise<Verdict>> {
  const prior = await createdObject(aws, type, config);
  return (changed) => verdictOnChange(aws, type, prior, changed);
}

function changesOf(aws: AskedAws, type: string, config: Fields): SingleChange[] {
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
