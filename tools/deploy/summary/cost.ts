import * as fs from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { blocksOf, type Template } from "../../stacks/template";
import type { Plan, Values } from "../../terraform/plan";
import { type Change, isDeleted } from "./changes";
import { leavesSnapshot } from "./data";
import type { Cost } from "./summary";

/** `plannedCosts` of `lib/guard/planned-costs.ts`. */
export type PlannedCosts = (
  resources: readonly { address: string; type: string; region: string; values: Values; block?: Values }[],
) => readonly { readonly monthly: number; readonly unknown: readonly string[] }[];

const MODULE = "lib/guard/planned-costs";

/**
 * Computes the monthly cost before and after a plan.
 *
 * @param load finds the library's prices; called only if they are needed
 * @returns null if no resource of AWS changes
 */
export function costOf(
  changes: readonly Change[],
  plan: Plan,
  template: Template,
  load: () => PlannedCosts | undefined,
): Cost | null {
  const resources = changes.filter(({ type }) => type.startsWith("aws_"));
  if (resources.every(({ action }) => action === undefined)) return null;
  const plannedCosts = load();
  if (plannedCosts === undefined)
    return {
      before: 0,
      after: 0,
      difference: 0,
      unknown: ["anything; install the npm package cdktf-mesos in the version of these tools"],
    };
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

/** Loads the prices and their rules from the library: in a clone, or installed in the project or beside the tools. */
export function loadPlannedCosts(folder: string): PlannedCosts | undefined {
  const inClone = path.join(__dirname, "../../..", `${MODULE}.ts`);
  const name = fs.existsSync(inClone) ? inClone : `cdktf-mesos/${MODULE}`;
  for (const from of [path.resolve(folder, "cdk.tf.json"), __filename]) {
    try {
      return (createRequire(from)(name) as { plannedCosts: PlannedCosts }).plannedCosts;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    }
  }
  return undefined;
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
