import type { Construct } from "constructs";
import { Network } from "../../../network/network";
import { followProvider } from "../../../private/aws-provider";
import { validateOwnerName } from "../../../private/owner-name";
import { validateKind } from "../../../private/property-kinds";
import { defaultNetworkId } from "../live-cluster-rules/kept-default-network";
import type { MesosClusterOptions, MesosClusterProps } from "./cluster-props";

/** The properties of a cluster, with a new network if they have none. */
export function withNetwork(cluster: Construct, options: MesosClusterOptions): MesosClusterProps {
  // Missing properties are refused later, with all other mistakes.
  if (!options || options.network !== undefined) return options as MesosClusterProps;
  const { clusterName: networkName } = options;
  validateKind(cluster, "clusterName", networkName, { kind: "text", isRequired: true });
  validateOwnerName(cluster, "clusterName", networkName);
  const network = new Network(cluster.node.scope as Construct, defaultNetworkId(cluster), { networkName });
  followProvider(network, cluster);
  return { ...options, network };
}
