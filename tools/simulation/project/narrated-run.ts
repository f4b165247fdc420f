import type { ChildProcess } from "node:child_process";
import type { Interrupt } from "../../terminal/interrupt";
import { Narrator, printLastLines } from "../../terraform/narrator";
import type { CommandRun } from "./command-run";
import type { SimulatedProject } from "./simulated-project";

/** Options for a deploy or a destroy. */
export interface NarratedRunOptions {
  readonly verb: "deploy" | "destroy";
  readonly stacks: readonly string[];
  /**
   * More arguments.
   *
   * @default - none
   */
  readonly args?: readonly string[];
  /** More environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Called with each line to print for people. */
  readonly print: (line: string) => void;
  /** Its signals are passed on to the command. */
  readonly interrupt: Interrupt;
  /** Called after each line of output. */
  readonly onLine?: (narrator: Narrator, child: ChildProcess) => void;
}

/** A finished command, and the narrator that has read its output. */
export interface NarratedRun extends CommandRun {
  /** Such as `cdktf-mesos deploy`. */
  readonly command: string;
  readonly narrator: Narrator;
}

/** Argument for stacks that are synthesized already. */
export const SKIP_SYNTH = "--skip-synth";

/** How Terraform ends a saved plan, even if that destroys the stack. */
const APPLIED = "Apply complete! Resources: 0 added, 0 changed,";

/** Deploys or destroys stacks and prints the progress. */
export async function runNarrated(
  project: SimulatedProject,
  { verb, stacks, args = [], env, print, interrupt, onLine }: NarratedRunOptions,
): Promise<NarratedRun> {
  const command = `cdktf-mesos ${verb}`;
  print("");
  print(`${command} ${stacks.join(" ")}`);
  const narrator = new Narrator(print);
  if (!args.includes(SKIP_SYNTH)) narrator.tell("synthesizing the stacks");
  let child: ChildProcess | undefined;
  let isAdvice = false;
  const run = await project.cdktfMesos([verb, ...stacks, "--auto-approve", "--verbose", ...args], {
    env,
    onStart: (started) => {
      child = started;
      interrupt.passTo(started);
    },
    onLine: (line) => {
      // the commands to try next would work on the real account
      isAdvice ||= line === "Next:";
      if (!isAdvice)
        narrator.hear(verb === "destroy" ? line.replace(APPLIED, "Destroy complete! Resources:") : line);
      if (child !== undefined) onLine?.(narrator, child);
    },
  });
  return { ...run, narrator, command };
}

/** Prints that a command has failed, and the end of its output. */
export function printFailure({ code, narrator, command }: NarratedRun, print: (line: string) => void): void {
  print(`${command} failed with exit code ${code}; its last output:`);
  printLastLines(narrator, print);
}
