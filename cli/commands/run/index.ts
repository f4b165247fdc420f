import { cluster } from "../../../client/cluster/chosen-cluster";
import { mistypedName, serviceName } from "../../../client/cluster/service-names";
import {
  ContainerCommand,
  type ContainerOptions,
  variablesOf,
  wantsTerminal,
} from "../../command-line/container-command";
import { numberParser, parser } from "../../command-line/parsers";
import { COMMAND, warn } from "../../../client/terminal/print";
import { orderedDependencies, mentionAbsent, startDependencies } from "./dependencies";
import { entrypointArguments } from "./entrypoint-arguments";
import { OFFICIAL_IMAGES } from "./official-images";
import { runImage } from "./run-image";
import { runJob } from "./run-job";
import { runService } from "./run-service";
import { findTarget, type Target } from "./target";
import { recordChange } from "../../../client/cluster/releases/record";
import type { OneOffRequest } from "../../../machines/protocol/one-off-format";

const HELP = `
Put the options before the command.

A service's command runs in a new container with its image, entrypoint,
variables, secrets, files, volumes and links, and with your input and terminal.
It gets none of the service's requests. Volumes that allow only one writer are
read-only, unless the service is stopped or you add --write-volumes. If the
entrypoint fails on them, skip it with --entrypoint "". Never use
--write-volumes on the files of a running database. A stopped service cannot
start until the command has ended. A folder that only the image declares as
VOLUME starts with the image's content, and not with a replica's data.

The container reserves only 32 MiB, so an agent that runs out of memory may end
it first. It also ends if the leading master fails, or within a minute after
your connection is lost. On agents that AWS scales, the command gets no input,
terminal or --env, and must print text.

To run a command before a service's first start, use deploy --no-start. A
Compose service whose profile is not active is installed by run itself, until
the next deploy. It can pass files to other services through a named volume.

A job runs as it was deployed, and goes on after Ctrl-C. With a command or an
option, a job of a Compose file gets a container as a service does.

Any other name is an image, if it has ":" or "/" or a command follows. That
command replaces the entrypoint, gets no input, and must print text. If the name
is one typo away from that of a service or a job, an image that is not well
known needs its tag.

Examples:
  $ npx ${COMMAND} run web python manage.py migrate
  $ npx ${COMMAND} run --entrypoint sh web
  $ npx ${COMMAND} run --deps setup
  $ npx ${COMMAND} run backup
  $ npx ${COMMAND} run -e PGPASSWORD postgres:17 -- psql -h DB -c 'select 1'

Exit codes:
  0    the job or command succeeded; other codes are the command's own, or:
  1    the job failed
  2    it did not run, or its agent was lost
  124  the command reached its time limit
  126  the program in the service's image cannot be run
  127  the service's image has no such program
  130  you pressed Ctrl-C
  137  the command was killed, or ran out of memory
  255  the connection failed`;

type Overrides = Pick<OneOffRequest, "entrypoint" | "writeVolumes" | "cpus" | "memory" | "timeLimit">;

interface RunOptions extends ContainerOptions, Overrides {
  /** Undefined without `--deps` and `--no-deps`. */
  readonly deps?: boolean;
}

/** The options that change nothing for a job. */
const FOR_ALL = ["rm", "deps", "TTY", "tty", "interactive"];

/** The options that also count after the command of an image, if that has none of its own. */
const AFTER_IMAGE = /^(-e|--(cpus|memory|env|user|time-limit)(=|$))/;

const between = (least: number, most: number) =>
  numberParser(`a whole number from ${least} to ${most}`, /^\d+$/, least, most);

export const command: ContainerCommand = new ContainerCommand("run")
  .description("Run a command in a new container of a service or an image, or run a job now.")
  .argument("<service|job|image>")
  .argument("[command...]", "a program with its arguments (default: its own)")
  .option(
    "--entrypoint <command>",
    'replace the entrypoint; "" removes it',
    parser("a command with matching quotes", entrypointArguments),
  )
  .option("--write-volumes", "write to the volumes even while the service does")
  .option(
    "--cpus <number>",
    "CPUs to reserve (default: 0.01, or 0.2 for an image)",
    numberParser("a number from 0.01 to 99.9", /^\d+(\.\d+)?$/, 0.01, 99.9),
  )
  .option("--memory <MiB>", "memory limit (default: the service's, or 256)", between(32, 2 ** 24))
  .option("--time-limit <seconds>", "kill the command after this time", between(1, 604_800))
  .option("--rm", "no effect: the container is always removed")
  .option("--deps", "first start the services and jobs that it depends on")
  .option("--no-deps", "start none (default), and do not mention stopped ones")
  .addHelpText("after", HELP)
  .action(async (name: string, args: string[], options: RunOptions) => {
    process.exitCode = await run(name, args, options);
  });

async function run(name: string, args: string[], options: RunOptions): Promise<number> {
  const { entrypoint, user, workdir, cpus, memory, timeLimit, writeVolumes } = options;
  const variables = variablesOf(options);
  if (entrypoint?.length === 0 && args.length === 0) throw new Error("an empty --entrypoint needs a command");
  if (/[:/]/.test(name)) return image(name, args);
  const target = await findTarget(name);
  const { deployed, replicas, name: found } = target;
  if (found === undefined) refuseTypo(name, target, args);
  if (found === undefined && args.length > 0) {
    warn(`no service is named ${name}, so this runs the image ${name}:latest`);
    return image(name, args);
  }
  const service = found ?? serviceName(name, replicas);
  const isJob = runsAsJob(service, target, args);
  const dependencies = orderedDependencies(service, target.declared);
  if (options.deps !== false) mentionAbsent(dependencies, replicas, options.deps);
  if (options.deps) await startDependencies(deployed, dependencies);
  // The command may have a password, so it stays out.
  await recordChange(deployed, { action: "run", names: [service] });
  if (isJob) return runJob(deployed, service);
  const settings = { entrypoint, user, workdir, cpus, memory, timeLimit, writeVolumes };
  const request = { ...settings, service, command: args };
  return runService(deployed, request, { variables, hasTerminal: wantsTerminal(options) });
}

/** Without a command, another error lists the services and jobs that are deployed. */
function refuseTypo(name: string, { replicas, jobs, declared }: Target, args: readonly string[]): void {
  if (args.length > 0 && OFFICIAL_IMAGES.includes(name)) return;
  const live = args.length > 0 ? [...replicas, ...jobs] : [];
  const meant = mistypedName(name, [...live, ...declared.filter(({ isInactive }) => isInactive)]);
  if (meant !== undefined)
    throw new Error(`no service is named ${name}; did you mean ${meant}? If you mean an image, add its tag`);
}

/**
 * Whether the launcher runs it, and records the run. A job of a Compose file may also get a container, as a service does.
 *
 * @throws Error if another job is given a command or an option
 */
function runsAsJob(name: string, { jobs, declared }: Target, args: readonly string[]): boolean {
  if (!jobs.includes(name)) return false;
  const given = command.options.find(
    (one) =>
      !FOR_ALL.includes(one.attributeName()) && command.getOptionValueSource(one.attributeName()) === "cli",
  );
  const own = declared.find(({ service }) => service === name);
  if (own?.isFromCompose) return !own.isInactive && args.length === 0 && given === undefined;
  if (args.length > 0)
    throw new Error(
      `${name} is a job, which runs as it was deployed; leave out the command, or run it in a service. ` +
        "If you mean an image, add its tag",
    );
  if (given !== undefined)
    throw new Error(`${given.long} is for images and services, and a job runs as it was deployed`);
  return true;
}

async function image(name: string, typed: string[]): Promise<number> {
  const args = command.withoutOptions(typed, AFTER_IMAGE);
  const options = command.opts<RunOptions>();
  const { entrypoint = [], cpus = 0.2, memory = 256 } = options;
  if (options.writeVolumes) throw new Error("--write-volumes is for services; an image has no volumes");
  if (options.deps) throw new Error("--deps is for services and jobs; an image has no dependencies");
  const run = { ...options, image: name, command: [...entrypoint, ...args], cpus, memory };
  return runImage(await cluster(), { ...run, variables: variablesOf(options) });
}
