import type { Construct } from "constructs";
import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import type { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import { sshEnvironment } from "../mesos/ssh/host-keys";
import { localScript } from "../mesos/ssh/local-scripts";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { TerraformData } from "../private/terraform-data";
import { HISTORY_VOLUME, PAGE_TASK } from "../contracts/monitoring-names";
import { Launcher } from "../mesos/workloads/deployment/launcher";

/** Its size in GiB. It cannot follow their number, as a disk never shrinks. */
export const DEFAULT_HISTORY_GIB = 10;

/** Folder of the data in the container, the same in all releases. */
export const HISTORY_PATH = "/prometheus";

/**
 * Adds the volume for the data of Prometheus, which goes with the monitoring. On AWS it is a disk, so that it survives its agent.
 *
 * @param host the host of your own that holds it; by default the first agent does
 */
export function addHistoryVolume(
  cluster: MesosCluster | HostCluster,
  sizeGiB: number,
  host?: string,
): IVolume {
  const options = { deleteOnRemoval: true, startEmpty: true };
  return cluster instanceof HostCluster
    ? cluster.addVolume(HISTORY_VOLUME, { ...options, host })
    : cluster.addVolume(HISTORY_VOLUME, { ...options, sizeGiB });
}

/**
 * Creates the resource that copies the data of a Prometheus without a volume into a new volume, once. That task goes on until a deploy
 * updates it, which must come afterwards.
 */
export function copyHistory(
  scope: Construct,
  cluster: MesosCluster | HostCluster,
  volume: IVolume,
): TerraformData {
  const { ssh, root, agents } = Launcher.of(cluster);
  const { folder, offered, agent } = volume._place;
  const machines = [...cluster.masters, ...cluster.agents];
  return new TerraformData(scope, "History", {
    triggersReplace: { volume: volume.volumeId },
    dependsOn: offered && [offered],
    provisioners: [
      {
        type: "local-exec",
        command: `${localScript(scope, "copy-history")} ${PAGE_TASK} ${HISTORY_PATH} ${folder}`,
        environment: {
          ...sshEnvironment(ssh, machines),
          LAUNCHER_ROOT: root,
          AGENT_ADDRESSES: (agents.members ?? []).map(({ address }) => address).join(" "),
          VOLUME_AGENT: `${cluster.agents.findIndex((one) => one === agent?.machine)}`,
        },
      },
    ],
  });
}
