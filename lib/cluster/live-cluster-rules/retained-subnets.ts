import { DataAwsSubnets } from "@cdktf/provider-aws/lib/data-aws-subnets";
import { TerraformLocal, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import type { Machine } from "../../machine/machine";
import type { INetwork } from "../../network/i-network";
import { Network } from "../../network/network";
import { TerraformData } from "../../private/terraform-data";
import { addCheck } from "../../private/preserved-value";
import { readInPlan } from "../../private/shared-children";
import { withMetadata } from "../../private/with-metadata";

/**
 * Stops a plan that would remove a subnet while agents are in it, which stay there until they are renewed. AWS would keep the
 * subnet, but without its route to the internet.
 */
export function retainSubnets(scope: Construct, network: INetwork, machines: readonly Machine[]): void {
  // a network in another stack is deployed before this one
  if (!(network instanceof Network) || TerraformStack.of(network) !== TerraformStack.of(scope)) return;
  if (network._formerSubnets.length === 0) return;
  const check = new Construct(scope, "KeptSubnets");
  const former = new DataAwsSubnets(check, "Former", {
    filter: [
      { name: "vpc-id", values: [readInPlan(check, "VpcId", network.vpcId)] },
      { name: "tag:Name", values: network._formerSubnets },
    ],
  });
  const places = machines.map(
    ({ declared, address }) => `{name = "${declared.part}", subnet = ${address}.subnet_id}`,
  );
  const isLeft = `contains(data.aws_subnets.${former.friendlyUniqueId}.ids, machine.subnet)`;
  const left = new TerraformLocal(
    check,
    "Left",
    `\${[for machine in [${places.join(", ")}] : machine.name if ${isLeft}]}`,
  );
  const names = `local.${left.friendlyUniqueId}`;
  const errorMessage =
    `${network.node.path}: these agents are in subnets that the network no longer has: \${join(", ", ${names})}. ` +
    "Move them first, one after another: npx cdktf-mesos renew. Or undo the change of 'zones' or 'privateSubnets'.";
  const resource = withMetadata(new TerraformData(check, "Check", {}), () => ({ keepsSubnets: true }));
  addCheck(resource, "precondition", `length(${names}) == 0`, errorMessage);
}
