/** A deploy notices a missing `.env` by comparing with the state or the masters. A recovery may have neither. */
import { recordedServices } from "../../../lib/contracts/data-losses";
import { allResourcesOf, type Template } from "../../../client/stacks/template";
import { printable } from "../../../client/terminal/printable";
import type { StateResource } from "../../../client/terraform/plan";

/** @throws Error if a Compose service lacks the value of a variable, unless the state shows that it ran without it */
export function refuseUnsetVariables(
  template: Template,
  state: readonly Pick<StateResource, "values">[],
): void {
  const known = new Set(state.flatMap(({ values }) => unsetIn(values?.input)));
  const missing = allResourcesOf(template)
    .flatMap(({ args }) => unsetIn(args.input))
    .filter((one) => !known.has(one));
  if (missing.length === 0) return;
  throw new Error(
    `these variables have no value, so your data would come back without them: ${printable(missing.join(", "))}\n` +
      "Put your .env back. If the services need none of them, add --allow-unset",
  );
}

function unsetIn(input: unknown): string[] {
  return recordedServices(input).flatMap(({ task, unset = [] }) => unset.map((name) => `${name} of ${task}`));
}
