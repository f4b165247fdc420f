import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { ownProps, checkedProps } from "../../private/checked-props";
import { TaskRegistry } from "../../deployment/task-registry";
import type { SharedCluster } from "../../deployment/shared-cluster";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import type { ClusterReference } from "./imported-cluster";
import type { ClusterReferenceOptions } from "./reference-options";
import { invalid } from "../../private/value-checks";

/**
 * Refers to a cluster in another stack of the program, which is then deployed first.
 *
 * @throws ValidationError if it is no cluster of another stack
 */
export function referToCluster(
  scope: Construct,
  cluster: IMesosCluster,
  options: ClusterReferenceOptions,
): ClusterReference {
  options = checkedProps(scope, "ClusterReferenceOptions", options);
  if ((cluster as Partial<IMesosCluster> | undefined)?._registry === undefined) {
    throw new ValidationError(
      scope,
      `'cluster' must be a MesosCluster or a HostCluster, got a value of type ${typeof cluster}; for a folder, use MesosCluster.fromProject`,
    );
  }
  const [own, home] = [TerraformStack.of(scope), TerraformStack.of(cluster)];
  if (own === home) {
    const fix = "give it to your tasks directly";
    throw invalid(scope, "cluster", "be in another stack", cluster.node.path, fix);
  }
  own.addDependency(home);
  return { ...referenceTo(TaskRegistry.of(cluster).shared, options), original: cluster };
}

/** Combines a cluster's own values with the options of a stack that uses it. */
export function referenceTo(shared: SharedCluster, options: ClusterReferenceOptions): ClusterReference {
  const { clusterName, hosts, masterUrl, masterType, masterRoleArn, agents, agentRoleArns, mirror } = shared;
  const { volumeAgents, entrance, routeAccess, agentGroupId, isPlainByDefault } = shared;
  const unchanged = { agentRoleArns, mirror, volumeAgents, entrance, routeAccess, agentGroupId };
  const { protection, fixedAddresses, directory } = shared.options;
  return {
    attributes: ownProps({
      protection,
      fixedAddresses,
      directory,
      ...given(options),
      plainMesos: shared.isPlainMesos ?? false,
      clusterName,
      masters: hosts,
      masterUrl,
      masterType,
      masterRoleArn,
      ssh: { ...shared.ssh, ...given(options.ssh ?? {}) },
    }),
    // only the cluster's own stack drains its machines
    launcher: { agents: { ...agents, members: undefined }, ...unchanged, isPlainByDefault },
  };
}

function given<T extends object>(options: T): Partial<T> {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Partial<T>;
}
