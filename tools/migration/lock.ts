/** Keeps two deploys from migrating a cluster at once. Terraform locks a state only during each apply. */
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { streamOn } from "../cluster-client/ssh/stream";

/** The lock ends with the input, so also when this process is killed. */
const COMMAND = "sudo flock --wait 10 /run/cdktf-mesos-migration-deploy.lock sh -c 'echo locked; cat'";

/**
 * Takes a lock on the first master.
 *
 * @returns a function that releases it
 * @throws Error if another deploy has it
 */
export async function lockCluster(cluster: DeployedCluster): Promise<() => void> {
  const master = cluster.masters[0] ?? "";
  const { input, output, ended, kill } = streamOn(cluster, master, COMMAND);
  const { done } = await output[Symbol.asyncIterator]()
    .next()
    .catch(() => ({ done: true }));
  if (done !== true)
    return () => {
      input.end();
      kill();
    };
  const reason = await ended.then(
    () => "",
    (error: Error) => error.message,
  );
  throw new Error(
    `another deploy is migrating ${cluster.name}, or its first master does not answer (${reason}); try again when that has ended`,
  );
}
