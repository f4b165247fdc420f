import { memoized } from "../../../lib/contracts/memoized";
import { formatRanges, Resources } from "../resources";
import { taskResources } from "../task-info";
import type { Json, JsonObject } from "./json";

/** Resources as amounts by name. The four that every agent has are always included. */
export const amountsJson = memoized(({ scalars, ranges }: Resources): JsonObject => {
  const amounts = Object.entries(scalars).map(([name, thousandths]) => [name, thousandths / 1000]);
  const taken = Object.entries(ranges).filter(([, all]) => all.length > 0);
  const numbers = taken.map(([name, all]) => [name, formatRanges(all)]);
  return { disk: 0, mem: 0, gpus: 0, cpus: 0, ...Object.fromEntries([...amounts, ...numbers]) };
});

/** Resources as a list, in the format of API version 1. */
export function resourceListJson(resources: Resources, fields: JsonObject = {}): Json {
  const taken = taskResources(resources).filter(({ scalar }) => scalar?.value !== 0);
  return taken.map(({ name, type, scalar, ranges }) => ({
    name,
    type,
    scalar: scalar && { ...scalar },
    ranges: ranges && { range: ranges.range.map((range) => ({ ...range })) },
    ...fields,
  }));
}
