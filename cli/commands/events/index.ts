import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { deployedNames } from "../../../client/cluster/deployed-names";
import { isInScope } from "../../../client/cluster/environment-scope";
import { mastersOf } from "../../../client/cluster/launcher";
import type { LauncherError } from "../../../client/cluster/launcher/session";
import { SIGNAL_MS } from "../../../client/cluster/ssh/ssh-until-interrupted";
import { WHERE_TO_RUN } from "../../command-line/help";
import { pastTime } from "../../command-line/parsers";
import { checkPeriod } from "../../command-line/period";
import { localTime } from "../../../client/terminal/past-time";
import { print, warn } from "../../../client/terminal/print";
import { type ClusterEvent, eventLine, plainEvent } from "./cluster-event";
import { MergedEvents } from "./merged-events";

interface EventsOptions {
  readonly follow?: boolean;
  /** In seconds since 1970. */
  readonly since?: number;
  readonly until?: number;
  readonly json?: boolean;
}

/** How long a new event is buffered, in case another master knows its reason, in milliseconds. */
const BUFFER_MS = 1_000;

/** Delay before reconnecting to a master, in milliseconds. */
const RETRY_MS = 5_000;

const HELP = `
Each master keeps about the last 20,000 events. All masters that answer are
asked. With a service or job, events of masters and agents are left out.

--json prints a line for each event, with those of these fields that apply:
  time             in seconds since 1970
  kind             started, healthy, unhealthy, moving, ended, failed, waiting,
                   scaled, unmeasured (the load of a service that scales by it),
                   canary (its outcome), refused (a connection), damaged (a
                   file of a master), leader, agent-lost, agent-back,
                   agent-behind, deployed, rolled-back, removed or changed (by a
                   command, which reason names)
  service, task    the name of the service or job, and the id of the task
  framework        differs for each start of a task
  machine          address of the agent, or of the leading master
  release          of those last four kinds: its id, as in releases --json
  person, commit   who has done it, and the commit of the version
  state, reason    how a task ended, and why it ended or waits; for refused, the
                   connection that the service has tried, and the fix
${WHERE_TO_RUN}

Exit codes:
  0  at least one master answered
  2  the command failed: no cluster found, no answer, or a wrong argument`;

export const command: Command = new Command("events")
  .description("Print what was deployed, and what has started, ended, moved or failed, when and why.")
  .argument("[service...]", "or jobs, or applications (default: all)")
  .option("-f, --follow", "keep printing new events until Ctrl-C")
  .option("--since <time>", "start, like 90m, 2h, 1d, 14:05 or 2026-12-21T10:00 in local time", pastTime)
  .addOption(new Option("--until <time>", "end, in the same form").argParser(pastTime).conflicts("follow"))
  .option("--json", "print JSON, for programs")
  .addHelpText("after", HELP)
  .action(async (typed: string[], options: EventsOptions) => events(await cluster(), typed, options));
checkPeriod(command);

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
  const { follow, since, until, json } = options;
  // The launcher filters by one full name.
  if (typed.some((name) => !/^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(name)))
    return events(cluster, await deployedNames(cluster, typed), options);
  const service = typed.length === 1 ? typed[0] : undefined;
  const merged = await fetchEvents(cluster, service);
  const past = merged.take();
  // a service that was removed has events; a short name has none, and neither has a misspelt one
  const found = typed.filter((name) => past.some(({ service }) => service === name));
  const others = typed.filter((name) => !found.includes(name));
  const names = [...found, ...(await deployedNames(cluster, others))];
  if (typed.length === 1 && names[0] !== typed[0]) return events(cluster, names, options);
  // Only the merged event has the right time: a master that was down notices an end late.
  const isShown = ({ time, service = "" }: ClusterEvent) =>
    time >= (since ?? 0) &&
    Math.floor(time) <= (until ?? Infinity) &&
    (names.length === 0 ? service === "" || isInScope(cluster, service) : names.includes(service));
  const show = (some: readonly ClusterEvent[]) => {
    const lines = some
      .filter(isShown)
      .map((event) => (json === true ? JSON.stringify(event) : eventLine(event, cluster)));
    if (lines.length > 0) print(lines.join("\n"));
  };
  show(past);
  if (follow === true) return followMasters(cluster, service, merged, show);
  const limits = Object.entries({ since, until }).map(([flag, time]) =>
    time === undefined ? "" : ` ${flag} ${localTime(time)}`,
  );
  if (!past.some(isShown)) warn(`no events${limits.join("")}`);
}

async function fetchEvents(cluster: DeployedCluster, service?: string): Promise<MergedEvents> {
  const merged = new MergedEvents();
  const onEvent = (some: readonly ClusterEvent[], master: string) =>
    some.forEach((one) => merged.add(master, plainEvent(one)));
  const responses = await mastersOf(cluster).each("events", { service }, { onEvent });
  const failures = responses.flatMap(({ error }) => (error ? failureOf(cluster, error) : []));
  if (failures.length === responses.length)
    throw new Error(`no master could be queried: ${failures.join("; ")}`);
  failures.forEach(warn);
  return merged;
}

function failureOf(cluster: DeployedCluster, { host, code, message }: LauncherError): string {
  return code === "no-launcher"
    ? `${machineName(cluster, host)} records no events, because it has no launcher; deploy first`
    : `${machineName(cluster, host)}: ${message}`;
}

/** Prints new events until Ctrl-C, or until nobody reads them. */
async function followMasters(
  cluster: DeployedCluster,
  service: string | undefined,
  merged: MergedEvents,
  show: (events: readonly ClusterEvent[]) => void,
): Promise<void> {
  const end = new AbortController();
  const abort = () => end.abort();
  process.on("SIGINT", abort).on("SIGTERM", abort).stdout.on("error", abort);
  const printer = setInterval(() => show(merged.take(Date.now() - BUFFER_MS)), BUFFER_MS / 4);
  // A master that hangs must not delay the end.
  for (const master of cluster.masters) void followMaster(cluster, master, service, merged, end.signal);
  await once(end.signal, "abort");
  clearInterval(printer);
  show(merged.take());
  process.stdout.write("", () => process.exit());
}

/** Follows one master, and reconnects if it reboots. It then sends the events that it recorded meanwhile. */
async function followMaster(
  cluster: DeployedCluster,
  master: string,
  service: string | undefined,
  merged: MergedEvents,
  signal: AbortSignal,
): Promise<void> {
  let isReported = false;
  const onEvent = (some: readonly ClusterEvent[]) => {
    isReported = false;
    for (const event of some) merged.add(master, plainEvent(event));
  };
  while (!signal.aborted) {
    try {
      await mastersOf(cluster).on(master, "events", { service, follow: true }, { onEvent, signal });
    } catch (error) {
      // Ctrl-C reaches ssh too, and may do so first.
      await sleep(SIGNAL_MS);
      if (!signal.aborted && !isReported)
        warn(`${failureOf(cluster, error as LauncherError)}; trying again every ${RETRY_MS / 1000} s`);
      isReported = true;
    }
    await sleep(RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
}
