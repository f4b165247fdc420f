import { spawn } from "node:child_process";
import { once } from "node:events";
import { COMMAND } from "../terminal/command-name";
import { print, warn } from "../terminal/print";
import type { DeployedCluster } from "./deployed-cluster";
import { askAny, mastersOf } from "./launcher";
import { launcherScript } from "./launcher-directory";
import { endingErrors } from "./ssh/end-errors";
import { loginShellLine } from "./ssh/login-shell";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "./ssh/ssh-args";
import { showSteps } from "./wait-lines";

/** How long a service may take to become healthy, including the pull of its image, in seconds. */
const HEALTHY_SEC = 900;

/**
 * Lets every master run a service again. One that cannot be reached is only reported, because the others can run it.
 */
export async function resume(cluster: DeployedCluster, service: string): Promise<void> {
  const { missed } = await mastersOf(cluster).all("resume", { name: service });
  if (missed.length > 0) warn(`not reached: ${missed.join(", ")}`);
}

/**
 * Waits until all replicas of a service are healthy, and shows their steps. The exit code is 1 if they are not healthy
 * in time.
 *
 * @throws Error if that cannot be found out
 */
export async function becomesHealthy(
  cluster: DeployedCluster,
  service: string,
  output: NodeJS.WriteStream | "inherit" = "inherit",
): Promise<boolean> {
  const command = loginShellLine(launcherScript("wait-service", service, String(HEALTHY_SEC)));
  for (const master of cluster.masters) {
    const ssh = spawn("ssh", ["-n", ...sshArgs(cluster, master), command], {
      stdio: ["ignore", output, "pipe"],
    });
    endingErrors(ssh);
    const [[status]] = await Promise.all([once(ssh, "close"), showSteps(ssh.stderr)]);
    if (status === SSH_COULD_NOT_CONNECT) continue;
    if (status === null || status > 128)
      throw new Error(
        `the wait for ${service} was killed; to see whether it is healthy, run: npx ${COMMAND} status`,
      );
    if (status !== 0) process.exitCode = 1;
    return status === 0;
  }
  throw new Error(`no master could be reached: ${cluster.masters.join(", ")}`);
}

/** Prints the services that restart whenever a task of this one starts, such as `user` after `user-db`. */
export async function printDependents(cluster: DeployedCluster, service: string): Promise<void> {
  for (const other of await askAny(cluster, "dependents", { service }))
    print(`${other} restarts too, within half a minute`);
}
