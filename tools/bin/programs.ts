import { type Command, program } from "commander";
import { UnknownService } from "../cluster-client/replicas";
import { jobNames, withJobs } from "../cluster-client/jobs";
import { COMMAND } from "../terminal/command-name";
import { cluster } from "../cluster-client/chosen-cluster";
import { HELP } from "../cli/cluster-commands";

/** Gives the program these commands for a cluster, and the options that choose the cluster. */
export function addClusterCommands(commands: readonly Command[]): void {
  program
    .option("--stack <name>", "stack with the cluster, if several have one")
    .option("--cluster <name>", "name of the cluster, if there are several")
    .option("--key <file>", "private key for SSH (default: the one that a deploy uses)")
    .configureHelp({ showGlobalOptions: true })
    .showHelpAfterError()
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .addHelpText("after", HELP);
  for (const command of commands) program.addCommand(command.copyInheritedSettings(program));
}

/** Runs the command for a cluster that the command line names. If it fails, the exit code is 2. */
export function runClusterCommand(): void {
  // the reader of the output may have closed the pipe, as head does
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    process.exit();
  });

  program.parseAsync().catch(async (error: unknown) => {
    process.stderr.write(`${COMMAND}: ${await messageOf(error)}\n`);
    process.exitCode = 2;
  });
}

async function messageOf(error: unknown): Promise<string> {
  if (error instanceof UnknownService)
    return withJobs(
      error,
      await cluster()
        .then(jobNames)
        .catch(() => []),
    );
  return error instanceof Error ? error.message : String(error);
}
