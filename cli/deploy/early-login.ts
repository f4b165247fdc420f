/** Opens the shared logins while the synth runs. They run nothing, and a later session uses one only if it needs exactly that login. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { exists } from "../../lib/contracts/existence";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { bastionLogin, machineLogin, otherKeyFiles } from "../../client/cluster/ssh/login";
import { socketIn } from "../../client/cluster/ssh/sharing";
import { recordsFolder } from "../../client/cluster/ssh/records";
import { sshArgs } from "../../client/cluster/ssh/ssh-args";
import { declaredClusters, type LoginOptions } from "../../client/cluster/state-copy/declared-clusters";
import { needsAgent, readKey } from "../../client/ssh-keys/read-key";
import { findAgentKey, ignoresAgents } from "../../client/ssh-keys/user-agents";

/** How long after their start a command still waits for these logins, in milliseconds. */
const LOGIN_MS = 3_000;
const POLL_MS = 10;

/**
 * Begins to log in to the masters of the last synth, if it has one cluster whose masters store states. Of several, the command may need only one.
 * It never fails, and does not keep this process alive.
 *
 * @returns a function that waits until the logins are open, have failed, or take too long
 */
export async function logInEarly(project: string, options: LoginOptions): Promise<() => Promise<void>> {
  const deadline = performance.now() + LOGIN_MS;
  // The synth may be replacing the files.
  const logins = await beginLogins(project, options).catch(() => []);
  return async () => {
    while (logins.some((isPending) => isPending()) && performance.now() < deadline) await sleep(POLL_MS);
  };
}

/** Whether logins to the masters would neither ask for a passphrase nor record a host key. */
export function canLogInEarly(cluster: DeployedCluster): boolean {
  const logins = cluster.masters.map((host) => machineLogin(cluster, host));
  if (cluster.bastion !== undefined) logins.push(bastionLogin(cluster, cluster.bastion));
  return (
    logins.every(({ record }) => exists(join(recordsFolder(), record))) &&
    [cluster.privateKeyFile, ...otherKeyFiles(cluster)].every(needsNoPassphrase)
  );
}

function needsNoPassphrase(file: string): boolean {
  const key = readKey(file);
  return key === undefined || !needsAgent(key) || ignoresAgents() || findAgentKey(key) !== undefined;
}

/** @returns for each login, a function that finds out whether it is still under way */
async function beginLogins(project: string, options: LoginOptions): Promise<(() => boolean)[]> {
  const [only, ...others] = declaredClusters(project, options);
  const declared = others.length === 0 ? only?.login() : undefined;
  if (declared === undefined || !canLogInEarly(declared)) return [];
  const cluster = await withKeyAgents(declared);
  return cluster.masters.flatMap((host) => {
    const args = sshArgs(cluster, host, "open");
    const socket = socketIn(args);
    if (socket === undefined) return [];
    const ssh = spawn("ssh", [...args, "true"], { detached: true, stdio: "ignore" });
    ssh.on("error", () => undefined).unref();
    return () => ssh.exitCode === null && !exists(socket);
  });
}
