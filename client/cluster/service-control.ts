import type { WaitEvent } from "../../machines/protocol/requests/waits";
import { print, progress, warn } from "../terminal/print";
import type { DeployedCluster } from "./deployed-cluster";
import { withMachineNames } from "./machine-names";
import { requestAny, mastersOf } from "./launcher";
import { waitLines } from "./wait-lines";

/** How long a service may take to become healthy, including the pull of its image, in seconds. */
const HEALTHY_SEC = 900;

/**
 * Lets every master run a service again. One that cannot be reached is only reported, because the others can run it.
 */
export async function startService(
  cluster: DeployedCluster,
  service: string,
  isRestart?: true,
): Promise<void> {
  const { missed } = await mastersOf(cluster).all("start", { name: service, isRestart });
  if (missed.length > 0) warn(`not reached: ${missed.join(", ")}`);
}

/**
 * Waits until all replicas of a service are healthy, and shows their phases. The exit code is 1 if they are not healthy
 * in time.
 *
 * @throws Error if that cannot be found out
 */
export async function becomesHealthy(cluster: DeployedCluster, service: string): Promise<boolean> {
  const lineOf = waitLines();
  const show = (line: string | undefined): void =>
    void (line !== undefined && progress(withMachineNames(cluster, line)));
  const listeners = { onEvent: (event: WaitEvent) => show(lineOf(event)), onLog: show };
  const wait = { name: service, limitSec: HEALTHY_SEC };
  const result = await mastersOf(cluster).any("await-service", wait, listeners);
  if (!("reason" in result)) return true;
  show([...(result.report?.lines ?? []), `${service}: ${result.reason}`].join("\n"));
  process.exitCode = 1;
  return false;
}

/** Prints the services that restart whenever a task of this one starts, such as `user` after `user-db`. */
export async function printDependents(cluster: DeployedCluster, service: string): Promise<void> {
  for (const other of await requestAny(cluster, "dependents", { service }))
    print(`${other} restarts too, within half a minute`);
}

/** Does some short work while the masters start no task. The work is also done if a master cannot suspend its starts. */
export async function withStartsSuspended(
  cluster: DeployedCluster,
  work: () => Promise<void>,
): Promise<void> {
  const end = new AbortController();
  const suspend = (master: string) =>
    new Promise((done) =>
      mastersOf(cluster)
        .on(master, "suspend-starts", {}, { onEvent: done, signal: end.signal })
        .then(done, done),
    );
  await Promise.all(cluster.masters.map(suspend));
  await work().finally(() => end.abort());
}
