import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Remote } from "../../../machines/agent/copy/system/local-end";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import {
  queryReplicas,
  declaredReplicas,
  replicaName,
  type ReplicaStatus,
  type TaskStatus,
} from "../../../client/cluster/replicas";
import { serviceNames, UnknownService } from "../../../client/cluster/service-names";
import { volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { declarationsOn } from "../../deploy/summary/masters";
import { warn } from "../../../client/terminal/print";
import { chosenReplicas, loginHost } from "../exec/chosen-replicas";
import { composeVolumes, type Ends, stoppedView, type VolumeView, volumeView } from "./places";

const SCRIPT = join(__dirname, "../../../client/cluster/bin/enter-task");

/** The options that choose among replicas and volumes. */
export interface Choice {
  readonly index?: number;
  readonly all?: boolean;
  readonly volume?: boolean;
}

type NamedRemote = Remote & { readonly name: string };

/** Asks the cluster where the files are. A copy from it has exactly one source. */
export async function remotesOf(
  cluster: DeployedCluster,
  { name, path, isUpload }: Ends,
  choice: Choice,
): Promise<NamedRemote[]> {
  if (choice.all && (!isUpload || choice.index !== undefined))
    throw new Error("--all is for a copy to a service, without --index");
  const volumes = cluster.volumes?.map((volume) => volume.name) ?? [];
  const { all, outage } = await survey(cluster, volumes.includes(name), isUpload, choice);
  const inVolume = (shown: string, { volume, ...view }: VolumeView): NamedRemote => {
    const { host, folder } = volumeNamed(cluster, volume);
    return { name: shown, host, path, place: { folder, ...view } };
  };
  const replicas = choice.volume ? [] : replicasNamed(all, name, choice.index);
  if (replicas.length === 0) {
    const declarations = volumes.includes(name) ? undefined : await declarationsOn(cluster);
    const view = volumeView(name, volumes, all, declarations);
    if (view !== undefined) return [inVolume(`the volume ${name}`, view)];
    const known = `services: ${serviceNames([], all).join(", ") || "none"}; volumes: ${[...volumes, ...composeVolumes(all, declarations)].join(", ") || "none"}`;
    throw new Error(
      `${JSON.stringify(name)} is no deployed ${choice.volume ? "" : "service or "}volume; ${known}`,
    );
  }
  if (outage !== undefined) warn(`Mesos does not answer, so only the volumes of ${name} can be reached`);
  const some = <One>(list: One[]) => (isUpload ? list : list.slice(0, 1));
  const running = replicas.flatMap((replica) =>
    replica.mesos.filter(runs).map((task) => ({ replica, task })),
  );
  const stopped = replicas.filter(({ mesos }) => !mesos.some(runs));
  const usesStopped = running.length === 0 || choice.all;
  if (isUpload && !usesStopped)
    for (const one of stopped) warn(`skipped ${replicaName(one)}, which does not run`);
  const remotes = some(usesStopped ? stopped : []).map((one) =>
    inVolume(replicaName(one), stoppedView(one, path, outage)),
  );
  for (const { replica, task } of some(running)) {
    const host = await loginHost(cluster, replica, task);
    const finder = ["/usr/bin/perl", "-e", readFileSync(SCRIPT, "utf8"), "--", "--find", task.framework];
    const place = { finder, volumes: cluster.volumes?.map(({ folder }) => folder) ?? [] };
    remotes.push({ name: replicaName(replica), host, path, place });
  }
  return remotes;
}

/** The replicas, as far as the masters know them. With an `outage` of Mesos, none seems to run. */
async function survey(
  cluster: DeployedCluster,
  isVolume: boolean,
  isUpload: boolean,
  choice: Choice,
): Promise<{ all: ReplicaStatus[]; outage?: string }> {
  if (isVolume && choice.volume) return { all: [] };
  try {
    return { all: await queryReplicas(cluster) };
  } catch (error) {
    const outage = (error as Error).message;
    try {
      return { all: await declaredReplicas(cluster), outage };
    } catch {
      // A service may have the same name, and a wrong guess must not overwrite files.
      if (isVolume && !isUpload) return { all: [], outage };
      const names = cluster.volumes?.map(({ name }) => name).join(", ");
      if (!names) throw error;
      throw new Error(`${outage}\nwith --volume, these volumes need no master: ${names}`, { cause: error });
    }
  }
}

function runs({ state, reachable }: TaskStatus): boolean {
  return state === "TASK_RUNNING" && reachable !== false;
}

/** There are none if the name is no service's, and so may be a volume's. */
function replicasNamed(all: readonly ReplicaStatus[], name: string, index?: number): ReplicaStatus[] {
  try {
    return chosenReplicas(all, name, index);
  } catch (error) {
    if (error instanceof UnknownService) return [];
    throw error;
  }
}
