import { Command, InvalidArgumentError, Option } from "commander";
import { connect } from "../commands/connect";
import { openConsole } from "../commands/console";
import { events, type EventsOptions } from "../commands/events/index";
import { execCommand } from "../commands/exec/index";
import { ssh } from "../commands/ssh";
import { healthCommand } from "../commands/health/index";
import { images } from "../commands/images";
import { rollback } from "../commands/rollback";
import { logs, type LogsOptions } from "../commands/logs/index";
import { lostMachinesCommand } from "../commands/lost-machines/index";
import { alertsCommand, silenceCommand } from "../commands/alerts/index";
import { openMonitoring } from "../commands/open/monitoring-page";
import { open, openRoutes } from "../commands/open/index";
import { readPastTime } from "../terminal/past-time";
import { renew, type RenewOptions } from "../commands/renew/index";
import { replace } from "../commands/replace";
import { readTimeWindow, type TimeWindow } from "../commands/renew/time-window";
import { restart } from "../commands/restart";
import { runCommand } from "../commands/run/index";
import { start } from "../commands/start";
import { status, type StatusOptions } from "../commands/status/index";
import { stop } from "../commands/stop";
import { backup } from "../commands/backup";
import { moveData } from "../commands/move-data/index";
import { restore, type RestoreOptions } from "../commands/restore";
import { IS_NEUTRAL } from "../terminal/command-name";
import { cluster, deployedProject, stackOf } from "../cluster-client/chosen-cluster";

const PLACE = `
Run it in the project's folder: it finds the cluster in the stack's outputs.`;

/** End of the help of most commands. */
export const HELP = `${PLACE}

Exit codes:
  0  all services run as declared, or the command succeeded
  1  a service does not run as declared, a job has failed or is late, or stop
     could not reach a master
  2  the command failed: no cluster found, no answer, or a wrong argument`;

const JSON_HELP = `
--json prints an array with these fields for each copy:
  task, service, image, restarts
  unit             active, inactive (stopped) or failed (Mesos refuses it)
  state            last state that the launcher saw
  launcher_down    true if the launcher does not run on the master that answers
  mesos            its tasks, each with framework, state, declared, healthy,
                   agent, reachable, address, and well if all is in order
  last_state, why  if it runs nowhere: how it ended, and the reason
  routes           its routes, with their responses and times
  volumes          each with name, path, state (ok, no-disk, no-data, no-answer
                   or unknown), used_bytes, free_bytes, backup (none, ok or
                   failed) and backup_time

With --jobs, it has these for each job:
  job, schedule, timeZone, next, failed, late
  waits            why a run does not start
  succeeded        end of its last success
  last             its last run: task, state, began, ended, seconds, exitCode
                   and message

Times are in seconds since 1970.`;

const EVENTS_HELP = `
Each master keeps about the last 20,000 events. All masters that answer are
asked. With a service or job, events of masters and agents are left out.

--json prints a line for each event, with those of these fields that apply:
  time             in seconds since 1970
  kind             started, healthy, unhealthy, moving, ended, failed, waiting,
                   leader, agent-lost or agent-back
  service, task    the name of the service or job, and the id of the task
  framework        differs for each start of a task
  machine          address of the agent, or of the leading master
  state, reason    how a task ended, and why it ended or waits
${PLACE}

Exit codes:
  0  at least one master answered
  2  the command failed: no cluster found, no answer, or a wrong argument`;

const SSH_HELP = `${PLACE}

Exit codes:
  0 to 254  that of the command or shell; also 2 if there is no such node
  255       the node could not be reached`;

/** The commands that inspect and control a deployed cluster. `cdktf-mesos` and `sock-shop` both have them. */
export function clusterCommands(): Command[] {
  return [
    statusCommand(),
    logsCommand(),
    eventsCommand(),
    startCommand(),
    stopCommand(),
    restartCommand(),
    imagesCommand(),
    rollbackCommand(),
    connectCommand(),
    renewCommand(),
    replaceCommand(),
    backupCommand(),
    restoreCommand(),
    moveDataCommand(),
    sshCommand(),
    openCommand(),
    consoleCommand(),
    runCommand(cluster),
    execCommand(cluster),
    healthCommand(cluster),
    alertsCommand(cluster),
    silenceCommand(cluster),
    lostMachinesCommand(stackOf),
  ];
}

function statusCommand(): Command {
  return new Command("status")
    .description(
      "Show the state, health, agent, address, restarts and image of each copy of each service, and the volumes, routes and jobs.",
    )
    .option("--json", "print JSON, for programs")
    .option("--jobs", "show only the jobs; JSON has them only with this option")
    .addOption(
      new Option("--usage", "show the CPUs and memory that each copy uses, beside its limits").conflicts(
        "jobs",
      ),
    )
    .option("--watch", "repeat it every 2 seconds until Ctrl-C")
    .addHelpText("after", JSON_HELP)
    .addHelpText("after", HELP)
    .action(async (options: StatusOptions) => status(await cluster(), options));
}

function logsCommand(): Command {
  return new Command("logs")
    .description(
      "Print the last lines of a service's output, and of what the launcher knows of its tasks. " +
        "With --since or --until, print all that its copies wrote in that time, also those that have ended.",
    )
    .argument("<service>", "or a job, for the output of its last run")
    .option("-f, --follow", "keep printing the output of its tasks until Ctrl-C")
    .option("-n, --lines <number>", "number of lines from each log", wholeNumber, 10)
    .option("--runs <number>", "number of a job's last runs to print (default: 1)", wholeNumber)
    .addOption(period("since", "start, like 90m, 2h, 1d or 2026-12-21T10:00 in local time"))
    .addOption(period("until", "end (default: now)"))
    .addHelpText("after", HELP)
    .action(async (service: string, options: LogsOptions) => logs(await cluster(), service, options));
}

function eventsCommand(): Command {
  return new Command("events")
    .description("Print what has started, ended, moved or failed, when and why.")
    .argument("[service]", "or a job (default: all)")
    .option("-f, --follow", "keep printing new events until Ctrl-C")
    .option("--since <time>", "start, like 90m, 2h, 1d or 2026-12-21T10:00 in local time", pastTime)
    .option("--json", "print JSON, for programs")
    .addHelpText("after", EVENTS_HELP)
    .action(async (service: string | undefined, options: EventsOptions) =>
      events(await cluster(), service, options),
    );
}

function startCommand(): Command {
  return new Command("start")
    .description("Start a stopped service, and wait until it is healthy.")
    .argument("<service>")
    .addHelpText("after", HELP)
    .action(async (service: string) => start(await cluster(), service));
}

function stopCommand(): Command {
  return new Command("stop")
    .description(
      "Stop a service. It stays stopped, even if a master reboots, until you start it, " +
        "a deploy changes it, or you deploy with a new value of TF_VAR_repair.",
    )
    .argument("<service>")
    .addHelpText("after", HELP)
    .action(async (service: string) => stop(await cluster(), service));
}

function restartCommand(): Command {
  return new Command("restart")
    .description("Restart the copies of a service one by one, each once the previous one is healthy.")
    .argument("<service>")
    .addHelpText("after", HELP)
    .action(async (service: string) => restart(await cluster(), service));
}

function imagesCommand(): Command {
  return new Command("images")
    .description("List the versions of your images from folders, and the services and jobs that use them.")
    .option("--json", "print JSON, for programs")
    .action(async (options: { json?: boolean }) => images(await cluster(), options));
}

function rollbackCommand(): Command {
  return new Command("rollback")
    .description(
      "Return to an earlier version of an image from a folder, without a build. Its services are updated copy by copy. " +
        "Their settings and their data stay as they are.",
    )
    .argument("[image]", "or a service or a job that uses it (default: the only one)")
    .option(
      "--to <version>",
      "as 'images' lists it, or its beginning (default: the one before the one that runs)",
    )
    .action(async (name: string | undefined, options: { to?: string }) =>
      rollback(await cluster(), name, options),
    );
}

function connectCommand(): Command {
  return new Command("connect")
    .description("Forward a port of this computer to a service, such as a database, until Ctrl-C.")
    .argument("<service>")
    .argument("[port]", "port of the service (default: its only one)", port)
    .option("--port <number>", "local port (default: the same, plus 8000 if it is below 1024)", port)
    .addHelpText("after", HELP)
    .action(async (service: string, remote: number | undefined, options: { port?: number }) =>
      connect(await cluster(), service, { remote, local: options.port }),
    );
}

function renewCommand(): Command {
  return new Command("renew")
    .description(
      "Replace machines that differ from what the stack declares (type, image, subnet, spot, boot scripts), and reboot those " +
        "that need it for updates: one by one, each once all services are healthy. Hosts of your own change in place. " +
        "Run cdktf synth before.",
    )
    .option("--dry-run", "only list them")
    .option(
      "--accept",
      "replace the only master too: services stop, and databases without volumes lose their data",
    )
    .option("--between <times>", "only in this part of the day, in local time, like 02:00-05:00", timeWindow)
    .addHelpText("after", HELP)
    .action((options: RenewOptions) => renew(deployedProject(), options));
}

function replaceCommand(): Command {
  return new Command("replace")
    .description("Replace a machine on AWS, also a lost one. Its volumes go to the new machine.")
    .argument("<node...>", "agent-1, agent-big-1 or master-2; several are replaced at the same time")
    .option(
      "--accept",
      "also if folder volumes cannot be copied and start empty, or if it is the only master",
    )
    .addHelpText("after", HELP)
    .action((nodes: string[], options: { accept?: boolean }) => replace(deployedProject(), nodes, options));
}

function backupCommand(): Command {
  return new Command("backup")
    .description(
      "Back up volumes: a disk as a snapshot in AWS, or any volume to a repository of restic. " +
        "If one fails, it goes on with the others, and exits with 2.",
    )
    .argument("[volume...]", "default: all")
    .option("--to <repository>", "repository of restic (default for folders: RESTIC_REPOSITORY)")
    .addHelpText("after", HELP)
    .action(async (names: string[], options: { to?: string }) => backup(await cluster(), names, options));
}

function restoreCommand(): Command {
  return new Command("restore")
    .description("Give a volume the data of a backup, and restart its service.")
    .argument("<volume>")
    .argument("[backup]", "id of a snapshot in AWS, or of a backup in restic (default: its newest in restic)")
    .option("--from <repository>", "repository of restic (default for folders: RESTIC_REPOSITORY)")
    .option("--accept", "replace a disk with deleteOnRemoval, of which no snapshot is made")
    .addHelpText("after", HELP)
    .action((name: string, id: string | undefined, options: RestoreOptions) =>
      restore(deployedProject(), name, id, options),
    );
}

function moveDataCommand(): Command {
  return new Command("move-data")
    .description(
      "Give live tasks the volumes that the stacks declare, with the data of their containers. " +
        "Run cdktf synth before, and do not deploy." +
        (IS_NEUTRAL ? "" : " For the shop's databases, it declares the volumes itself."),
    )
    .addHelpText("after", HELP)
    .action(() => moveData(deployedProject()));
}

function sshCommand(): Command {
  return new Command("ssh")
    .description("Open a shell on a node, or run a command there.")
    .argument("<node>", "master-1, agent-2, or an address")
    .argument("[command...]", "put -- before a command with options")
    .addHelpText("after", SSH_HELP)
    .action(async (node: string, command: string[]) => ssh(await cluster(), node, command));
}

function openCommand(): Command {
  return new Command("open")
    .description(
      IS_NEUTRAL
        ? "Print the URLs of the application's routes."
        : "Print the shop's URLs: SOCK_SHOP_URL if set, otherwise the load balancer or each agent.",
    )
    .option("--monitoring", "print the URL of the monitoring page instead, and forward it until Ctrl-C")
    .option("--port <number>", "local port of the monitoring page", port, 9090)
    .addHelpText("after", HELP)
    .action(async (options: { monitoring?: boolean; port: number }) =>
      options.monitoring === true
        ? openMonitoring(await cluster(), options.port)
        : (IS_NEUTRAL ? openRoutes : open)(await cluster()),
    );
}

function consoleCommand(): Command {
  return new Command("console")
    .description("Print the URL and the login of the Mesos web UI, and run a SOCKS proxy for your browser.")
    .option("--port <number>", "local port of the proxy", port, 1080)
    .addHelpText("after", HELP)
    .action(async (options: { port: number }) => openConsole(await cluster(), options.port));
}

function wholeNumber(text: string): number {
  if (!/^\d{1,6}$/.test(text)) throw new InvalidArgumentError("it must be a whole number.");
  return Number(text);
}

/** An option for a time in the past, which excludes the options for the last lines. */
function period(name: string, description: string): Option {
  return new Option(`--${name} <time>`, description)
    .argParser(pastTime)
    .conflicts(["follow", "lines", "runs"]);
}

function pastTime(text: string): number {
  const time = readPastTime(text);
  if (time === undefined)
    throw new InvalidArgumentError("it must be a time, like 90m, 2h, 1d or 2026-12-21T10:00.");
  return time;
}

function port(text: string): number {
  const value = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (value < 1 || value > 65_535) throw new InvalidArgumentError("it must be a port, from 1 to 65535.");
  return value;
}

function timeWindow(text: string): TimeWindow {
  const window = readTimeWindow(text);
  if (window === undefined) throw new InvalidArgumentError("it must be two times, like 02:00-05:00.");
  return window;
}
