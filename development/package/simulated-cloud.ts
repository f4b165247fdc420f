import { readFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "./command";
import { commandsBelow } from "./documented";
import { readPage, runCommands } from "./project";

/** Environment variables that keep a trial off the network, and its output free of colours. */
export const QUIET = ["CHECKPOINT_DISABLE=1", "DISABLE_VERSION_CHECK=1", "FORCE_COLOR=0"];

/** A program that can be deployed without real machines, because it declares only a network. */
export function networkProgram(): string {
  return `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { Network } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "payments");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new Network(stack, "Network", { networkName: "payments", privateSubnets: true });
app.synth();
`;
}

/** Terraform itself plans, because `cdktf diff` sometimes loses the end of its output. An example needs the variable. */
const PLAN = `export TF_VAR_database_password=only-for-the-trial && cd cdktf.out/stacks/"$0" && terraform init -input=false >&2 && terraform plan -input=false -no-color`;

/**
 * Plans a stack that a project has synthesized, against the simulated cloud.
 *
 * @returns the number of planned resources
 * @throws Error when the command fails, or plans nothing
 */
export function planStack(project: string, stack: string): number {
  const output = withProvider(project, "bash", "-euc", PLAN, stack);
  const planned = /Plan: (\d+) to add, 0 to change, 0 to destroy/.exec(output);
  if (planned === null) throw new Error(`Terraform printed no plan:\n${output}`);
  return Number(planned[1]);
}

/**
 * Deploys a project's stack `payments` with the installed tools. Then it adds the cdktf command as the manual describes, deploys again
 * with that, and destroys the stack. What happened is read from the simulated cloud, because cdktf sometimes loses the end of its output.
 *
 * @returns the number of deployed objects
 * @throws Error when a command fails, the second deploy finds something to change, or anything is left
 */
export function tryProvider(project: string): number {
  const first = cloudAfter(project, "cdktf-mesos", "deploy");
  if (first.length === 0) throw new Error("the first deploy created nothing");
  runCommands(project, commandsBelow("The cdktf command", readPage("docs/install.md")));
  const second = cloudAfter(project, "cdktf", "deploy");
  if (JSON.stringify(second) !== JSON.stringify(first))
    throw new Error("the second deploy changed something");
  const left = cloudAfter(project, "cdktf-mesos", "destroy");
  if (left.length > 0) throw new Error(`destroy must remove all, got ${JSON.stringify(left)} left`);
  return first.length;
}

/** Deploys or destroys the stack, and returns what the simulated cloud holds then. */
function cloudAfter(project: string, program: string, verb: "deploy" | "destroy"): unknown[] {
  withProvider(project, "npx", "--no-install", program, verb, "payments", "--auto-approve");
  return JSON.parse(readFileSync(join(project, ".cdktf-mesos-tools/cloud.json"), "utf8")) as unknown[];
}

function withProvider(project: string, ...program: string[]): string {
  const tools = ["npx", "--no-install", "cdktf-mesos-tools", "provider", "--", ...program];
  return command(project, "env", ...QUIET, ...tools);
}
