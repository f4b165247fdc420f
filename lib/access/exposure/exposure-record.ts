/** Puts the table of exposure into the state, in words. So each plan, also Terraform's own, shows the ways that open, change and close. */
import { Lazy } from "cdktf";
import type { Construct } from "constructs";
import type { Way } from "../../contracts/exposure";
import { remarksOn } from "../../contracts/exposure-remarks";
import {
  EVERYONE_PATTERN,
  hiddenText,
  networksText,
  ownerOf,
  visitorsText,
  wayText,
} from "../../contracts/exposure-text";
import { hasToken } from "../../private/placeholders";
import { TerraformData } from "../../private/terraform-data";
import { terraformLiteral, terraformValue, withoutLazy } from "../../private/terraform-literal";
import { withMetadata } from "../../private/with-metadata";
import type { Exposure } from "./exposure";

/**
 * Creates the resource `Exposure`. It has a trigger for each open way: the key names the task and the way, and the value names the visitors.
 * It waits for no task, because a deploy of some services would then need all of them.
 */
export function recordExposure(launcher: Construct, exposure: Exposure): void {
  const entries = () => entriesOf(launcher, exposure);
  const record = new TerraformData(launcher, "Exposure", {});
  // With `input`, a plan would also list all of `output` as removed.
  record.addOverride(
    "triggers_replace",
    Lazy.anyValue({ produce: () => Object.fromEntries(entries().filter(([key]) => key !== "")) }),
  );
  withMetadata(record, () => ({ isGuard: true, exposes: entries().map(([key]) => key) }));
}

/** An entry for each way. That of a closed way has an empty key. */
function entriesOf(scope: Construct, { ways, sharedWays }: Exposure): [key: string, value: string][] {
  const counts = new Map<string, number>();
  const remarks = remarksOn(ways, hiddenText);
  return [...ways, ...sharedWays].map((way) => {
    const visitors = visitorsText(way, (cidrs) => networksValue(scope, cidrs));
    if (visitors === undefined) return ["", ""];
    const key = `${ownerOf(way)}: ${wayText(way, hiddenText)}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return [
      terraformLiteral(count === 1 ? key : `${key} #${count}`),
      visitors + (remarks.get(way as Way) ?? ""),
    ];
  });
}

/** The same as `networksText`, but Terraform makes the words if only it knows the networks. They name EVERYONE even if those are sensitive. */
function networksValue(scope: Construct, cidrs: readonly string[]): string {
  const settled = withoutLazy(scope, cidrs) as string[];
  if (!settled.some(hasToken)) return networksText(settled);
  const list = `join(", ", sort(distinct(compact(split(",", join(",", ${terraformValue(settled)}))))))`;
  const shown = 'issensitive(list) ? "sensitive networks" : list';
  const words = `list == "" ? "nobody" : format(length(regexall("${EVERYONE_PATTERN}", list)) > 0 ? "EVERYONE (%s)" : "%s", ${shown})`;
  return `\${[for list in [${list}] : nonsensitive(sensitive(${words}))][0]}`;
}
