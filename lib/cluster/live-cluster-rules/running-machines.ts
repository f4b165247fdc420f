import { Lazy, type Precondition, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import type { Machine } from "../../machine/machine";
import { profileOption } from "../../private/aws-provider";

/**
 * Condition that fails a plan if machines of the cluster are stopped, before anything is changed.
 *
 * A stopped machine runs no tasks and has no public address. Without this condition, a deploy would succeed
 * with empty addresses in its outputs, or wait in vain for the tasks it starts. Terraform does not check it
 * when everything is destroyed.
 */
export function runningMachines(scope: Construct, machines: readonly Machine[]): Precondition {
  const states = new TerraformLocal(
    scope,
    "Machines",
    // groups of agents are added later
    Lazy.anyValue({
      produce: () => machines.map(({ instance: { id, instanceState } }) => ({ id, state: instanceState })),
    }),
  );
  const stopped = `[for machine in local.${states.friendlyUniqueId} : machine.id if contains(["stopping", "stopped"], machine.state)]`;
  const region = machines[0]?.instance.region;
  const count = Lazy.stringValue({ produce: () => String(machines.length) });
  return {
    condition: `\${length(${stopped}) == 0}`,
    errorMessage:
      `\${length(${stopped})} of ${count} machines are stopped. Start them, and deploy again:\n` +
      // Terraform wraps lines that are not indented.
      `  aws ec2 start-instances --region ${region}${profileOption(scope)} --instance-ids \${join(" ", ${stopped})}`,
  };
}
