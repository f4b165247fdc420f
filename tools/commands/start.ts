import { spawnSync } from "node:child_process";
import { launcherScript } from "../cluster-client/launcher-directory";
import { COMMAND } from "../terminal/command-name";
import { loginShellLine } from "../cluster-client/ssh/login-shell";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "../cluster-client/ssh/ssh-args";
import { copiesOf } from "../cluster-client/replicas";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { onLaunchers } from "../cluster-client/service-control";

/** How long a service may take to become healthy, including the pull of its image, in seconds. */
const WELL_SEC = 900;

/** Starts a service on every master and waits until it is healthy. The exit code is 1 if it is not healthy in time. */
export async function start(cluster: DeployedCluster, service: string): Promise<void> {
  copiesOf(cluster, service);
  await resume(cluster, service);
  if (isWellInTime(cluster, service)) process.stdout.write(`${service} is healthy\n`);
}

/**
 * Lets every master run a service again. One that cannot be reached is only reported, because the others can run it.
 */
export async function resume(cluster: DeployedCluster, service: string): Promise<void> {
  const missed = await onLaunchers(cluster, launcherScript("resume-service", service));
  if (missed.length > 0) process.stderr.write(`${COMMAND}: not reached: ${missed.join(", ")}\n`);
}

/**
 * Waits until all copies of a service are healthy, and shows the launcher's messages. The exit code is 1 if they are not healthy
 * in time.
 */
export function isWellInTime(cluster: DeployedCluster, service: string): boolean {
  const command = loginShellLine(launcherScript("wait-service", service, String(WELL_SEC)));
  for (const master of cluster.masters) {
    const { status } = spawnSync("ssh", ["-n", ...sshArgs(cluster, master), command], { stdio: "inherit" });
    if (status === SSH_COULD_NOT_CONNECT) continue;
    if (status !== 0) process.exitCode = 1;
    return status === 0;
  }
  throw new Error(`no master could be reached: ${cluster.masters.join(", ")}`);
}
