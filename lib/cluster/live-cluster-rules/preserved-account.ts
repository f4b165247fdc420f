import { DataAwsCallerIdentity } from "@cdktf/provider-aws/lib/data-aws-caller-identity";
import { NetworkInterface as AwsNetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import type { Construct } from "constructs";
import { chosenProvider } from "../../private/aws-provider";
import { addCheck, preserveAttribute } from "../../private/preserved-value";
import type { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";

/** Tag that the first master's network interface gets only when it is created. */
const ACCOUNT_TAG = "cdktf-mesos:account";

/**
 * Stops a plan whose `provider` is for another account. Terraform would find nothing there, forget the live cluster, and create a
 * second one.
 *
 * A cluster that was first deployed without `provider` has no record of its account. Its live network interface lacks the tag, so a plan
 * in which it has the tag has not found the live one.
 *
 * @param record a resource that has kept its input since the cluster's first deploy
 */
export function preserveClusterAccount(cluster: Construct, record: TerraformData): void {
  const path = terraformLiteral(cluster.node.path);
  if (chosenProvider(cluster) === undefined) {
    const fix = "Put it back; you can also pass the stack's default AwsProvider.";
    const refusal = `${path}: the cluster was deployed with 'provider', and without it could end up in another AWS account. ${fix}`;
    addCheck(record, "postcondition", "!can(self.input.account)", refusal);
    return;
  }
  const identity = new DataAwsCallerIdentity(cluster, "Kept-Account");
  const account = `data.aws_caller_identity.${identity.friendlyUniqueId}.account_id`;
  const address = `terraform_data.${record.friendlyUniqueId}`;
  const tag = `tags["${ACCOUNT_TAG}"]`;
  const first = cluster.node
    .findAll()
    .find((one) => one instanceof AwsNetworkInterface) as AwsNetworkInterface;
  record.addOverride("input.account", identity.accountId);
  first.tags = { ...first.tagsInput, [ACCOUNT_TAG]: identity.accountId };
  preserveAttribute(first, tag, "");
  addCheck(
    first,
    "postcondition",
    `try(${address}.input.account == ${account}, !can(self.${tag}))`,
    `${path}: 'provider' is for the AWS account \${${account}}, but the deployed cluster is not there. A deploy would leave it ` +
      "running, and create a second one. Use an AwsProvider and credentials for the cluster's account. If the network interface of " +
      `its first master no longer exists in any account, run this in the stack's folder:\n  terraform state rm ${address}`,
  );
}
