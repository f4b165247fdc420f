import { spawn } from "node:child_process";
import { once } from "node:events";
import { LABELS } from "../../lib/contracts/definition-format";
import { COMMAND } from "../terminal/command-name";
import { print, warn } from "../terminal/print";
import type { DeployedCluster } from "./deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "./launcher-directory";
import type { ReplicaStatus } from "./replicas";
import { endingErrors } from "./ssh/end-errors";
import { loginShellLine } from "./ssh/login-shell";
import { onEach, onMaster } from "./ssh/run";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "./ssh/ssh-args";
import { showSteps } from "./wait-lines";

/** How long a service may take to become healthy, including the pull of its image, in seconds. */
const HEALTHY_SEC = 900;

/**
 * Runs a script of the launcher on every master, because each master manages the services on its own.
 *
 * @returns the masters that could not be reached
 * @throws Error when no master could be reached, or the script failed on one
 */
export async function onLaunchers(cluster: DeployedCluster, command: string): Promise<string[]> {
  const runs = await onEach(cluster, cluster.masters, command);
  const reached = runs.filter(({ status }) => status !== SSH_COULD_NOT_CONNECT);
  const failed = reached.length > 0 ? reached.filter(({ status }) => status !== 0) : runs;
  if (failed.length > 0) throw new Error(failed.map(({ host, stderr }) => `${host}: ${stderr}`).join("; "));
  return runs.filter((run) => !reached.includes(run)).map(({ host }) => host);
}

/**
 * Lets every master run a service again. One that cannot be reached is only reported, because the others can run it.
 */
export async function resume(cluster: DeployedCluster, service: string): Promise<void> {
  const missed = await onLaunchers(cluster, launcherScript("resume-service", service));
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

/** Prints the services that restart whenever one of these tasks starts. */
export function printDependents(cluster: DeployedCluster, tasks: readonly ReplicaStatus[]): void {
  for (const other of restartedAfter(cluster, tasks)) print(`${other} restarts too, within half a minute`);
}

/** Services that restart each time one of these tasks has started, such as `user` after `user-db`: a label of the task names them. */
function restartedAfter(cluster: DeployedCluster, tasks: readonly ReplicaStatus[]): string[] {
  const label = `"${LABELS.restarts}","value":"`;
  const files = tasks.map(({ task }) => `${LAUNCHER_DIRECTORY}/tasks/${task}.json`).join(" ");
  const command = `sudo grep --no-filename --only-matching '${label}[^"]*' ${files} || true`;
  const found = onMaster(cluster, command)
    .stdout.split("\n")
    .filter((line) => line.startsWith(label));
  return [...new Set(found.flatMap((line) => line.slice(label.length).split(" ")))];
}
