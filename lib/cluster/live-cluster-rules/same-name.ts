import { DataAwsNetworkInterfaces } from "@cdktf/provider-aws/lib/data-aws-network-interfaces";
import type { Construct } from "constructs";
import { CLUSTER_TAG } from "../../contracts/aws-tags";
import { MASTER_VARIABLE } from "../../contracts/state-copy-format";
import type { TerraformData } from "../../private/terraform-data";
import { addCheck, ignoreChanges } from "../../private/preserved-value";

/** Terraform expression for the network interfaces of the first masters of all clusters with a name that run in the region. */
export function namesakes(scope: Construct, id: string, clusterName: string): string {
  const masters = new DataAwsNetworkInterfaces(scope, id, {
    filter: [
      { name: `tag:${CLUSTER_TAG}`, values: [clusterName] },
      { name: "tag:Name", values: [`${clusterName}-master-1`] },
      { name: "attachment.status", values: ["attached"] },
    ],
  });
  return `data.aws_network_interfaces.${masters.friendlyUniqueId}.ids`;
}

/**
 * Stops the first plan of a cluster if one of the same name already runs in the region: its state is probably missing.
 *
 * Terraform cannot ask whether its state is empty. But it keeps the old value of an ignored argument in a resource that exists, so only
 * a new resource contains what AWS reports today.
 *
 * @param first resource without an input that the state has in every format, and that is created before the machines
 * @returns condition, in Terraform's language, that no cluster of this name runs, not even this one
 */
export function refuseSameName(cluster: Construct, clusterName: string, first: TerraformData): string {
  const found = namesakes(cluster, "Same-Name", clusterName);
  first.addOverride("input", `\${length(${found}) == 0 ? null : join(", ", ${found})}`);
  const errorMessage =
    `${cluster.node.path}: a cluster named ${clusterName} already runs in this region (its first master has \${jsonencode(self.input)}), but it ` +
    "is not in this Terraform state, so a deploy would create a second one. If it is yours, deploy where its state is, or keep the " +
    `state in a backend such as S3. If its state is lost, fetch the masters' copy: ${MASTER_VARIABLE}=ADDRESS npx cdktf-mesos status. Without a copy, delete what has the tag ${CLUSTER_TAG} = ${clusterName} in AWS. For ` +
    "another cluster, set another 'clusterName', or 'allowSameName'.";
  ignoreChanges(first, "input");
  addCheck(first, "postcondition", "self.input == null", errorMessage);
  return `length(${found}) == 0`;
}
