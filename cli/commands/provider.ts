import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { createRequire } from "node:module";
import { constants } from "node:os";
import { join, resolve } from "node:path";

import { Command } from "commander";

import { cdktfCli } from "../../client/stacks/cdktf-cli";
import { COMMAND } from "../../client/terminal/command-name";
import { guardTerraform } from "../../client/terraform/guarded-terraform";
import { provideTerraform } from "../../client/terraform/provide-terraform";
import { requirePseudoTerminal } from "../../client/terraform/pseudo-terminal";

const require = createRequire(__filename);

/** File with the simulated cloud, relative to the project's folder. */
const STORE = join(".cdktf-mesos-tools", "cloud.json");

const HELP = `
The command uses simulated providers hashicorp/aws and hashicorp/null. What it "creates" is saved in the store, so that
later commands can refresh, change and destroy it. No account, no network, no cost.

Machines exist only as records. So you can plan a stack that logs in to machines, such as one with a MesosCluster, but not
deploy it: use the command rehearse for that. Scripts run by local-exec run on this computer.

cdktf needs --skip-provider-lock, because no provider is downloaded that it could lock.

Exit codes:
  0  the command succeeded
  1  it could not be started, or an argument is wrong
  Otherwise, the exit code is that of the command.

Examples:
  $ npx ${COMMAND} provider -- npx cdktf diff mesos --skip-provider-lock
  $ npx ${COMMAND} provider -- terraform -chdir=cdktf.out/stacks/mesos plan
  $ npx ${COMMAND} provider --project ../my-app --store /tmp/cloud.json -- npm test`;

interface Options {
  readonly project: string;
  readonly store?: string;
}

export const command: Command = new Command("provider")
  .description("Run a command, such as cdktf or terraform, against a simulated cloud.")
  .argument("<command...>", "the command and its arguments, after --")
  .option("--project <directory>", "folder with cdktf.json and the installed provider bindings", ".")
  .option("--store <file>", `file that stores the simulated cloud (default: ${STORE} in the project)`)
  .addHelpText("after", HELP)
  .action(async ([command = "", ...args]: string[], options: Options) => {
    process.exitCode = await runWithProvider(command, args, options);
  });

async function runWithProvider(command: string, args: readonly string[], options: Options): Promise<number> {
  provideTerraform();
  const projectDirectory = resolve(options.project);
  if ([command, ...args].includes("cdktf")) requirePseudoTerminal(cdktfCli(projectDirectory).folder);
  const storeFile = options.store === undefined ? join(projectDirectory, STORE) : resolve(options.store);
  const { startTestProvider } =
    require("../../simulation/aws/provider") as typeof import("../../simulation/aws/provider");
  const provider = await startTestProvider({ projectDirectory, storeFile });
  const terraform = guardTerraform();
  try {
    return await runCommand(command, args, { ...process.env, ...provider.env, ...terraform.env });
  } finally {
    terraform.remove();
    await provider.close();
  }
}

/**
 * Runs a command with the input and output of this process, passes signals on to it, and waits until it ends.
 *
 * @returns its exit code; if a signal ended it, 128 plus the signal's number, as in shells
 */
function runCommand(command: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  // before the command starts, so that it misses no signal
  const signals = passSignals();
  const child = spawn(command, args, { stdio: "inherit", env });
  signals.to(child);
  return new Promise<number>((done, fail) => {
    child.once("error", (error) => fail(startFailure(command, error)));
    child.once("exit", (code, signal) =>
      done(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
    );
  }).finally(signals.stop);
}

function passSignals(): { to(child: ChildProcess): void; stop(): void } {
  let receiver: ChildProcess | undefined;
  // a terminal sends Ctrl-C to the command itself too, and a second one makes Terraform stop at once
  const onInterrupt = () => (process.stdin.isTTY ? undefined : receiver?.kill("SIGINT"));
  const onTerminate = () => receiver?.kill("SIGTERM");
  process.on("SIGINT", onInterrupt).on("SIGTERM", onTerminate);
  return {
    to: (child) => (receiver = child),
    stop: () => process.off("SIGINT", onInterrupt).off("SIGTERM", onTerminate),
  };
}

function startFailure(command: string, error: Error): Error {
  // for a missing command, the error is EACCES if a folder in PATH cannot be read
  if (!["ENOENT", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) return error;
  return new Error(
    `the command ${JSON.stringify(command)} was not found or may not be run; install it, or give its path`,
  );
}
