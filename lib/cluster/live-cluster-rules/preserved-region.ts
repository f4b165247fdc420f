import { DataAwsRegion } from "@cdktf/provider-aws/lib/data-aws-region";
import { NetworkInterface as AwsNetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import { Subnet as AwsSubnet } from "@cdktf/provider-aws/lib/subnet";
import { Vpc as AwsVpc } from "@cdktf/provider-aws/lib/vpc";
import { type TerraformResource, TerraformStack } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { preserveAttribute, preserveValue } from "../../private/preserved-value";
import { TerraformData } from "../../private/terraform-data";

/**
 * Kinds of resources that show the region of a cluster, from the outside to the inside. Another region replaces all of them, and
 * Terraform cannot check a resource in a place that is replaced. So the outermost one is checked: in an existing VPC, that is a subnet
 * or network interface of the masters.
 */
const PLACES = [AwsVpc, AwsSubnet, AwsNetworkInterface];

/**
 * Stops a plan with another region in the AWS provider, which would replace the whole cluster. A destroy passes.
 *
 * A state may have no record of the region, so a live resource of the cluster is checked too.
 */
export function preserveClusterRegion(cluster: Construct, network: IConstruct): void {
  const scope = new Construct(cluster, "Kept-Region");
  const region = `data.aws_region.${new DataAwsRegion(scope, "Provider").friendlyUniqueId}.region`;
  const refusal = (live: string) =>
    `${cluster.node.path}: the cluster is in ${live}, but the region of the AWS provider is \${${region}}, and a live cluster ` +
    `cannot move. Set it to ${live} again (in the demo shop: aws_region). For a cluster in another region, use another stack or workspace.`;
  preserveValue(new TerraformData(scope, "Record", {}), "region", region, refusal);
  const resources = [network, cluster]
    .filter((one) => TerraformStack.of(one) === TerraformStack.of(cluster))
    .flatMap(({ node }) => node.findAll());
  const place = PLACES.map((kind) => resources.find((one) => one instanceof kind)).find(Boolean);
  if (place !== undefined) preserveAttribute(place as TerraformResource, "region", region, refusal);
}
