import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Argument, Command, InvalidArgumentError } from "commander";
import { programsOption, systemOption, virtualOption } from "../../tools/commands/lab";
import { ignoreClosedOutput } from "../../tools/terminal/closed-output";
import { onInterrupt } from "../../tools/terminal/interrupt";
import { textTable } from "../../tools/terminal/text-table";
import { REACHED_HOSTS } from "../../__tests__/drills/access/part";
import { FIXED_ADDRESSES } from "../../__tests__/drills/addresses/part";
import { SENT_ALERTS } from "../../__tests__/drills/alerts/part";
import { EVERYDAY_WORK } from "../../__tests__/drills/everyday/part";
import { REAL_APPLICATIONS } from "../../__tests__/drills/applications/part";
import { CHANGED_MACHINES } from "../../__tests__/drills/changes/part";
import { COMPOSE_FILES } from "../../__tests__/drills/compose/part";
import { APPLICATIONS } from "../../__tests__/drills/images/part";
import { DEPLOYED_CLUSTER, keepCluster } from "../../__tests__/drills/recovery/part";
import { ORDINARY_CONTAINERS } from "../../__tests__/drills/containers/part";
import { DEFAULT_COUNT, withFigures } from "./figures";
import { MISSED_FILES } from "../../__tests__/drills/files/part";
import { OWNERS_FIREWALLS } from "../../__tests__/drills/firewalls/part";
import { outcomeLine } from "../../__tests__/drills/outcome";
import { keepHosts, OWN_HOSTS } from "../../__tests__/drills/hosts/part";
import { DECLARED_CONNECTIONS } from "../../__tests__/drills/isolation/part";
import { COUNTED_RUNS } from "../../__tests__/drills/jobs/part";
import { REAL_KERNEL } from "../../__tests__/drills/kernel/part";
import { ONE_SERVER } from "../../__tests__/drills/one-server/part";
import { chosen, type Part, type RunOptions } from "../../__tests__/drills/part";
import { REFUSED_MACHINES } from "../../__tests__/drills/refusals/part";
import { RENTED_SERVERS } from "../../__tests__/drills/rented/part";
import { SERVED_ROUTES } from "../../__tests__/drills/routes/part";
import { SAVED_ARTIFACTS } from "../../__tests__/drills/saved-artifacts/part";
import { SOAK } from "../../__tests__/drills/soak/part";
import { UPGRADES } from "../../__tests__/drills/upgrades/part";
import { KEPT_DATA } from "../../__tests__/drills/volumes/part";

const REPOSITORY = join(__dirname, "../..");
const PAGE = join(REPOSITORY, "docs/contributing/lab.md");

const PARTS: Readonly<Record<string, Part>> = {
  drills: DEPLOYED_CLUSTER,
  refusals: REFUSED_MACHINES,
  files: MISSED_FILES,
  changes: CHANGED_MACHINES,
  hosts: OWN_HOSTS,
  access: REACHED_HOSTS,
  images: APPLICATIONS,
  containers: ORDINARY_CONTAINERS,
  volumes: KEPT_DATA,
  compose: COMPOSE_FILES,
  applications: REAL_APPLICATIONS,
  everyday: EVERYDAY_WORK,
  "one-server": ONE_SERVER,
  rented: RENTED_SERVERS,
  artifacts: SAVED_ARTIFACTS,
  addresses: FIXED_ADDRESSES,
  isolation: DECLARED_CONNECTIONS,
  routes: SERVED_ROUTES,
  jobs: COUNTED_RUNS,
  soak: SOAK,
  alerts: SENT_ALERTS,
  upgrades: UPGRADES,
  firewalls: OWNERS_FIREWALLS,
  kernel: REAL_KERNEL,
};

/** Parts that need EBS disks, or read the files of machines from the host. */
const ONLY_CONTAINERS = ["refusals", "volumes", "isolation", "jobs", "soak", "alerts"];

/** Drills that had other names, which still work. */
const FORMER_NAMES: Readonly<Record<string, string>> = {
  "group-added": "groups-added",
  "spot-interrupted": "machines-ended",
  "aws-scales": "machines-ended",
  "group-removed": "groups-removed",
};

const HELP = `
Parts, each in a lab of its own:
  drills     deploys both stacks with cdktf, injects failures, and checks that the cluster recovers
  refusals   boots machines under faults that must stop them from joining, and checks that they report the cause
  files      deletes or changes each of our files on a machine, and checks that this is reported
  changes    adds, removes, replaces and reboots machines, while customers use a service with two replicas
  hosts      makes plain machines in two networks a cluster, plays the drills there, and removes everything from them
  access     reaches hosts through a jump host and with logins of their own, puts them behind an HTTP proxy, and changes their addresses
  images     builds images like PostgreSQL's, Redis' and Keycloak's, and checks that each does its work as a task
  containers runs nginx, PostgreSQL and Redis with files, limits, short names, published ports and a shared volume
  volumes    runs PostgreSQL on a disk through crashes, reboots, lost machines and restores, and checks that no row is lost
  compose    runs three Compose files with real programs, and checks their data after restarts, changes and a reboot
  applications
             runs WordPress, Wagtail and four more from Compose files, and checks their data after kills, updates, a restore and a reboot
  everyday   installs the last commit from a git URL, and types the commands of everyday work against WordPress and Wagtail
  one-server runs WordPress and MariaDB on one host that is master and agent, reboots and renews it, and adds hosts
  rented     always on Debian 13: runs the README's blog and the shop with a key in ssh-agent, and deploys to a host with uutils during an upgrade
  artifacts  saves Mesos and Weave after their sources have vanished, and sets up a host and a machine on AWS from that folder
  addresses  updates and kills services behind nginx and PgBouncer, which look names up once, and counts failed requests
  isolation  has tasks try every port of each other and of the cluster during updates and failures, and compares that with the links
  routes     updates, drains and renews under load through a balancer, with real HAProxy and certificates, and counts failed requests
  jobs       runs jobs on schedules, in deploys and by hand while masters and agents fail, and counts the runs on the agents
  soak       leaves a cluster with routes and a job running, and checks that what its machines use stays level
  alerts     stops a database, and switches off agents and the only master, and counts the messages in a mailbox and a webhook
  upgrades   takes over clusters of earlier releases, on AWS and on hosts, and checks that an owner's Docker stays as it is
  firewalls  deploys to hosts with ufw, firewalld, nftables and iptables, runs the commands that it prints, and reloads each
  kernel     runs a web program and PostgreSQL, always on two virtual machines, and checks firewall, limits and data through restarts and a power cut

Instances are Debian machines booted by systemd-nspawn or qemu on this host: docs/contributing/lab.md. At the end everything
is destroyed and checked for leftovers. After a failure, the logs of all machines are in .lab/logs.

Needs Debian, root and terraform; it installs the Debian packages it needs. No account.

Examples:
  $ sudo npm run drills -- --keep
  $ sudo npm run drills -- hosts --keep      # plain machines, for a deploy by hand
  $ sudo npm run drills -- routes --write
  $ sudo npm run drills -- drills --programs ~/mesos-programs      # with a real Mesos
  $ sudo npm run drills -- --masters 1 --agents 2 --only traffic agent-reboots`;

interface Options extends Pick<
  RunOptions,
  "masters" | "agents" | "only" | "hours" | "system" | "virtual" | "programs"
> {
  readonly keep?: boolean;
  readonly list?: boolean;
  readonly write?: boolean;
}

function command(): Command {
  return new Command("npm run drills --")
    .description("Run the drills on Debian machines that boot on this host.")
    .addArgument(
      new Argument("[parts...]", "parts to run").choices(Object.keys(PARTS)).default(Object.keys(PARTS)),
    )
    .option("--masters <number>", "number of masters", wholeNumber, DEFAULT_COUNT)
    .option("--agents <number>", "number of agents", wholeNumber, DEFAULT_COUNT)
    .option(
      "--keep",
      "run no drills: only deploy, keep everything running until Ctrl-C, and print how to log in",
    )
    .option("--only <names...>", "drills to run", (name: string, names: string[] = []) => [
      ...names,
      FORMER_NAMES[name] ?? name,
    ])
    .option(
      "--hours <number>",
      "length of the soak, with the shipped periods instead of short ones",
      wholeNumber,
    )
    .addOption(systemOption())
    .addOption(virtualOption())
    .addOption(programsOption())
    .option("--list", "list the drills")
    .option("--write", "update the figures in docs/contributing/lab.md from each part that passes")
    .addHelpText("after", HELP)
    .action(main);
}

async function main(parts: readonly string[], options: Options): Promise<void> {
  if (options.list) return list(parts);
  refuseUnknown(options);
  if (options.virtual && !options.keep) refuseVirtual(parts, options);
  if (options.keep) {
    const keep = parts.join() === "hosts" ? keepHosts : keepCluster;
    if (!(await keep({ source: REPOSITORY, print, ...options }))) process.exitCode = 1;
    return;
  }
  const interrupt = onInterrupt();
  for (const part of parts) if (!interrupt.happened) await play(part, options);
  interrupt.stop();
}

async function play(name: string, { write, ...options }: Options): Promise<void> {
  const part = PARTS[name] as Part;
  if (chosen(part.drills, options).length === 0) return;
  const { succeeded, outcomes } = await part.play({ source: REPOSITORY, print, ...options });
  ["", `${name}:`, ...outcomes.map(outcomeLine), ""].forEach(print);
  if (!succeeded) process.exitCode = 1;
  if (!write || !succeeded) return;
  const run = { name, drills: part.drills, outcomes, setup: options };
  writeFileSync(PAGE, withFigures(readFileSync(PAGE, "utf8"), run));
}

function list(parts: readonly string[]): void {
  const rows = parts.flatMap((part) =>
    (PARTS[part] as Part).drills.map(({ name, title }) => [part, name, title]),
  );
  textTable(["part", "drill", "description"], rows).forEach(print);
}

function refuseUnknown({ only, write }: Options): void {
  if (only === undefined) return;
  const names = Object.values(PARTS).flatMap(({ drills }) => drills.map(({ name }) => name));
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new Error(`'--only' must name drills, got ${JSON.stringify(unknown)}; '--list' lists them`);
  if (write) throw new Error("'--write' must be used with whole parts, got '--only'; omit one of them");
}

function refuseVirtual(parts: readonly string[], options: Options): void {
  const refused = parts.filter(
    (name) => ONLY_CONTAINERS.includes(name) && chosen((PARTS[name] as Part).drills, options).length > 0,
  );
  if (refused.length === 0) return;
  throw new Error(
    `'--virtual' must be used with parts that need no containers, got ${refused.join(", ")}; name other parts`,
  );
}

function wholeNumber(text: string): number {
  if (!/^[1-9]\d?$/.test(text)) throw new InvalidArgumentError("it must be a whole number.");
  return Number(text);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

// The images of drills only have the names of those in real registries.
process.env.CDKTF_MESOS_IMAGE_LOOKUP = "off";
ignoreClosedOutput();
command()
  .parseAsync()
  .catch((error: unknown) => {
    process.stderr.write(`${(error as Error).message.replace(/^(?:lab: )?/, "lab: ")}\n`);
    process.exitCode = 1;
  });
