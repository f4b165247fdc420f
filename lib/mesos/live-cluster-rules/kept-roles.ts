import type { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { Construct } from "constructs";

/**
 * Stops a plan that would make a live master an agent too, or no longer one, unless its host is set up again. A master that is no agent
 * has no trigger for this, as in earlier releases.
 *
 * @param node the resource that sets the host up
 */
export function keepRoles(cluster: Construct, node: NullResource, name: string, isAgent: boolean): void {
  if (isAgent) node.triggers = { ...node.triggersInput, agent: "true" };
  const [state, undo] = isAgent
    ? ["runs no tasks", "Remove it from"]
    : ["is an agent too", "Put it back into"];
  const errorMessage =
    `${cluster.node.path}: the master ${name} ${state}, and a live host keeps its roles. ${undo} 'agents', or give it another ` +
    "'instanceId' in 'masters', which sets it up again.";
  node.lifecycle = {
    ignoreChanges: ['triggers["agent"]'],
    postcondition: [{ condition: `\${can(self.triggers.agent) == ${isAgent}}`, errorMessage }],
  };
}
