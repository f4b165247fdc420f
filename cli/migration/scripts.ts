/** Runs the scripts in `bin` and other commands on machines, as root. */
import { join } from "node:path";
import { Readable } from "node:stream";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { machineName } from "../../client/cluster/machine-names";
import { onHost } from "../../client/cluster/ssh/run";
import { feed, startScript, detachedStreamOn } from "../../client/cluster/ssh/stream";
import { progress } from "../../client/terminal/print";
import { shellWord } from "../../lib/contracts/shell-word";

const REMINDER_SEC = 30;

/**
 * @returns the script's output
 * @throws Error with its error output
 */
export function runScript(
  cluster: DeployedCluster,
  host: string,
  [name = "", ...args]: readonly string[],
  input = "",
): Promise<string> {
  const script = startScript(cluster, host, join(__dirname, "bin", name), ...args);
  return feed(Readable.from(input === "" ? [] : [Buffer.from(input)]), script);
}

/**
 * Runs a line of bash.
 *
 * @throws Error with the end of its output
 */
export async function runAsRoot(
  cluster: DeployedCluster,
  host: string,
  line: string,
  input?: string,
): Promise<void> {
  const command = `sudo bash -euo pipefail -c ${shellWord(line)}`;
  const { status, stdout, stderr } = await onHost(cluster, host, command, { input });
  if (status !== 0)
    throw new Error(
      `${machineName(cluster, host)}: ${`${stdout}${stderr}`.trim().split("\n").slice(-15).join("\n")}`,
    );
}

/** Does some work on several hosts at once, and waits for all, also if one fails. */
export async function onAll(
  hosts: readonly string[],
  work: (host: string) => Promise<unknown>,
): Promise<void> {
  const results = await Promise.allSettled(hosts.map(work));
  const errors = results.flatMap((one) => (one.status === "rejected" ? (one.reason as Error).message : []));
  if (errors.length > 0) throw new Error(errors.join("\n"));
}

/** Announces some work, and reminds of it while it lasts. */
export async function announced<T>(text: string, work: () => Promise<T>): Promise<T> {
  progress(text);
  let seconds = 0;
  const reminder = setInterval(
    () => progress(`${text} (${(seconds += REMINDER_SEC)} s)`),
    REMINDER_SEC * 1000,
  );
  return work().finally(() => clearInterval(reminder));
}

/** The lock ends with its input, or after this many seconds without a line, as when the connection is lost. */
const SILENCE_SEC = 90;
const WHILE_LOCKED = `echo locked; while read -r -t ${SILENCE_SEC}; do :; done`;
const LOCK = `sudo flock --wait 10 /run/cdktf-mesos-migration-deploy.lock bash -c '${WHILE_LOCKED}'`;

/**
 * Keeps two deploys from migrating a cluster at once, by a lock on the first master. Terraform locks a state only during each apply.
 *
 * @returns a function that releases it
 * @throws Error if another deploy has it
 */
export async function lockCluster(cluster: DeployedCluster): Promise<() => void> {
  const master = cluster.masters[0] ?? "";
  const { input, output, ended, kill } = detachedStreamOn(cluster, master, LOCK);
  const { done } = await output[Symbol.asyncIterator]()
    .next()
    .catch(() => ({ done: true }));
  if (done !== true) {
    const alive = setInterval(() => input.write("\n"), (SILENCE_SEC / 6) * 1000);
    return () => {
      clearInterval(alive);
      input.end();
      kill();
    };
  }
  const reason = await ended.then(
    () => "",
    (error: Error) => error.message,
  );
  throw new Error(
    `another deploy is migrating ${cluster.name}, or its first master does not answer (${reason}); the lock of a deploy that has lost its connection ends within ${SILENCE_SEC} seconds`,
  );
}
