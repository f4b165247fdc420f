import type { IConstruct } from "constructs";
import { addCheck, preserveAttribute } from "../../private/preserved-value";
import type { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";

/** Construct id of the network of a cluster that was given none. It is beside the cluster, so that a program can declare it later. */
export function defaultNetworkId(cluster: IConstruct): string {
  return `${cluster.node.id}Network`;
}

/**
 * Stops a plan that takes a live cluster into its default network or out of it, which would replace all machines. A destroy passes.
 *
 * @param record a resource that the cluster has had since its first deploy; this freezes its whole input
 * @param given the property `network`
 */
export function preserveDefaultNetwork(cluster: IConstruct, record: TerraformData, given?: IConstruct): void {
  const id = defaultNetworkId(cluster);
  const isDefault = given === undefined || given === cluster.node.scope?.node.tryFindChild(id);
  preserveAttribute(record, "input", "");
  if (isDefault) record.addOverride("input.default_network", true);
  // A network of the program may have this id by chance, and its state may then have no record of that.
  if (isDefault && given !== undefined) return;
  const fix = isDefault
    ? "it was deployed with 'network', so put that property back"
    : `it was deployed in its default network, so remove 'network', or declare the Network beside the cluster with the id "${id}"`;
  const message = terraformLiteral(
    `${cluster.node.path}: a live cluster cannot move to another network; ${fix}.`,
  );
  addCheck(record, "postcondition", `${isDefault ? "" : "!"}can(self.input.default_network)`, message);
}
