import type { ChildProcess } from "node:child_process";
import type { Interrupt } from "../../terminal/interrupt";
import { Narrator, printLastLines } from "../../terraform/narrator";
import type { CommandRun } from "./command-run";
import type { SimulatedProject } from "./simulated-project";

/** Options for running `cdktf deploy` or `cdktf destroy`. */
export interface NarratedRunOptions {
  readonly verb: "deploy" | "destroy";
  readonly stacks: readonly string[];
  /**
   * More arguments for cdktf.
   *
   * @default - none
   */
  readonly args?: readonly string[];
  /** More environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Called with each line to print for people. */
  readonly print: (line: string) => void;
  /** Its signals are passed on to cdktf. */
  readonly interrupt: Interrupt;
  /** Called after each line of output. */
  readonly onLine?: (narrator: Narrator, child: ChildProcess) => void;
}

/** A finished command, and the narrator that has read its output. */
export interface NarratedRun extends CommandRun {
  /** Stacks that the project has. */
  readonly known: readonly string[];
  /** Such as `cdktf deploy`. */
  readonly command: string;
  readonly narrator: Narrator;
}

/**
 * Lets one stack be destroyed when the stacks that depend on it were not deployed. With several stacks, `cdktf destroy` would
 * start the first one again and again.
 */
const ALONE = "--ignore-missing-stack-dependencies";

/** Argument of cdktf for stacks that are synthesized already. */
export const SKIP_SYNTH = "--skip-synth";

/** Deploys or destroys stacks and prints the progress. */
export async function runNarrated(
  project: SimulatedProject,
  { verb, stacks, args = [], env, print, interrupt, onLine }: NarratedRunOptions,
): Promise<NarratedRun> {
  print("");
  print(`${project.cdktfCommand} ${verb} ${stacks.join(" ")}`);
  const narrator = new Narrator(print);
  // the CLI shows this only on terminals
  if (!args.includes(SKIP_SYNTH)) narrator.tell("synthesizing the stacks");
  let child: ChildProcess | undefined;
  const alone = verb === "destroy" && stacks.length === 1 ? [ALONE] : [];
  const settings = ["--auto-approve", "--skip-provider-lock", ...alone, ...args];
  const run = await project.cdktf([verb, ...stacks, ...settings], {
    env,
    onStart: (started) => {
      child = started;
      interrupt.passTo(started);
    },
    onLine: (line) => {
      narrator.hear(line);
      if (child !== undefined) onLine?.(narrator, child);
    },
  });
  if (
    run.output.includes("Invoking Terraform CLI failed") &&
    !run.output.includes("Error:") &&
    !child?.killed
  ) {
    await hearPlans(project, stacks, narrator);
  }
  return { ...run, narrator, command: `${project.cdktfCommand} ${verb}`, known: project.stacks() };
}

/** Adds the error of a plan to the output. The CLI may stop reading before it, at the end of a long plan. */
async function hearPlans(
  project: SimulatedProject,
  stacks: readonly string[],
  narrator: Narrator,
): Promise<void> {
  for (const stack of stacks) {
    const { code, output } = await project.terraform(stack, ["plan", "-no-color"]);
    if (code === 0) continue;
    output.split("\n").forEach((line) => narrator.hear(line));
    return;
  }
}

/** Prints that a command has failed, and the end of its output. */
export function printFailure(
  { code, output, narrator, command, known }: NarratedRun,
  print: (line: string) => void,
): void {
  print(`${command} failed with exit code ${code}; its last output:`);
  printLastLines(narrator, print);
  if (output.includes("Could not find stack")) print(`the project has these stacks: ${known.join(", ")}`);
}
