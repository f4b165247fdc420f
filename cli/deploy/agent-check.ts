/** Parts of plans around the resource that stops a deploy if no agent has the present format. */
import type { Template } from "../../client/stacks/template";
import type { Plan } from "../../client/terraform/plan";
import { blockOf, dependenciesOf, withDependents } from "./part/dependencies";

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
  if (addresses.length === 0) return [];
  const excluded = withDependents(dependenciesOf(template), addresses);
  return (plan.resource_changes ?? [])
    .filter(({ change }) => change.actions.join() !== "delete")
    .map(({ address }) => address)
    .filter((address) => !excluded.has(blockOf(address)));
}
