import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { changesOf } from "../summary/changes";
import { hasOtherSpec, stoppedBy } from "../summary/tasks";

/** Names of the live services and jobs that a plan removes, and of the services to which it gives another spec. */
export function editedServices({ template, plan = {} }: Pick<PlannedStack, "template" | "plan">): string[] {
  return changesOf(plan, template).flatMap((change) => {
    const { action, metadata } = change;
    if (action === "destroy") return stoppedBy(change) ?? [];
    return action === "replace" && metadata.installs && hasOtherSpec(change) ? metadata.installs.name : [];
  });
}
