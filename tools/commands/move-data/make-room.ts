import { setTimeout as sleep } from "node:timers/promises";
import { launcherScript } from "../../cluster-client/launcher-directory";
import { COMMAND } from "../../terminal/command-name";
import { askCopies, copyName, type CopyStatus } from "../../cluster-client/replicas";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { onLaunchers } from "../../cluster-client/service-control";
import { hostOf } from "../../cluster-client/nodes";
import { volumeNamed } from "../../cluster-client/volumes/deployed-volumes";
import { progress } from "../../terminal/print";

const AGAIN_MS = 10_000;

/** Images of Sock Shop that keep no data. Any other task might, so it is never restarted. */
const WITHOUT_DATA =
  /(^|\/)weaveworksdemos\/(carts|catalogue|front-end|orders|payment|queue-master|shipping|user)[:@]/;

/**
 * Makes room for tasks with volumes while a deploy waits for them. They may come from other agents, and only that of their volumes can
 * run them. A copy that is restarted there lets them go first, and then starts wherever it fits.
 *
 * @throws what the deploy throws
 */
export async function makingRoom(cluster: DeployedCluster, deploy: Promise<void>): Promise<void> {
  const done = new Set<string>();
  const ended = deploy.then(() => true);
  while (!(await Promise.race([ended, sleep(AGAIN_MS, false, { ref: false })]))) {
    // an error here must not end the deploy
    await makeRoom(cluster, done).catch((error: Error) => progress(error.message));
  }
}

/** @param done copies that were restarted, or for which nothing more can be done */
async function makeRoom(cluster: DeployedCluster, done: Set<string>): Promise<void> {
  const copies = askCopies(cluster).filter((copy) => !done.has(copyName(copy)));
  const waiting = copies.find(lacksRoom);
  const [volume] = waiting?.volumes ?? [];
  if (waiting === undefined || volume === undefined) return;
  const { host, agent } = volumeNamed(cluster, volume.name);
  for (const copy of copies.filter(mayRestart)) {
    if ((await hostOf(cluster, copy.mesos[0]?.agent ?? "")) !== host) continue;
    progress(`restarting ${copyName(copy)}, to make room for ${waiting.service} on ${agent}`);
    done.add(copyName(copy));
    await onLaunchers(cluster, launcherScript("restart-copy", copyName(copy)));
    return;
  }
  done.add(copyName(waiting));
  progress(
    `${waiting.service} has no room on ${agent}; in another terminal, restart a service there that keeps no data: ` +
      `npx ${COMMAND} restart SERVICE`,
  );
}

/** Whether a copy waits for CPUs or memory on the agent of its volumes. */
export function lacksRoom({ volumes, why = "" }: CopyStatus): boolean {
  return volumes !== undefined && why.includes("no agent has this free");
}

/** Whether a copy runs, and loses nothing by a restart. */
export function mayRestart({ image, volumes, mesos }: CopyStatus): boolean {
  return mesos.length === 1 && volumes === undefined && WITHOUT_DATA.test(image ?? "");
}
