import { launcherScript } from "../../cluster-client/launcher-directory";
import { COMMAND } from "../../terminal/command-name";
import { loginShellLine } from "../../cluster-client/ssh/login-shell";
import { onEach, onMaster } from "../../cluster-client/ssh/run";
import { sshArgs } from "../../cluster-client/ssh/ssh-args";
import { sshUntilInterrupted } from "../../cluster-client/ssh/ssh-until-interrupted";
import { copiesOf } from "../../cluster-client/replicas";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { askJobs } from "../../cluster-client/jobs";
import { keptLogs } from "./search-by-time";

/** Options of the `logs` command. */
export interface LogsOptions {
  readonly follow?: boolean;
  /** Number of lines from each record and file. */
  readonly lines: number;
  /** Number of a job's last runs to print. */
  readonly runs?: number;
  /** Prints what was written since this time instead, in seconds since 1970. */
  readonly since?: number;
  /** Prints what was written until this time instead. */
  readonly until?: number;
}

/**
 * Prints what the launchers have recorded of a service on all masters but those on standby, and the output of its tasks. With a time, prints all
 * that its tasks wrote then. Of a job, it prints the output of its last runs.
 */
export async function logs(
  cluster: DeployedCluster,
  service: string,
  { follow, lines, runs, since, until }: LogsOptions,
): Promise<void> {
  if (since !== undefined || until !== undefined) {
    const now = Math.ceil(Date.now() / 1000);
    return keptLogs(cluster, service, { since: since ?? 0, until: until ?? now });
  }
  const { jobs, master = "" } = await askJobs(cluster);
  if (jobs.some(({ job }) => job === service)) {
    const command = launcherScript("job-log", service, String(lines), String(runs ?? 1));
    return print({ ...cluster, masters: [master] }, command, follow);
  }
  copiesOf(cluster, service);
  if (runs !== undefined)
    throw new Error(`--runs is for jobs, and ${service} is a service; for its earlier output, use --since`);
  const units = await onEach(cluster, cluster.masters, launcherScript("unit-log", service, String(lines)));
  for (const { host, status, stdout, stderr } of units) {
    process.stdout.write(stdout);
    if (status !== 0) process.stderr.write(`${COMMAND}: ${host}: ${stderr}\n`);
  }
  return print(cluster, launcherScript("task-log", service, String(lines)), follow);
}

async function print(cluster: DeployedCluster, command: string, follow?: boolean): Promise<void> {
  if (follow !== true) return void process.stdout.write(onMaster(cluster, command).stdout);
  const { host } = onMaster(cluster, "true");
  process.exitCode = await sshUntilInterrupted([
    ...sshArgs(cluster, host),
    loginShellLine(`${command} follow`),
  ]);
}
