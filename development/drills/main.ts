import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { type Request, session } from "../../__tests__/drills/harness/session";
import { programsOption, systemOption, virtualOption } from "../../cli/commands/lab";
import { readProgramFolder } from "../../simulation/lab/real-programs/program-folder";
import { ignoreClosedOutput } from "../../client/terminal/print";
import { textTable } from "../../client/terminal/text";
import { type ListedCluster, partNames, readCatalog } from "./catalog";
import { withFigures } from "./figures";
import { isKept, keepCluster, playOnKept } from "./kept-cluster";
import { runJest } from "./run-jest";
import { type Choice, chooseDrills, stillNeeded, worthStarting } from "./selection";

const PAGE = join(__dirname, "../../docs/contributing/lab.md");

const HELP = `
Parts, each a folder of Jest tests in __tests__/drills:
  recovery   deploys both stacks with cdktf, injects failures, and checks that the cluster recovers
  stay-up    breaks tasks, agents, masters and launchers in a rehearsal, whose machines start within seconds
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
  one-server runs WordPress and MariaDB on one host that is master and agent, reboots and renews it, and adds hosts; moves PostgreSQL to AWS
  rented     runs the README's program and the guide; on Debian 13, the README's blog with a key in ssh-agent, and a host with uutils during an upgrade
  disasters  loses the laptop, the server and both, and recovers PostgreSQL from backups in a real S3 server
  docker     runs the same Compose files under a private Docker engine and on one server, and compares what containers and visitors see
  saved-artifacts
             saves Mesos and Weave after their sources have vanished, and sets up a host and a machine on AWS from that folder
  addresses  updates and kills services behind nginx and PgBouncer, which look names up once, and counts failed requests
  isolation  has tasks try every port of each other and of the cluster during updates and failures, and compares that with the links
  routes     updates, drains and renews under load through a balancer, with real HAProxy and certificates, and counts failed requests
  jobs       runs jobs on schedules, in deploys and by hand while masters and agents fail, and counts the runs on the agents
  roles      has the AWS SDKs and restic use IAM roles while credentials expire and the leader fails, and checks that others get nothing
  soak       leaves a cluster with routes and a job running, and checks that what its machines use stays level
  alerts     stops a database, and switches off agents and the only master, and counts the messages in a mailbox and a webhook
  upgrades   migrates clusters of earlier releases, on AWS and on hosts, and checks that every row is still there
  firewalls  deploys to hosts with ufw, firewalld, nftables, iptables and Docker, runs the commands that it prints, and reloads each
  kernel     runs a web program and PostgreSQL, always on two virtual machines, and checks firewall, limits and data through restarts and a power cut

Instances are Debian machines booted by systemd-nspawn or qemu on this host: docs/contributing/lab.md. At the end everything
is destroyed and checked for leftovers. After a failure, the logs of all machines are in .lab/logs.

Needs Debian, root and terraform; it installs the Debian packages it needs. No account.

Examples:
  $ sudo npm run drills -- routes
  $ sudo npm run drills -- routes --keep                  # and in a second terminal, as often as you like:
  $ sudo npm run drills -- routes --only route-update
  $ sudo npm run drills -- hosts --keep                   # plain machines, for a deploy by hand
  $ sudo npm run drills -- recovery --programs ~/mesos-programs
  $ sudo npm run drills -- recovery --masters 1 --agents 2 --only traffic agent-reboots`;

interface Options extends Choice, Omit<Request, "clusters" | "hasRealMesos"> {
  readonly list?: boolean;
  readonly results?: string;
}

function command(): Command {
  return new Command("npm run drills --")
    .description("Run the drills on Debian machines that boot on this host.")
    .argument("[parts...]", "parts to run (default: all)", addPart)
    .option("--masters <number>", "number of masters (default: as in CI)", wholeNumber)
    .option("--agents <number>", "number of agents (default: as in CI)", wholeNumber)
    .option(
      "--keep",
      "only deploy the cluster of one part (default: recovery), print how to log in, and keep it until Ctrl-C; later runs with no option but --only use it",
    )
    .option("--only <names...>", "drills to run", addName)
    .option("--real-mesos", "run only the drills that need the real Mesos")
    .option(
      "--hours <number>",
      "length of the soak, with the shipped periods instead of short ones",
      wholeNumber,
    )
    .addOption(systemOption().default(undefined))
    .addOption(virtualOption())
    .addOption(programsOption())
    .option("--list", "list the drills")
    .option("--results <file>", "write Jest's results to a file, as JSON")
    .option("--write", "update the figures in docs/contributing/lab.md from each part that passes")
    .addHelpText("after", HELP)
    .action(main);
}

async function main(named: readonly string[], options: Options): Promise<void> {
  const defaultParts = options.keep && options.only === undefined ? ["recovery"] : partNames();
  const parts = named.length > 0 ? named : defaultParts;
  const otherParts = partNames().filter((part) => !parts.includes(part));
  const clusters = chooseDrills(readCatalog(parts), options, () => readCatalog(otherParts));
  if (options.list) return list(clusters);
  const hasRealMesos =
    options.programs !== undefined && (await readProgramFolder(options.programs)).mesos !== undefined;
  if (options.keep) {
    const cluster =
      clusters.find(({ name }) => name === "recovery") ??
      clusters.find(({ name, part }) => name === part) ??
      clusters[0];
    return keepCluster(cluster as ListedCluster, { ...options, hasRealMesos });
  }
  const only = options.realMesos
    ? clusters.flatMap(({ drills }) => drills.map(({ name }) => name))
    : options.only;
  const results: boolean[] = [];
  const kept: ListedCluster[] = [];
  // Any other option asks for a cluster that may differ from the kept one.
  const mayUseKept = Object.keys(options).every((name) => name === "only");
  for (const cluster of clusters) if (mayUseKept && (await isKept(cluster))) kept.push(cluster);
  for (const cluster of kept) results.push(await playOnKept(cluster, only));
  const others = stillNeeded(clusters, kept, only);
  const request = { ...options, only, hasRealMesos };
  if (others.length > 0)
    results.push(await runJest(worthStarting(others, request), request, options.results));
  if (options.write) writeFileSync(PAGE, withFigures(readFileSync(PAGE, "utf8"), session.outcomes, options));
  process.exitCode = results.every(Boolean) ? 0 : 1;
}

function list(clusters: readonly ListedCluster[]): void {
  const rows = clusters.flatMap(({ part, drills, name: cluster }) =>
    drills.map(({ name, title }) => [
      part,
      name,
      [part, name].includes(cluster) ? title : `${title} (on ${cluster})`,
    ]),
  );
  process.stdout.write(`${textTable(["part", "drill", "description"], rows).join("\n")}\n`);
}

function addName(name: string, names: readonly string[] = []): string[] {
  return [...new Set([...names, name])];
}

function addPart(name: string, names?: readonly string[]): string[] {
  if (partNames().includes(name)) return addName(name, names);
  throw new InvalidArgumentError(`The parts are ${partNames().join(", ")}.`);
}

function wholeNumber(text: string): number {
  if (!/^[1-9]\d?$/.test(text)) throw new InvalidArgumentError("it must be a whole number.");
  return Number(text);
}

ignoreClosedOutput();
command()
  .parseAsync()
  .catch((error: unknown) => {
    process.stderr.write(`${(error as Error).message.replace(/^(?:lab: )?/, "lab: ")}\n`);
    process.exitCode = 1;
  })
  // A drill that hangs would keep this process alive.
  .finally(() => process.stderr.write("", () => process.stdout.write("", () => process.exit())));
