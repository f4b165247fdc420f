import type { DeployedCluster } from "./deployed-cluster";
import { mastersOf } from "./launcher";

/** Does some short work while the masters start no task. The work is also done if a master cannot be held. */
export async function holdingStarts(cluster: DeployedCluster, work: () => Promise<void>): Promise<void> {
  const end = new AbortController();
  const hold = (master: string) =>
    new Promise((done) =>
      mastersOf(cluster)
        .on(master, "hold-starts", {}, { onEvent: done, signal: end.signal })
        .then(done, done),
    );
  await Promise.all(cluster.masters.map(hold));
  await work().finally(() => end.abort());
}
