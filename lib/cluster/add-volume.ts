import type { Construct } from "constructs";
import { TaskRegistry } from "../deployment/task-registry";
import { checkedProps } from "../private/checked-props";
import { invalid } from "../private/value-checks";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import type { HostVolumeProps, IVolume, VolumeProps } from "../task/volumes/volume";
import { Volumes } from "../task/volumes/volumes";

/** The options of a volume on any cluster. `host` is only for hosts of your own, and the options of `VolumeProps` are only for AWS. */
export interface AnyVolumeProps extends VolumeProps, HostVolumeProps {}

/**
 * Adds a volume to a cluster of any kind.
 *
 * @throws ValidationError of `scope` if the cluster's agents are unknown, or an option is for the other kind
 */
export function addVolume(
  scope: Construct,
  cluster: IMesosCluster,
  name: string,
  options: AnyVolumeProps,
): IVolume {
  const volumes = Volumes.of(cluster);
  if (volumes === undefined) {
    const fix =
      "import it with MesosCluster.fromCluster or fromProject, or add the volume in its own stack and use Volume.fromId";
    throw invalid(scope, "cluster", "have known agents to hold a volume", cluster.node.path, fix);
  }
  const checked = checkedProps(scope, volumes.agents.isOnAws ? "VolumeProps" : "HostVolumeProps", options);
  TaskRegistry.of(cluster).files.requireGate();
  return volumes.add(name, checked);
}
