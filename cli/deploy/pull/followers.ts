/** `restartWith` for a pull. Terraform does not know of digests, so it leaves the followers alone. */
import { generationAt } from "../../../machines/protocol/generation";
import type { ListedPin } from "../../../machines/protocol/pin-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { declaredReplicas, type ReplicaStatus } from "../../../client/cluster/replicas";
import { restartOrder } from "../../../client/cluster/restart-order";
import { restartReplicas } from "../../../client/cluster/restart-replicas";
import { COMMAND, progress } from "../../../client/terminal/print";
import type { Job } from "../summary/tasks";

/** The services of a cluster that restart after a pull, in that order. */
export interface Followers {
  readonly cluster: DeployedCluster;
  readonly services: readonly string[];
}

/** The jobs with `runOnDeploy` that restart with pulled tasks, directly or through others, and are not pulled themselves. */
export function followingJobs(tasks: readonly Job[], pulled: readonly string[]): Job[] {
  const names = new Set(pulled);
  // The loop also visits what it adds.
  for (const followed of names)
    for (const { name, spec } of tasks) if (spec.follows?.[followed] !== undefined) names.add(name);
  return tasks.filter(({ name, run }) => run !== undefined && names.has(name) && !pulled.includes(name));
}

/**
 * The services that restart with updated ones, and are not updated themselves.
 *
 * @param earlier the pins of earlier pulls. If one was interrupted, its followers have not restarted yet
 */
export async function followersOf(
  cluster: DeployedCluster,
  updated: readonly string[],
  earlier: readonly ListedPin[] = [],
): Promise<Followers> {
  const replicas = updated.length + earlier.length === 0 ? [] : await declaredReplicas(cluster);
  const missed = earlier.flatMap((pin) => missedFollowers(replicas, pin));
  const order = restartOrder(replicas, ...updated, ...missed);
  return { cluster, services: order.filter((name) => !updated.includes(name)) };
}

/** The followers of a service or a job that have a task from before its version. */
function missedFollowers(replicas: readonly ReplicaStatus[], { name, generation }: ListedPin): string[] {
  // A repair or a new master declares the version again, but its tasks keep their ids.
  const ids = replicas
    .filter(({ service }) => service === name)
    .flatMap(({ mesos }) => mesos.flatMap(({ task, declared }) => (declared && task) || []));
  const since = Math.min(generation, ...ids.map((id) => Number(id.slice(-14))));
  const followers = restartOrder(replicas, name).filter((one) => one !== name);
  const isOlder = ({ mesos }: ReplicaStatus) =>
    mesos.some(({ started }) => started && generationAt(started) < since);
  return replicas.flatMap((one) => (followers.includes(one.service) && isOlder(one) ? one.service : []));
}

/** @throws Error if one does not become healthy. Only another pull would restart the rest, so the command for that is printed. */
export async function restartFollowers({ cluster, services }: Followers): Promise<void> {
  for (const [index, service] of services.entries()) {
    try {
      const all = await declaredReplicas(cluster);
      const own = all.filter((one) => one.service === service);
      // The same deploy may have removed it.
      if (own.length > 0 && !(await restartReplicas(cluster, service, own, all)))
        throw new Error(`${service} did not become healthy after its restart`);
    } catch (error) {
      progress(`to restart the rest, run: npx ${COMMAND} restart ${services.slice(index).join(" ")}`);
      throw error;
    }
  }
}
