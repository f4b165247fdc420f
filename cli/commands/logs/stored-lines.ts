import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { onEach } from "../../../client/cluster/ssh/run";
import { COMMAND, warn } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { withoutExecutor } from "./executor-lines";

/** A line that an agent has stored. */
export interface StoredLine {
  /** In seconds since 1970. */
  readonly time: number;
  readonly replica: string;
  readonly stream: string;
  readonly text: string;
}

/**
 * The lines that all replicas of these services wrote between two times, also those that have ended, in the order of time.
 *
 * @throws Error if no agent has stored logs
 */
export async function storedLines(
  cluster: DeployedCluster,
  services: readonly string[],
  since: number,
  until: number,
): Promise<StoredLine[]> {
  if (since >= until) throw new Error("--since must be before --until, and not in the future");
  const commands = services.map(
    (name) => `sudo /opt/cdktf-mesos/bin/kept-logs ${shellWord(name)} ${since} ${until}`,
  );
  const runs = await onEach(cluster, cluster.agents, commands.join(" && "));
  const failed = runs
    .filter(({ status }) => status !== 0)
    .map(({ host, stderr }) => reason(machineName(cluster, host), stderr));
  if (failed.length === runs.length) throw new Error(failed.join("; ") || "the cluster has no agents");
  for (const message of failed) warn(message);
  return withoutExecutor(mergeByTime(runs.map(({ stdout }) => stdout)));
}

/** The last of these lines, so many of each replica. */
export function lastOfEach(lines: readonly StoredLine[], count: number): StoredLine[] {
  const counts = new Map<string, number>();
  const isAmongLast = ({ replica }: StoredLine) => {
    const later = counts.get(replica) ?? 0;
    counts.set(replica, later + 1);
    return later < count;
  };
  return [...lines].reverse().filter(isAmongLast).reverse();
}

function reason(name: string, stderr: string): string {
  if (!/command not found|No such file/.test(stderr)) return `${name}: ${stderr}`;
  return `${name} keeps no logs, because ${COMMAND} has not set it up`;
}

/** The lines in the outputs of `kept-logs` on several machines, in the order of time. */
export function mergeByTime(outputs: readonly string[]): StoredLine[] {
  return outputs
    .flatMap((output) => [...output.matchAll(/(\S+) (\S+) (std\w+) \| ?([^\n]*)/g)])
    .map(([, time, replica = "", stream = "", text = ""]) => ({ time: Number(time), replica, stream, text }))
    .sort((a, b) => a.time - b.time);
}
