import type { Construct } from "constructs";
import { keepAttribute } from "../../../private/kept-value";
import { TerraformData } from "../../../private/terraform-data";

/**
 * Stops every plan that changes the address range of a live cluster's tasks. Machines keep the range they were made with, and
 * Weave refuses those with another one. A destroy passes.
 *
 * Nothing depends on the record of the range, so Terraform also shows what else it refuses.
 */
export function keepWeaveRange(cluster: Construct, ipRange: string): void {
  const record = new TerraformData(cluster, "WeaveRange", { input: { ip_range: ipRange } });
  keepAttribute(
    record,
    "input.ip_range",
    `"${ipRange}"`,
    (deployed) =>
      `${cluster.node.path}: 'weave.ipRange' is ${ipRange}, but the tasks of the cluster have addresses in ${deployed}, ` +
      `and their range cannot change on a live cluster. Set it: "ipRange": "${deployed}" (in the demo shop: "weaveRange" in ` +
      '"context" of cdktf.json). For another range, create a second cluster.',
  );
}
