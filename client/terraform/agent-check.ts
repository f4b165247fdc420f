/** Parts of plans around the resource that stops a deploy if no agent has the present format. */
import { allResourcesOf, type Template } from "../stacks/template";
import type { Plan } from "./plan";

const AGENT_CHECK = /^null_resource\..*Launcher_AgentCheck_\w+$/;
const STOPS_SERVICE = /^terraform_data\..*Launcher_Teardown_Services_\w+\[/;

/** Addresses of the checks that a plan runs. */
export function pendingChecks({ resource_changes: changes = [] }: Plan): string[] {
  return changes
    .filter(({ address, change }) => AGENT_CHECK.test(address) && change.actions.includes("create"))
    .map(({ address }) => address);
}

/** The checks that need a plan of their own first: Terraform would stop the services that this plan removes before it runs them. */
export function checksBeforeRemovals(plan: Plan): string[] {
  const removes = plan.resource_changes?.some(
    ({ address, change }) => STOPS_SERVICE.test(address) && change.actions.includes("delete"),
  );
  return removes === true ? pendingChecks(plan) : [];
}

/**
 * The resources to which the replacement of agents must be limited while the check of the agents has not passed: all that the stack
 * declares, apart from that check and what waits for it. It may fail until an agent is renewed.
 *
 * @param plan replaces every machine
 * @returns none if the plan has no such check
 */
export function targetsBesideAgentCheck(plan: Plan, template: Template): string[] {
  return targetsBeside(pendingChecks(plan), plan, template);
}

/** The resources that a plan keeps or creates, apart from some and all that wait for those; none if nothing is left out. */
export function targetsBeside(addresses: readonly string[], plan: Plan, template: Template): string[] {
  const held = new Set(addresses);
  if (held.size === 0) return [];
  const texts = allResourcesOf(template).map(({ address, args }) => [address, JSON.stringify(args)] as const);
  // The loop also visits what it adds.
  for (const earlier of held)
    for (const [address, text] of texts) if (text.includes(earlier)) held.add(address);
  return (plan.resource_changes ?? [])
    .filter(({ change }) => change.actions.join() !== "delete")
    .map(({ address }) => address)
    .filter((address) => !held.has(address.replace(/\[.*/, "")));
}
