import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Remote } from "../../../agent/copy/system/local-end";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { findHost } from "../../cluster-client/nodes";
import { askReplicas, replicaName, type ReplicaStatus, type TaskStatus } from "../../cluster-client/replicas";
import { serviceNames, UnknownService } from "../../cluster-client/service-names";
import { volumeNamed } from "../../cluster-client/volumes/deployed-volumes";
import { declarationsOn } from "../../deploy/summary/masters";
import { warn } from "../../terminal/print";
import { chosenReplicas } from "../exec/chosen-replicas";
import { composeVolumes, type Ends, stoppedView, type VolumeView, volumeView } from "./places";

const SCRIPT = join(__dirname, "../exec/bin/enter-task");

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
  // A volume of the cluster needs no launcher.
  const all = choice.volume && volumes.includes(name) ? [] : askReplicas(cluster);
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
  const some = <One>(list: One[]) => (isUpload ? list : list.slice(0, 1));
  const running = replicas.flatMap((replica) =>
    replica.mesos.filter(runs).map((task) => ({ replica, task })),
  );
  const stopped = replicas.filter(({ mesos }) => !mesos.some(runs));
  const usesStopped = running.length === 0 || choice.all;
  if (isUpload && !usesStopped)
    for (const one of stopped) warn(`skipped ${replicaName(one)}, which does not run`);
  const remotes = some(usesStopped ? stopped : []).map((one) =>
    inVolume(replicaName(one), stoppedView(one, path)),
  );
  for (const { replica, task } of some(running)) {
    const host = await findHost(cluster, task.agent);
    if (host === undefined)
      throw new Error(`${replicaName(replica)} runs on ${task.agent}, which accepts no login`);
    const finder = ["/usr/bin/perl", "-e", readFileSync(SCRIPT, "utf8"), "--", "--find", task.framework];
    const place = { finder, volumes: cluster.volumes?.map(({ folder }) => folder) ?? [] };
    remotes.push({ name: replicaName(replica), host, path, place });
  }
  return remotes;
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
