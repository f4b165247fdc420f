import { allResourcesOf, type Template } from "../../stacks/template";
import type { Plan } from "../../terraform/plan";

/** Address of the resource that refuses tasks for which agents are too old. */
const AGENT_CHECK = /^null_resource\..*Launcher_AgentCheck_\w+$/;

/**
 * The resources to which the replacement of agents must be limited while the stack declares tasks that need renewed ones: all that
 * it declares, apart from the check of the agents and what waits for it. That check fails until the last one is renewed.
 *
 * @param plan replaces every machine
 * @returns none if the plan has no such check
 */
export function targetsBesideAgentCheck(
  { resource_changes: changes = [] }: Plan,
  template: Template,
): string[] {
  const checks = changes.filter(
    ({ address, change }) => AGENT_CHECK.test(address) && change.actions.includes("create"),
  );
  const held = new Set(checks.map(({ address }) => address));
  if (held.size === 0) return [];
  const texts = allResourcesOf(template).map(({ address, args }) => [address, JSON.stringify(args)] as const);
  // The loop also visits what it adds.
  for (const earlier of held)
    for (const [address, text] of texts) if (text.includes(earlier)) held.add(address);
  return changes
    .filter(({ change }) => change.actions.join() !== "delete")
    .map(({ address }) => address)
    .filter((address) => !held.has(address.replace(/\[.*/, "")));
}
