import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { cluster } from "../../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { deployedNames } from "../../cluster-client/deployed-names";
import { launcherScript } from "../../cluster-client/launcher-directory";
import { namesByAddress } from "../../cluster-client/nodes";
import { onEach, type RemoteRun } from "../../cluster-client/ssh/run";
import { streamOn } from "../../cluster-client/ssh/stream";
import { WHERE_TO_RUN } from "../../command-line/help";
import { pastTime } from "../../command-line/parsers";
import { localTime } from "../../terminal/past-time";
import { print, warn } from "../../terminal/print";
import { type ClusterEvent, eventLine, readEvent } from "./cluster-event";
import { MergedEvents } from "./merged-events";

/** Options of the `events` command. */
interface EventsOptions {
  readonly follow?: boolean;
  /** In seconds since 1970. */
  readonly since?: number;
  readonly json?: boolean;
}

/** How long a new event is held back, in case another master knows its reason, in milliseconds. */
const HOLD_MS = 1_000;

/** Delay before reconnecting to a master, in milliseconds. */
const RETRY_MS = 5_000;

const HELP = `
Each master keeps about the last 20,000 events. All masters that answer are
asked. With a service or job, events of masters and agents are left out.

--json prints a line for each event, with those of these fields that apply:
  time             in seconds since 1970
  kind             started, healthy, unhealthy, moving, ended, failed, waiting,
                   scaled, unmeasured (the load of a service that scales by it),
                   refused (a connection), damaged (a file of a master), leader,
                   agent-lost, agent-back or agent-behind
  service, task    the name of the service or job, and the id of the task
  framework        differs for each start of a task
  machine          address of the agent, or of the leading master
  state, reason    how a task ended, and why it ended or waits; for refused, the
                   connection that the service has tried, and the fix
${WHERE_TO_RUN}

Exit codes:
  0  at least one master answered
  2  the command failed: no cluster found, no answer, or a wrong argument`;

export const command: Command = new Command("events")
  .description("Print what has started, ended, moved or failed, when and why.")
  .argument("[service...]", "or jobs, or applications (default: all)")
  .option("-f, --follow", "keep printing new events until Ctrl-C")
  .option("--since <time>", "start, like 90m, 2h, 1d or 2026-12-21T10:00 in local time", pastTime)
  .option("--json", "print JSON, for programs")
  .addHelpText("after", HELP)
  .action(async (typed: string[], options: EventsOptions) => events(await cluster(), typed, options));

/**
 * Prints what has started, ended, moved or failed, from the records of all masters that answer.
 *
 * @throws Error if none does, or a service is unknown
 */
async function events(
  cluster: DeployedCluster,
  typed: readonly string[],
  options: EventsOptions,
): Promise<void> {
  const { follow, since, json } = options;
  // The launcher filters by one name, which becomes a part of a command.
  if (typed.some((name) => !/^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(name)))
    return events(cluster, await deployedNames(cluster, typed), options);
  const command = launcherScript("events", ...(typed.length === 1 ? typed : []));
  const merged = await askMasters(cluster, command);
  const past = merged.take();
  // a service that was removed has events; a short name has none, and neither has a misspelt one
  const found = typed.filter((name) => past.some(({ service }) => service === name));
  const names = [
    ...found,
    ...(await deployedNames(
      cluster,
      typed.filter((name) => !found.includes(name)),
    )),
  ];
  if (typed.length === 1 && names[0] !== typed[0]) return events(cluster, names, options);
  // Only the merged event has the right time: a master that was down notices an end late.
  const isShown = ({ time, service = "" }: ClusterEvent) =>
    time >= (since ?? 0) && (names.length === 0 || names.includes(service));
  // as in status, scripts get the addresses
  const machines = process.stdout.isTTY ? namesByAddress(cluster) : undefined;
  const show = (some: readonly ClusterEvent[]) => {
    const lines = some
      .filter(isShown)
      .map((event) => (json === true ? JSON.stringify(event) : eventLine(event, machines)));
    if (lines.length > 0) print(lines.join("\n"));
  };
  show(past);
  if (follow === true) return followMasters(cluster, `${command} --follow`, merged, show);
  if (!past.some(isShown)) warn(`no events${since === undefined ? "" : ` since ${localTime(since)}`}`);
}

async function askMasters(cluster: DeployedCluster, command: string): Promise<MergedEvents> {
  const runs = await onEach(cluster, cluster.masters, command);
  const failures = runs.filter(({ status }) => status !== 0).map(failureOf);
  if (failures.length === runs.length) throw new Error(`no master could be queried: ${failures.join("; ")}`);
  failures.forEach(warn);
  const merged = new MergedEvents();
  for (const { host, stdout } of runs) for (const line of stdout.split("\n")) addLine(merged, host, line);
  return merged;
}

function failureOf({ host, stderr }: RemoteRun): string {
  if (!/bin\/events\W?: (command not found|No such file)/.test(stderr)) return `${host}: ${stderr}`;
  return `${host} records no events, because it has no launcher; deploy first`;
}

function addLine(merged: MergedEvents, master: string, line: string): void {
  const event = readEvent(line);
  if (event !== undefined) merged.add(master, event);
}

/** Prints new events until Ctrl-C, or until nobody reads them. */
async function followMasters(
  cluster: DeployedCluster,
  command: string,
  merged: MergedEvents,
  show: (events: readonly ClusterEvent[]) => void,
): Promise<void> {
  const end = new AbortController();
  const abort = () => end.abort();
  process.on("SIGINT", abort).on("SIGTERM", abort).stdout.on("error", abort);
  const printer = setInterval(() => show(merged.take(Date.now() - HOLD_MS)), HOLD_MS / 4);
  await Promise.all(
    cluster.masters.map((master) => followMaster(cluster, master, command, merged, end.signal)),
  );
  clearInterval(printer);
  show(merged.take());
}

/** Follows one master, and reconnects if it reboots. It then sends the events that it recorded meanwhile. */
async function followMaster(
  cluster: DeployedCluster,
  master: string,
  command: string,
  merged: MergedEvents,
  signal: AbortSignal,
): Promise<void> {
  let isReported = false;
  while (!signal.aborted) {
    const stream = streamOn(cluster, master, command);
    signal.addEventListener("abort", stream.kill);
    try {
      for await (const line of createInterface({ input: Readable.from(stream.output) })) {
        isReported = false;
        addLine(merged, master, line);
      }
      await stream.ended;
    } catch (error) {
      // Ctrl-C reaches ssh too, and may do so first.
      await sleep(100);
      if (!signal.aborted && !isReported)
        warn(`${(error as Error).message}; trying again every ${RETRY_MS / 1000} s`);
      isReported = true;
    }
    signal.removeEventListener("abort", stream.kill);
    await sleep(RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
}
