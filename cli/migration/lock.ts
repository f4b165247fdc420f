/** Keeps two deploys from migrating a cluster at once. Terraform locks a state only during each apply. */
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { streamOn } from "../../client/cluster/ssh/stream";

/** The lock ends with its input, or after this many seconds without a line, as when the connection is lost. */
const SILENCE_SEC = 90;
const HOLD = `echo locked; while read -r -t ${SILENCE_SEC}; do :; done`;
const COMMAND = `sudo flock --wait 10 /run/cdktf-mesos-migration-deploy.lock bash -c '${HOLD}'`;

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
  if (done !== true) {
    const alive = setInterval(() => input.write("\n"), (SILENCE_SEC / 6) * 1000);
    return () => {
      clearInterval(alive);
      input.end();
      kill();
    };
  }
  const reason = await ended.then(
    () => "",
    (error: Error) => error.message,
  );
  throw new Error(
    `another deploy is migrating ${cluster.name}, or its first master does not answer (${reason}); the lock of a deploy that has lost its connection ends within ${SILENCE_SEC} seconds`,
  );
}
