/** The program `cdktf-mesos`. The other two in `tools/bin` are aliases of it. */
import { readFileSync } from "node:fs";
import { Command, type CommanderError, program } from "commander";
import { addClusterOptions, commandIn } from "../command-line/cluster-options";
import { withAdvice } from "../command-line/compose-habits";
import { COMMANDS, type ListedCommand, loadCommand } from "../commands";
import { provideOldFormats } from "../../client/cluster/old-formats";
import { nameStacks } from "../../client/stacks/environments";
import { requireOneEnvironment } from "../../client/stacks/stack-files";
import { COMMAND, ignoreClosedOutput, IS_SHOP_ALIAS, progress } from "../../client/terminal/print";
import { refuseUnreadUrl } from "../../client/terminal/cluster-url";
import { withDiskAdvice } from "../../machines/protocol/full-disk";

/** The exit code after an error, for each kind of command. */
const FAILED = { cluster: 2, project: 1 } as const;

const HELP = `
Create a project with: npx ${COMMAND} new FOLDER. Run these commands in it.
help --all lists all commands, also those for data, machines and monitoring.
COMMAND --help shows the options and exit codes of each.`;

const HELP_OF_ALL = `
Run commands in your project's folder. COMMAND --help shows the options and the
exit codes of each. 0 always means success; other codes differ by command.`;

/**
 * Runs the command line.
 *
 * @param usualKind decides the exit code if no command is named
 */
export function main(usualKind: ListedCommand["kind"] = "cluster"): void {
  provideOldFormats(() => (require("../migration") as typeof import("../migration")).OLD_FORMATS);
  const named = commandIn(process.argv.slice(2));
  const chosen = COMMANDS.find((one) => one.name === named);
  const kind = chosen?.kind ?? usualKind;
  const exit = ({ exitCode }: CommanderError): never => process.exit(exitCode === 0 ? 0 : FAILED[kind]);
  // A misspelt command gets its suggestion from the list of all.
  describeProgram(named !== undefined || process.argv.includes("--all")).exitOverride(exit);
  for (const listed of COMMANDS) {
    const command = listed === chosen ? fullCommand(listed).exitOverride(exit) : new Command(listed.name);
    const hidden = listed.name === "load-test" && !IS_SHOP_ALIAS;
    program.addCommand(command.summary(listed.summary).helpGroup(`${listed.group}:`), { hidden });
  }
  program.commandsGroup("Help:").helpCommand("help [command]", "Show the options of a command");
  // a deploy or a rehearsal must finish, even if nobody reads its output
  if (kind === "project") ignoreClosedOutput();
  else exitAtClosedOutput();
  // Commander would take the option of `help --all` for the name of a command.
  // For `help` with a wrong name, it would print all commands, and no error.
  const needless = named === undefined ? "--all" : chosen === undefined ? "help" : undefined;
  const argv = process.argv.filter((word) => word !== needless);
  program.parseAsync(argv).catch(async (error: unknown) => {
    progress(`${COMMAND}: ${withDiskAdvice(await explanation(error))}`);
    process.exitCode = FAILED[kind];
  });
}

async function explanation(error: unknown): Promise<string> {
  try {
    // loaded only here, so that commands start faster
    const { messageOf } =
      require("../../client/cluster/chosen-cluster") as typeof import("../../client/cluster/chosen-cluster");
    const { explainedIn } = require("../deploy/failure") as typeof import("../deploy/failure");
    return await messageOf(explainedIn(process.cwd(), error));
  } catch {
    // Ctrl-C also ends the compiler that would load those files.
    return error instanceof Error ? error.message : String(error);
  }
}

/** @param listsAll whether the help lists all commands, or only those of everyday work, which fit on one screen */
function describeProgram(listsAll: boolean): Command {
  const { version } = require("../../package.json") as { version: string };
  return addClusterOptions(advising(program))
    .name(COMMAND)
    .usage("COMMAND [options]")
    .description("Run your application on a Mesos cluster.")
    .version(version)
    .enablePositionalOptions()
    .configureHelp({
      subcommandTerm: (command) => command.name(),
      visibleOptions: () => [],
      ...(!listsAll && {
        visibleCommands: ({ commands }) => commands.filter((one) => one.helpGroup() === "Everyday:"),
      }),
    })
    .addHelpText(
      "after",
      `${listsAll ? HELP_OF_ALL : HELP}\n--version prints the version, which is ${version}.`,
    )
    .showHelpAfterError("Add --help to see the commands.")
    .hook("preAction", requireUnixLineEnds)
    .hook("preAction", refuseUnreadUrl);
}

/** Loads a command. The options that choose a cluster may come before or after its name. */
function fullCommand({ name, kind }: ListedCommand): Command {
  const command = advising(loadCommand(name)).showHelpAfterError("Add --help to see the options.");
  const own = command.options.length;
  if (kind === "cluster") addClusterOptions(command);
  for (const option of command.options.slice(own))
    command.on(`option:${option.name()}`, (value: string) => program.setOptionValue(option.name(), value));
  command
    .version(program.version() ?? "")
    .options.at(-1)
    ?.hideHelp();
  return command.hook("preAction", () => {
    const [option] = Object.keys(program.opts());
    if (kind === "project" && option !== undefined)
      command.error(`error: ${name} has no option '--${option}'`);
    const { stack } = program.opts<{ stack?: string }>();
    if (stack !== undefined) nameStacks([stack]);
    requireOneEnvironment(process.cwd());
  });
}

function advising(command: Command): Command {
  return command.configureOutput({ outputError: (text, write) => write(withAdvice(command.name(), text)) });
}

/** The reader of the output may close the pipe, as `head` does. */
function exitAtClosedOutput(): void {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    process.exit();
  });
}

/**
 * Checks that bash can read the scripts of this clone. If this file has Unix line ends, so do the scripts.
 *
 * @throws Error for a clone that Git for Windows made, with the commands that convert it
 */
function requireUnixLineEnds(): void {
  if (!readFileSync(__filename, "utf8").includes("\r")) return;
  throw new Error(
    "this clone has Windows line ends (CRLF), which bash cannot read; commit your changes, then convert it: " +
      "git rm -rq --cached . && git reset -q --hard",
  );
}
