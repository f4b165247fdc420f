import type { Construct } from "constructs";
import { RUNS_TASKS_TAG } from "../../../contracts/aws-tags";
import type { Machine } from "../../../machine/machine";

/**
 * Stops a plan that changes `mastersRunTasks`, unless it replaces the machine, whose roles come with its user-data. A master that runs no
 * tasks has no tag for this.
 */
export function keepMachineRoles(
  cluster: Construct,
  { instance, name }: Machine,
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
    `${cluster.node.path}: 'mastersRunTasks' is ${runsTasks}, but ${name} runs ${runsTasks ? "no " : ""}tasks, and a live machine ` +
    `keeps its roles. Set it to ${!runsTasks}. ${change}`;
  const { ignoreChanges = [], postcondition = [] } = instance.lifecycle ?? {};
  instance.lifecycle = {
    ...instance.lifecycle,
    ignoreChanges: [...ignoreChanges, tag],
    postcondition: [...postcondition, { condition: `\${can(self.${tag}) == ${runsTasks}}`, errorMessage }],
  };
}
