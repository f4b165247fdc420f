import { createRequire } from "node:module";
import type * as Library from "../../../lib/guard/planned-costs";
import { blocksOf, type Template } from "../../../client/stacks/template";
import type { Plan, Values } from "../../../client/terraform/plan";
import { type Change, isDeleted } from "./changes";
import { leavesSnapshot } from "./data";
import type { Cost } from "./summary";

const require = createRequire(__filename);

/**
 * Computes the monthly cost before and after a plan.
 *
 * @returns null if no resource of AWS changes
 */
export function costOf(changes: readonly Change[], plan: Plan, template: Template): Cost | null {
  const resources = changes.filter(({ type }) => type.startsWith("aws_"));
  if (resources.every(({ action }) => action === undefined)) return null;
  // loaded only here, so that other plans are summarized faster
  const { plannedCosts } = require("../../../lib/guard/planned-costs") as typeof Library;
  const on = (side: "before" | "after") =>
    plannedCosts(
      resources.flatMap(({ address, type, block, [side]: values }) =>
        values === undefined
          ? []
          : {
              address,
              type,
              block,
              values,
              region: String(values.region ?? regionOf(block, plan, template)),
            },
      ),
    );
  const sides = [on("before"), on("after")];
  const [before = 0, after = 0] = sides.map((costs) =>
    cents(costs.reduce((sum, { monthly }) => sum + monthly, 0)),
  );
  const unknown = [...new Set(sides.flat().flatMap((costs) => costs.unknown))];
  const snapshots = resources.filter((one) => isDeleted(one) && leavesSnapshot(one.before)).length;
  return { before, after, difference: cents(after - before), unknown, ...(snapshots > 0 && { snapshots }) };
}

/** The region of a resource's provider, for resources that do not show their own. */
function regionOf(block: Values | undefined, { variables = {} }: Plan, { provider = {} }: Template): unknown {
  const alias = (block?.provider as string | undefined)?.split(".")[1];
  const region = blocksOf(provider.aws).find((one) => one.alias === alias)?.region;
  const variable = /^\$\{var\.([\w-]+)\}$/.exec(String(region))?.[1];
  return variable === undefined ? region : variables[variable]?.value;
}

function cents(dollars: number): number {
  return Math.round(dollars * 100) / 100;
}
