import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import type { NodeRole } from "../../machine/setup/machine-roles";
import { RUNS_TASKS_TAG } from "../../contracts/aws-tags";
import { type Machine } from "../../machine/machine";
import { addCheck, ignoreChanges } from "../../private/preserved-value";

/** A host, and the role that it may have besides that of a resource. */
export interface SecondRole {
  readonly name: string;
  readonly role: NodeRole;
  /** Whether it is declared with that role. */
  readonly has: boolean;
}

/**
 * Stops a plan that would give a live host a second role, or take it away, unless the host is set up again. A host with one role has no
 * trigger for this.
 *
 * @param node the resource that sets the host up
 */
export function preserveRoles(cluster: Construct, node: NullResource, { name, role, has }: SecondRole): void {
  if (has) node.triggers = { ...node.triggersInput, [role]: "true" };
  const [state, undo] = has ? [`no ${role}`, "Remove it from"] : ["master and agent", "Put it back into"];
  const errorMessage =
    `${cluster.node.path}: ${name} is ${state}, and a live host keeps its roles. ${undo} '${role}s'. Or give it another 'instanceId', ` +
    "which takes it out of the cluster, ends its tasks, and sets it up again.";
  node.lifecycle = {
    ignoreChanges: [`triggers["${role}"]`],
    postcondition: [{ condition: `\${can(self.triggers.${role}) == ${has}}`, errorMessage }],
  };
}

/**
 * Gives a host with both roles an empty resource at the address that would set it up as a plain agent. Its other resources are those of
 * a master, so without this one a plan would take a change between the two for one host that leaves, and another that comes.
 *
 * The master's removal must depend on the result. Then a host with a new `instanceId` is cleaned before it is set up, in both directions.
 *
 * @param id the construct id that it would have as a plain agent
 */
export function reserveAgentAddress(
  cluster: Construct,
  id: string,
  { name, instanceId }: { readonly name: string; readonly instanceId: string },
  agentRemoval: ITerraformDependable,
): NullResource {
  const node = new NullResource(new Construct(cluster, id), "Node", {
    triggers: { instance_id: instanceId },
    dependsOn: [agentRemoval],
  });
  preserveRoles(cluster, node, { name, role: "master", has: true });
  return node;
}

/**
 * Stops a plan that changes `mastersRunTasks`, unless it replaces the machine, whose roles come with its user-data. A master that runs no
 * tasks has no tag for this.
 */
export function preserveMachineRoles(
  cluster: Construct,
  { instance, declared }: Machine,
  runsTasks: boolean,
  masterCount: number,
): void {
  if (runsTasks) instance.tags = { ...instance.tagsInput, [RUNS_TASKS_TAG]: "true" };
  const tag = `tags["${RUNS_TASKS_TAG}"]`;
  const change =
    masterCount === 1
      ? "Or replace the master, which stops all services meanwhile:\n  npx cdktf-mesos renew --accept"
      : "For other roles, create a second cluster.";
  const errorMessage =
    `${cluster.node.path}: 'mastersRunTasks' is ${runsTasks}, but ${declared.part} runs ${runsTasks ? "no " : ""}tasks, and a live machine ` +
    `keeps its roles. Set it to ${!runsTasks}. ${change}`;
  ignoreChanges(instance, tag);
  addCheck(instance, "postcondition", `can(self.${tag}) == ${runsTasks}`, errorMessage);
}
