import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { type LogLines, logText } from "../../../machines/protocol/requests/logs";
import { DROPPED_OUTPUT } from "../../../machines/protocol/script-lines";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName, withMachineNames } from "../../../client/cluster/machine-names";
import { queryJobs, jobNames } from "../../../client/cluster/jobs";
import { requestAny, mastersOf } from "../../../client/cluster/launcher";
import type { Listeners } from "../../../client/cluster/launcher/session";
import { declaredReplicas, isHealthy, type ReplicaStatus } from "../../../client/cluster/replicas";
import { serviceNames, expandedName } from "../../../client/cluster/service-names";
import { SIGNAL_MS } from "../../../client/cluster/ssh/ssh-until-interrupted";
import { CLUSTER_HELP } from "../../command-line/help";
import { pastTime, wholeNumber } from "../../command-line/parsers";
import { checkPeriod } from "../../command-line/period";
import { COMMAND, warn } from "../../../client/terminal/print";
import { localTime } from "../../../client/terminal/past-time";
import { type StoredLine, storedLines, lastOfEach } from "./stored-lines";

interface LogsOptions {
  readonly follow?: boolean;
  /** Number of lines from each record and file. */
  readonly tail?: number;
  readonly timestamps?: boolean;
  /** False with `--no-log-prefix`. */
  readonly logPrefix: boolean;
  /** Number of a job's last runs to print. */
  readonly runs?: number;
  /** Prints what was written since this time instead, in seconds since 1970. */
  readonly since?: number;
  /** Prints what was written until this time instead. */
  readonly until?: number;
}

interface Printing extends LogsOptions {
  /** Reports the default limit once, if lines may be missing. */
  readonly mentionLimit: (isCut: boolean) => void;
}

const DEFAULT_LINES = 10;

const HELP = `
Lines marked "unit" show how the launcher has tried to start a replica. They
appear only for services that are not healthy. Lines marked "failed update" come
from a version that was rolled back.

--since, --until, --timestamps and --tail=all read the output that agents store,
which includes replicas that have ended, and print each line with its time. They
do not search agents that AWS scales; on those, run
sudo journalctl --namespace=mesos-tasks.

With taskLogDays, CloudWatch has the output too. Lines of over 65,000 characters
are split there, and the last lines of a failed agent may be missing or doubled.
On an agent, sudo journalctl -u mesos-cloudwatch shows why it cannot send them.

A date is in your time zone unless it ends with one, such as Z.

Examples:
  $ npx ${COMMAND} logs --follow
  $ npx ${COMMAND} logs web db --tail 100
  $ npx ${COMMAND} logs web --since 2h
${CLUSTER_HELP}`;

export const command: Command = new Command("logs")
  .description("Print the last lines that services wrote.")
  .argument(
    "[service...]",
    "or applications; or jobs, for the output of their last run (default: all services)",
  )
  .option("-f, --follow", "keep printing new output until Ctrl-C")
  .option(
    "-n, --tail <number>",
    `number of lines from each log, or all (default: ${DEFAULT_LINES}, or all with a time)`,
    (text) => (text === "all" ? Infinity : wholeNumber(text)),
  )
  .option("--since <time>", "start, like 90m, 2h, 1d or 2026-12-21T10:00 in local time", pastTime)
  .addOption(new Option("--until <time>", "end (default: now)").argParser(pastTime).conflicts("follow"))
  .option("-t, --timestamps", "print the time of each earlier line")
  .option("--no-log-prefix", "print only the text, without the names of replicas")
  .addOption(
    new Option("--runs <number>", "number of a job's last runs to print (default: 1)")
      .argParser(wholeNumber)
      .conflicts(["since", "until", "timestamps"]),
  )
  // as in Docker Compose; the output has no colours
  .addOption(new Option("--no-color").hideHelp())
  .addHelpText("after", HELP)
  .action(async (typed: string[], options: LogsOptions) => logs(await cluster(), typed, options));
checkPeriod(command);

async function logs(cluster: DeployedCluster, typed: readonly string[], options: LogsOptions): Promise<void> {
  const hasPeriod = (options.since ?? options.until) !== undefined;
  const lines = options.tail ?? (hasPeriod ? Infinity : DEFAULT_LINES);
  const readsStored = hasPeriod || options.timestamps || lines === Infinity;
  // Docker prints all lines by default, so people may not expect a limit.
  let mayNeedNote = options.tail === undefined && !hasPeriod;
  const mentionLimit = (isCut: boolean): void => {
    if (!mayNeedNote || !isCut) return;
    mayNeedNote = false;
    const order = readsStored ? "" : ", stdout before stderr";
    warn(
      `showing the last ${DEFAULT_LINES} lines of each log${order}; for all lines in the order of time, add --tail all`,
    );
  };
  const printing = { ...options, mentionLimit };
  if (readsStored) await printStored(cluster, typed, lines, printing);
  if (!readsStored || options.follow) await printLast(cluster, typed, readsStored ? 0 : lines, printing);
}

/** Prints the output that agents store. With full names, this also works for a removed service, and while no master answers. */
async function printStored(
  cluster: DeployedCluster,
  typed: readonly string[],
  count: number,
  { since = 0, until = Math.ceil(Date.now() / 1000), logPrefix, timestamps, mentionLimit }: Printing,
): Promise<void> {
  const read = (names: readonly string[]) =>
    names.length > 0 ? storedLines(cluster, names, since, until) : [];
  let names = [...new Set(typed)];
  let lines = await read(names.filter((name) => /^[a-z0-9-]+$/.test(name)));
  const found = new Set(lines.map(({ replica }) => replica.replace(/-\d+$/, "")));
  if (typed.length === 0 || typed.some((name) => !found.has(name))) {
    const [replicas, jobs] = [await declaredReplicas(cluster), await jobNames(cluster)];
    const full = typed.flatMap((name) => (found.has(name) ? name : expandedName(name, replicas, jobs)));
    names = orAll(full, replicas);
    if (names.join() !== typed.join()) lines = await read(names);
  }
  const last = lastOfEach(lines, count);
  mentionLimit(last.length < lines.length);
  if (lines.length === 0) {
    warn(`${names.join(", ")} wrote nothing from ${localTime(since)} to ${localTime(until)}`);
    // The log has the reason only at the start of a task.
    for (const { name, spec } of await requestAny(cluster, "declarations", {}).catch(() => []))
      if (names.includes(name) && spec?.container?.dropsOutput) warn(`${name}: ${DROPPED_OUTPUT}`);
  }
  const shown = ({ time, replica, stream, text }: StoredLine) =>
    `${logPrefix || timestamps ? `${localTime(time)} ` : ""}${logPrefix ? `${replica} ${stream} | ` : ""}${text}\n`;
  process.stdout.write(last.map(shown).join(""));
}

/** Prints the output of the last runs. For services, the records of all launchers that are not on standby come first. */
async function printLast(
  cluster: DeployedCluster,
  typed: readonly string[],
  lines: number,
  options: Printing,
): Promise<void> {
  const { follow, runs, logPrefix, mentionLimit } = options;
  const [{ jobs: states, master = "" }, replicas] = await Promise.all([
    queryJobs(cluster),
    declaredReplicas(cluster),
  ]);
  const jobs = states.map(({ job }) => job);
  const names = orAll(
    typed.flatMap((name) => expandedName(name, replicas, jobs)),
    replicas,
  );
  const services = names.filter((name) => !jobs.includes(name));
  if (runs !== undefined && services.length > 0)
    throw new Error(
      `--runs is for jobs, and ${services[0]} is a service; for its earlier output, use --since`,
    );
  if (follow && names.length > 1 && services.length < names.length)
    throw new Error("--follow takes either services or one job");
  // A stream has no end at which its lines could be counted.
  mentionLimit(follow === true);
  for (const job of names.filter((name) => jobs.includes(name))) {
    const params = { job, lines, runs: runs ?? 1, follow };
    await printLog((to) => mastersOf(cluster).only([master]).any("job-log", params, to), options);
  }
  if (services.length === 0) return;
  // The records of a healthy service only distract a reader.
  const explained = services.filter((name) =>
    replicas.some((one) => one.service === name && !isHealthy(one)),
  );
  const records = logPrefix && explained.length > 0 ? printRecords(cluster, explained, lines) : undefined;
  // Without --follow, nothing is printed before the whole answer has come, so both requests can share a round trip.
  if (follow) await records;
  await printLog(
    (to) => requestAny(cluster, "service-log", { services, lines, follow }, to).finally(() => records),
    options,
  );
}

async function printRecords(
  cluster: DeployedCluster,
  services: readonly string[],
  count: number,
): Promise<void> {
  for (const { host, result = [], error } of await mastersOf(cluster).each("start-log", {
    services,
    lines: count,
  })) {
    for (const { replica, lines } of result)
      process.stdout.write(
        logText({ source: `${replica} unit  `, lines: lines.map((line) => withMachineNames(cluster, line)) }),
      );
    if (error) warn(`${machineName(cluster, host)}: ${error.message}`);
  }
}

function orAll(names: readonly string[], replicas: readonly ReplicaStatus[]): string[] {
  if (names.length > 0) return [...new Set(names)];
  if (replicas.length === 0) throw new Error("the cluster has no services; for a job, give its name");
  return serviceNames([], replicas);
}

async function printLog(
  request: (listeners: Listeners<"service-log">) => Promise<unknown>,
  { follow, logPrefix, mentionLimit }: Printing,
): Promise<void> {
  const show = (part: LogLines) => process.stdout.write(logText(logPrefix ? part : { lines: part.lines }));
  if (follow) {
    // Ctrl-C is the normal way to end it.
    const exit = () => process.exit(0);
    process.on("SIGINT", exit).on("SIGTERM", exit);
    return void (await request({ onEvent: show, onLog: (line) => warn(line) }).catch(async (error: Error) => {
      await sleep(SIGNAL_MS);
      throw error;
    }));
  }
  // If a master is lost, the next one begins again.
  let [parts, from]: [LogLines[], string] = [[], ""];
  await request({
    onEvent(part, host) {
      if (host !== from) [parts, from] = [[], host];
      parts.push(part);
    },
  });
  const counts = new Map<string, number>();
  for (const { source, lines } of parts)
    if (source) counts.set(source, (counts.get(source) ?? 0) + lines.length);
  mentionLimit([...counts.values()].some((count) => count >= DEFAULT_LINES));
  parts.forEach(show);
}
