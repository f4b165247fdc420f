import { spawn } from "node:child_process";
import { join, resolve } from "node:path";
import { Command } from "commander";
import { cdktfCli } from "../../client/stacks/cdktf-cli";
import { COMMAND } from "../../client/terminal/print";
import { guardTerraform } from "../../client/terraform/guarded-terraform";
import { provideTerraform } from "../../client/terraform/provide-terraform";
import { requirePseudoTerminal } from "../../client/terraform/pseudo-terminal";
import { exitOf } from "../../client/terminal/interrupt";

/** File with the simulated cloud, relative to the project's folder. */
const STORE = join(".cdktf-mesos-tools", "cloud.json");

const HELP = `
The command uses simulated providers hashicorp/aws and hashicorp/null. What it "creates" is saved in the store, so that
later commands can refresh, change and destroy it. No account, no network, no cost.

Machines exist only as records. So you can plan a stack that logs in to machines, such as one with a MesosCluster, but not
deploy it: use the command rehearse for that. Scripts run by local-exec run on this computer.

Exit codes:
  0  the command succeeded
  1  it could not be started, or an argument is wrong
  Otherwise, the exit code is that of the command.

Examples:
  $ npx ${COMMAND} provider -- npx cdktf diff mesos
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
  .action(runWithProvider);

async function runWithProvider([command = "", ...args]: string[], options: Options): Promise<void> {
  provideTerraform();
  const projectDirectory = resolve(options.project);
  if ([command, ...args].includes("cdktf")) requirePseudoTerminal(cdktfCli(projectDirectory).folder);
  const storeFile = options.store === undefined ? join(projectDirectory, STORE) : resolve(options.store);
  const { startTestProvider } =
    require("../../simulation/aws/provider") as typeof import("../../simulation/aws/provider");
  const provider = await startTestProvider({ projectDirectory, storeFile });
  const terraform = guardTerraform();
  try {
    process.exitCode = await runCommand(command, args, { ...process.env, ...provider.env, ...terraform.env });
  } finally {
    terraform.remove();
    await provider.close();
  }
}

/** Runs a command with the input and output of this process, passes signals on to it, and returns its exit code. */
async function runCommand(command: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  // a terminal sends Ctrl-C to the command itself too, and a second one makes Terraform stop at once
  const pass = (signal: NodeJS.Signals) => (signal === "SIGINT" && process.stdin.isTTY) || child.kill(signal);
  // before the command starts, so that it misses no signal
  process.on("SIGINT", pass).on("SIGTERM", pass);
  const child = spawn(command, args, { stdio: "inherit", env });
  try {
    return await exitOf(child);
  } catch (cause) {
    // for a missing command, the error is EACCES if a folder in PATH cannot be read
    if (!["ENOENT", "EACCES"].includes((cause as NodeJS.ErrnoException).code ?? "")) throw cause;
    const message = `the command ${JSON.stringify(command)} was not found or may not be run; install it, or give its path`;
    throw new Error(message, { cause });
  } finally {
    process.off("SIGINT", pass).off("SIGTERM", pass);
  }
}
