import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { jobNames } from "../../cluster-client/jobs";
import { replicasOf } from "../../cluster-client/replicas";
import { onEach, type RemoteRun } from "../../cluster-client/ssh/run";
import { COMMAND } from "../../terminal/command-name";
import { localTime } from "../../terminal/past-time";
import { print, warn } from "../../terminal/print";
import { withoutExecutor } from "./executor-lines";

/** A part of the past, in seconds since 1970. */
export interface Period {
  readonly since: number;
  readonly until: number;
}

/**
 * Prints what all replicas of a service wrote in a period, also those that have ended, in the order of time.
 *
 * @throws Error if the service is unknown, or no agent has kept logs
 */
export async function keptLogs(
  cluster: DeployedCluster,
  service: string,
  { since, until }: Period,
): Promise<void> {
  if (since >= until) throw new Error("--since must be before --until, and not in the future");
  // the name becomes a part of a command
  if (!/^[a-z0-9-]+$/.test(service)) replicasOf(cluster, service);
  const command = `sudo /opt/cdktf-mesos/bin/kept-logs ${service} ${since} ${until}`;
  const runs = await onEach(cluster, cluster.agents, command);
  const failed = runs.filter(({ status }) => status !== 0).map(reason);
  if (failed.length === runs.length) throw new Error(failed.join("; ") || "the cluster has no agents");
  for (const words of failed) warn(words);
  const lines = withoutExecutor(mergeByTime(runs.map(({ stdout }) => stdout)));
  if (lines.length > 0) return print(lines.join("\n"));
  // a service that was removed has logs, a misspelt one has none
  if (!(await jobNames(cluster)).includes(service)) replicasOf(cluster, service);
  warn(`${service} wrote nothing from ${localTime(since)} to ${localTime(until)}`);
}

function reason({ host, stderr }: RemoteRun): string {
  if (!/command not found|No such file/.test(stderr)) return `${host}: ${stderr}`;
  return `${host} keeps no logs, because an earlier release set it up; ${COMMAND} renew replaces it`;
}

/** Sorts the lines of several machines by the time at their beginning, and writes that as local time. */
export function mergeByTime(outputs: readonly string[]): string[] {
  return outputs
    .flatMap((output) => output.split("\n").filter((line) => line !== ""))
    .map((line) => ({ time: Number.parseFloat(line), text: line.slice(line.indexOf(" ")) }))
    .sort((a, b) => a.time - b.time)
    .map(({ time, text }) => `${localTime(time)}${text}`);
}
