import { DataAwsInstances } from "@cdktf/provider-aws/lib/data-aws-instances";
import { DataAwsVpcs } from "@cdktf/provider-aws/lib/data-aws-vpcs";
import { IamInstanceProfile as AwsInstanceProfile } from "@cdktf/provider-aws/lib/iam-instance-profile";
import { type ITerraformDependable, type TerraformStack, Token } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { CLUSTER_TAG } from "../../contracts/aws-tags";
import type { NetworkAttributes } from "../../network/imported-network";
import { addCheck, preserveAttribute } from "../../private/preserved-value";
import { TerraformData } from "../../private/terraform-data";
import type { Settings } from "../settings/settings";
import { recordSettings } from "./settings-check";

/** A cluster in an existing VPC. */
export interface PlacedCluster extends IConstruct {
  readonly clusterName: string;
  /** Resources that exist once the cluster is ready. */
  readonly ready: ITerraformDependable[];
}

/**
 * Stops a plan that would move a live cluster to another VPC or other subnets, which replaces all its machines. Terraform checks
 * this before it changes anything, but not when it destroys the stack.
 *
 * The place is recorded once the cluster is ready, so you can still correct it after a first deploy that failed. A cluster in a VPC
 * that the demo shop created has no such record; its machines show where it is.
 */
function preserveNetwork(stack: TerraformStack, cluster: PlacedCluster, network: NetworkAttributes): void {
  const scope = new Construct(stack, "NetworkCheck");
  const place = networkIdentity(network);
  const refused = (where: string) =>
    `The cluster ${cluster.clusterName} is in ${where}, but "network" in cdktf.json has ${place}, and a live cluster cannot move. ` +
    'Undo the change of "network". For another place, create a second cluster.';
  const isHere = {
    condition: `\${length(${machinesElsewhere(scope, cluster, network)}) == 0}`,
    errorMessage: refused("another VPC"),
  };
  const record = new TerraformData(scope, "Record", {
    input: place,
    dependsOn: cluster.ready,
    lifecycle: { precondition: [isHere] },
  });
  preserveAttribute(record, "input", JSON.stringify(place), refused);
}

/**
 * Terraform expression for the ids of this cluster's machines in a VPC that the demo shop created. Somebody else may have a cluster of the
 * same name, with the same tags, so the machines are known by their instance profiles, which no other cluster uses.
 */
function machinesElsewhere(scope: Construct, cluster: PlacedCluster, { vpcId }: NetworkAttributes): string {
  const created = new DataAwsVpcs(scope, "Created", {
    filter: [{ name: `tag:${CLUSTER_TAG}`, values: [cluster.clusterName] }],
  });
  const others = `\${concat(["none"], [for id in data.aws_vpcs.${created.friendlyUniqueId}.ids : id if id != "${vpcId}"])}`;
  const profiles = cluster.node.findAll().filter((one) => one instanceof AwsInstanceProfile);
  const machines = new DataAwsInstances(scope, "Elsewhere", {
    filter: [
      { name: "iam-instance-profile.arn", values: profiles.map(({ arn }) => arn) },
      { name: "vpc-id", values: Token.asList(others) },
    ],
    instanceStateNames: ["pending", "running", "stopping", "stopped"],
  });
  return `data.aws_instances.${machines.friendlyUniqueId}.ids`;
}

/** All values whose change replaces machines, as a text without characters that Terraform evaluates. */
function networkIdentity(network: NetworkAttributes): string {
  const { vpcId, availabilityZones, reservedCidr, masterAddresses = [] } = network;
  const subnetIds = network.privateSubnetIds ?? network.publicSubnetIds ?? [];
  const subnets = availabilityZones.map((zone, index) => `${subnetIds[index]} (${zone})`);
  return `${vpcId}, subnets ${subnets.join(" ")}, masters in ${reservedCidr ?? masterAddresses.join(" ")}`;
}

/** Records the settings of a cluster in an existing VPC, with its place, and with the id of that VPC for `recordWithoutNetwork`. */
export function recordWithNetwork(
  stack: TerraformStack,
  settings: Settings,
  cluster: PlacedCluster,
  network: NetworkAttributes,
): TerraformData {
  // An existing VPC has no flow logs of ours, so there is nothing to compare.
  const given = [...(settings.given ?? []), "flowLogDays" as const];
  const record = recordSettings(stack, { ...settings, given });
  record.addOverride("input.existingVpc", network.vpcId);
  preserveNetwork(stack, cluster, network);
  return record;
}

/** Records the settings of a cluster without `network`, and stops the plan if the last deploy had that setting. */
export function recordWithoutNetwork(stack: TerraformStack, settings: Settings): TerraformData {
  const record = recordSettings(stack, settings);
  record.addOverride("input.existingVpc", "");
  preserveAttribute(record, "input.existingVpc", '""');
  const vpcId = 'try(self.input.existingVpc, "")';
  addCheck(record, "postcondition", `${vpcId} == ""`, forgottenNetwork(`\${${vpcId}}`));
  return record;
}

function forgottenNetwork(vpcId: string): string {
  return (
    `network is not set, but the cluster is in the existing VPC ${vpcId}, and a live cluster cannot move to a new one. ` +
    'Put "network" back into "context" in cdktf.json.'
  );
}
