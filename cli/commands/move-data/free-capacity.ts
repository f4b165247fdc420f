import { setTimeout as sleep } from "node:timers/promises";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { mastersOf } from "../../../client/cluster/launcher";
import { resolveMachine } from "../../../client/cluster/nodes";
import { queryReplicas, replicaName, type ReplicaStatus } from "../../../client/cluster/replicas";
import { volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { COMMAND, progress } from "../../../client/terminal/print";

const POLL_MS = 10_000;

/** Images of Sock Shop that keep no data. Any other task might, so it is never restarted. */
const STATELESS_IMAGES =
  /(^|\/)weaveworksdemos\/(carts|catalogue|front-end|orders|payment|queue-master|shipping|user)[:@]/;

/**
 * Frees capacity for tasks with volumes while a deploy waits for them. Such a task can run only on its volumes' agent, which may be
 * full. A replica that is restarted there frees capacity for the task, and then starts wherever it fits.
 *
 * @throws what the deploy throws
 */
export async function freeingCapacity(cluster: DeployedCluster, deploy: Promise<void>): Promise<void> {
  const done = new Set<string>();
  const ended = deploy.then(() => true);
  while (!(await Promise.race([ended, sleep(POLL_MS, false, { ref: false })]))) {
    // an error here must not end the deploy
    await freeCapacity(cluster, done).catch((error: Error) => progress(error.message));
  }
}

/** @param done replicas that were restarted, or for which nothing more can be done */
async function freeCapacity(cluster: DeployedCluster, done: Set<string>): Promise<void> {
  const replicas = (await queryReplicas(cluster)).filter((replica) => !done.has(replicaName(replica)));
  const waiting = replicas.find(lacksCapacity);
  const [volume] = waiting?.volumes ?? [];
  if (waiting === undefined || volume === undefined) return;
  const { host, agent: declared } = volumeNamed(cluster, volume.name);
  const agent = machineName(cluster, declared);
  for (const replica of replicas.filter(mayRestart)) {
    if ((await resolveMachine(cluster, replica.mesos[0]?.agent ?? "")) !== host) continue;
    progress(`restarting ${replicaName(replica)}, to free capacity for ${waiting.service} on ${agent}`);
    done.add(replicaName(replica));
    await mastersOf(cluster).all("restart-replica", { replica: replicaName(replica) });
    return;
  }
  done.add(replicaName(waiting));
  progress(
    `${waiting.service} has no capacity on ${agent}; in another terminal, restart a service there that keeps no data: ` +
      `npx ${COMMAND} restart SERVICE`,
  );
}

/** Whether a replica waits for CPUs or memory on the agent of its volumes. */
export function lacksCapacity({ volumes, lacks_room: lacksCapacity }: ReplicaStatus): boolean {
  return volumes !== undefined && lacksCapacity === true;
}

/** Whether a replica runs, and loses nothing by a restart. */
export function mayRestart({ image, volumes, mesos }: ReplicaStatus): boolean {
  return mesos.length === 1 && volumes === undefined && STATELESS_IMAGES.test(image ?? "");
}
