import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { onEach, type RemoteRun } from "../../../client/cluster/ssh/run";
import { COMMAND } from "../../../client/terminal/command-name";
import { localTime } from "../../../client/terminal/past-time";
import { warn } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { withoutExecutor } from "./executor-lines";

/** A part of the past, in seconds since 1970. */
export interface Period {
  readonly since: number;
  readonly until: number;
}

/**
 * The lines that all replicas of these services wrote in a period, also those that have ended, in the order of time.
 *
 * @throws Error if no agent has kept logs
 */
export async function keptLines(
  cluster: DeployedCluster,
  services: readonly string[],
  { since, until }: Period,
): Promise<string[]> {
  if (since >= until) throw new Error("--since must be before --until, and not in the future");
  const commands = services.map(
    (name) => `sudo /opt/cdktf-mesos/bin/kept-logs ${shellWord(name)} ${since} ${until}`,
  );
  const runs = await onEach(cluster, cluster.agents, commands.join(" && "));
  const failed = runs.filter(({ status }) => status !== 0).map(reason);
  if (failed.length === runs.length) throw new Error(failed.join("; ") || "the cluster has no agents");
  for (const words of failed) warn(words);
  return withoutExecutor(mergeByTime(runs.map(({ stdout }) => stdout)));
}

/** The last of these lines, so many of each replica. */
export function lastOfEach(lines: readonly string[], count: number): string[] {
  const counts = new Map<string, number>();
  const isKept = (line: string) => {
    const replica = line.split(" ", 2)[1] ?? "";
    const later = counts.get(replica) ?? 0;
    counts.set(replica, later + 1);
    return later < count;
  };
  return [...lines].reverse().filter(isKept).reverse();
}

function reason({ host, stderr }: RemoteRun): string {
  if (!/command not found|No such file/.test(stderr)) return `${host}: ${stderr}`;
  return `${host} keeps no logs, because ${COMMAND} has not set it up`;
}

/** Sorts the lines of several machines by the time at their beginning, and writes that as local time. */
export function mergeByTime(outputs: readonly string[]): string[] {
  return outputs
    .flatMap((output) => output.split("\n").filter((line) => line !== ""))
    .map((line) => ({ time: Number.parseFloat(line), text: line.slice(line.indexOf(" ")) }))
    .sort((a, b) => a.time - b.time)
    .map(({ time, text }) => `${localTime(time)}${text}`);
}
