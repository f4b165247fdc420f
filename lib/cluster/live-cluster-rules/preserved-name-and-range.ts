import type { Construct } from "constructs";
import { preserveAttribute, preserveValue } from "../../private/preserved-value";
import { TerraformData } from "../../private/terraform-data";

/**
 * Stops every plan that changes the name of a live cluster, or the address range of its tasks. Machines keep both: the name is part of
 * each volume's path, and Weave refuses machines with another range. A destroy passes.
 *
 * Nothing depends on the record, so Terraform also shows what else it refuses.
 */
export function preserveNameAndRange(cluster: Construct, clusterName: string, ipRange: string): void {
  const record = new TerraformData(cluster, "WeaveRange", { input: { ip_range: ipRange } });
  preserveAttribute(
    record,
    "input.ip_range",
    `"${ipRange}"`,
    (deployed) =>
      `${cluster.node.path}: 'weave.ipRange' is ${ipRange}, but the tasks of the cluster have addresses in ${deployed}, ` +
      `and their range cannot change on a live cluster. Set it: "ipRange": "${deployed}" (in the demo shop: "weaveRange" in ` +
      '"context" of cdktf.json). For another range, create a second cluster.',
  );
  preserveValue(
    record,
    "cluster_name",
    `"${clusterName}"`,
    (deployed) =>
      `${cluster.node.path}: 'clusterName' is ${clusterName}, but the cluster was created as ${deployed}, and its machines and volumes ` +
      `keep that name. Set it: "clusterName": "${deployed}". For another name, create a second cluster, or destroy this one first.`,
  );
}
