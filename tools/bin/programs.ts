/** The three programs in this folder. They differ in their commands, and in the exit code after an error. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { program } from "commander";
import { CLUSTER_HELP } from "../command-line/help";
import { requireUnixLineEnds } from "../command-line/require-unix-line-ends";
import { CLUSTER_COMMANDS, loadCommand, SHOP_COMMANDS, TOOL_COMMANDS } from "../commands";
import { ignoreClosedOutput } from "../terminal/closed-output";
import { TOOLS_COMMAND } from "../terminal/command-name";
import { progress, warn } from "../terminal/print";

const require = createRequire(__filename);

/** `cdktf-mesos`: all commands except those of the shop. */
export function cdktfMesos(): void {
  program
    .name("cdktf-mesos")
    .description("Run your application on a Mesos cluster: try it out, inspect it and control it.");
  if (TOOL_COMMANDS.includes(process.argv[2] ?? "")) {
    addTools();
    return runTool();
  }
  program.commandsGroup("Commands for a deployed cluster:");
  addClusterCommands(CLUSTER_COMMANDS);
  program.commandsGroup("Other commands:").helpCommand(true);
  addTools();
  runClusterCommand();
}

/** `cdktf-mesos-tools`: the commands that need no cluster. */
export function cdktfMesosTools(): void {
  program.name("cdktf-mesos-tools").description("Testing kit, rehearsal and daily commands for cdktf-mesos.");
  addTools();
  runTool();
}

/** `sock-shop`: the commands for a deployed cluster, and the load test. */
export function sockShop(): void {
  program
    .name("sock-shop")
    .description(
      "Inspect and control the services on a deployed cluster: those of Sock Shop, and any other task that your stacks declare.",
    );
  addClusterCommands([...CLUSTER_COMMANDS, ...SHOP_COMMANDS]);
  runClusterCommand();
}

/** Adds these commands, and the options that choose the cluster. */
function addClusterCommands(names: readonly string[]): void {
  program
    .option("--stack <name>", "stack with the cluster, if several have one")
    .option("--cluster <name>", "name of the cluster, if there are several")
    .option("--key <file>", "private key for SSH (default: the one that a deploy uses)")
    .configureHelp({ showGlobalOptions: true })
    .showHelpAfterError()
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .addHelpText("after", CLUSTER_HELP);
  for (const name of names)
    program.addCommand(
      loadCommand(name).copyInheritedSettings(program).showHelpAfterError("Add --help to see the options."),
    );
}

/** Adds the commands that need no cluster, and the option `--version`. */
function addTools(): void {
  const { version } = JSON.parse(readFileSync(join(__dirname, "../package.json"), "utf8")) as {
    version: string;
  };
  program
    .version(version)
    .hook("preAction", () => requireUnixLineEnds(__filename))
    .showHelpAfterError();
  // a command starts faster without the others
  const named = TOOL_COMMANDS.filter((name) => name === process.argv[2]);
  for (const name of named.length > 0 ? named : TOOL_COMMANDS) program.addCommand(loadCommand(name));
}

/** Runs a command for a deployed cluster. If it fails, the exit code is 2. */
function runClusterCommand(): void {
  // the reader of the output may have closed the pipe, as head does
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    process.exit();
  });
  // loaded only here, so that the other commands start faster
  const { messageOf } =
    require("../cluster-client/chosen-cluster") as typeof import("../cluster-client/chosen-cluster");
  program.parseAsync().catch(async (error: unknown) => {
    warn(await messageOf(error));
    process.exitCode = 2;
  });
}

/** Runs a command that needs no cluster. If it fails, the exit code is 1. */
function runTool(): void {
  // a command must still destroy everything it created
  ignoreClosedOutput();
  program.parseAsync().catch((error: unknown) => {
    progress(`${TOOLS_COMMAND}: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  });
}
