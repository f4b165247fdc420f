/** Before `V10`, a value that is written in the Compose file is a secret only if it looks like one. */
import type { ServiceVariable } from "../planning/environment";
import type { ComposeService } from "../planning/service";

/** How many variables the warning names. */
const MOST_NAMES = 8;

/** Warns of the values that are in the state although nobody has declared them plain. All services get the same text, which makes one line. */
export function reportExposed(exposed: ReadonlyMap<ComposeService, readonly ServiceVariable[]>): void {
  const names = [...new Set([...exposed.values()].flat().map(({ name }) => name))];
  const more = names.length > MOST_NAMES ? ` and ${names.length - MOST_NAMES} more` : "";
  const text = `Terraform's configuration and plans have ${names.slice(0, MOST_NAMES).join(", ")}${more} in clear text`;
  for (const [service, variables] of exposed)
    if (variables.length > 0) service.reportRisk(["environment"], text);
}
