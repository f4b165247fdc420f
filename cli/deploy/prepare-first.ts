/**
 * Terraform removes resources without waiting for those that it creates. So a plan that removes something is applied in two parts: the
 * builds and checks, and then the rest.
 */
import { progress } from "../../client/terminal/print";
import { checksBeforeRemovals, pendingChecks } from "./agent-check";
import type { Plan } from "../../client/terraform/plan";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";
import { blockOf, dependenciesOf, withNeeds } from "./part/dependencies";
import type { DeployPlan } from "./summary";
import { type Change, changesOf, isDeleted } from "./summary/changes";
import { imageItems } from "./summary/images";

/** The callbacks of the command that deploys. */
export interface PlanActions {
  /** Shows a plan, and throws unless the user confirms it. */
  approve(planned: DeployPlan): Promise<void>;
  apply(planned: DeployPlan): Promise<void>;
}

/** Applies a confirmed plan of a whole stack. The user is asked again only if a part has a change that this plan lacks. */
export async function applyPreparedFirst(
  runner: Pick<StackRunner, "plan">,
  confirmed: DeployPlan,
  actions: PlanActions,
  signal: AbortSignal,
): Promise<void> {
  const targets = preparationsOf(confirmed);
  if (targets.length === 0) return actions.apply(confirmed);
  progress(`${confirmed.name}: builds and checks come first, before anything is removed`);
  const known = new Set(actionsOf(confirmed.plan));
  const applyPart = async (part: DeployPlan): Promise<void> => {
    if (part.plan === undefined) return;
    if (actionsOf(part.plan).some((action) => !known.has(action))) await actions.approve(part);
    await actions.apply(part);
  };
  const needed = withNeeds(dependenciesOf(confirmed.template), targets);
  const requested = (isNeeded: boolean): string[] =>
    (confirmed.plan?.resource_changes ?? [])
      .filter((one) => one.action_reason === "replace_by_request")
      .map(({ address }) => address)
      .filter((address) => needed.has(blockOf(address)) === isNeeded);
  await applyPart(await runner.plan(false, signal, targets, requested(true)));
  progress(`${confirmed.name}: continuing with the rest of the plan`);
  const { plan, lines } = await runner.plan(false, signal, [], requested(false));
  await applyPart({ ...confirmed, plan, lines });
}

/** Addresses of the builds and the checks of agents that a plan runs. */
export function buildsAndChecks({ plan = {}, template }: Pick<PlannedStack, "plan" | "template">): string[] {
  return [
    ...pendingChecks(plan),
    ...imageItems(changesOf(plan, template)).flatMap(({ addresses }) => addresses),
  ];
}

/** The resources to apply first; none if the order within the plan is safe. */
function preparationsOf({ plan = {}, template }: PlannedStack): string[] {
  const changes = changesOf(plan, template).filter(({ action }) => action !== undefined);
  if (!changes.some(removesSomething)) return [];
  const all = buildsAndChecks({ plan, template });
  const needed = withNeeds(dependenciesOf(template), all);
  // A service must go before its machine, and an old rule of a firewall before its successor. Terraform refuses targets that miss a move.
  const isEntangled = (one: Change): boolean =>
    one.planned.previous_address !== undefined ||
    (needed.has(blockOf(one.address)) && (removesSomething(one) || /^aws_(?!ecr_)/.test(one.type)));
  // Then the provisioner try-builds protects the services.
  return changes.some(isEntangled) ? checksBeforeRemovals(plan) : all;
}

/** Our scripts that stop or delete something belong to resources of other types. */
function removesSomething(change: Change): boolean {
  return change.type !== "null_resource" && !change.metadata.isGuard && isDeleted(change);
}

function actionsOf({ resource_changes: changes = [] }: Plan = {}): string[] {
  return changes.flatMap(({ address, change }) =>
    change.actions.filter((one) => one !== "no-op" && one !== "read").map((one) => `${one} ${address}`),
  );
}
