import type { ChildProcess } from "node:child_process";
import { withEventTexts } from "../../machines/protocol/provisioner-events";
import type { Interrupt } from "../../client/terminal/interrupt";
import type { CommandRun } from "./command-run";
import type { SimulatedProject } from "./simulated-project";
import { StartTimes } from "./start-times";

/** How a simulation shows its deploys. */
export interface DisplayOptions {
  /** Whether Terraform's own plan and lines are printed. */
  readonly verbose?: boolean;
  /** Whether the progress goes straight to standard output instead of `print`, so that a terminal can redraw it. */
  readonly live?: boolean;
}

/** Options for a deploy or a destroy. */
export interface NarratedRunOptions extends DisplayOptions {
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
  /** Called after each line of Terraform, with the number of replicas that have started. */
  readonly onLine?: (started: number, child: ChildProcess) => void;
}

/** A finished command. Its `output` also has Terraform's own lines. */
export interface NarratedRun extends CommandRun {
  /** Such as `cdktf-mesos deploy`. */
  readonly command: string;
  /** Seconds until each replica ran, by its name. */
  readonly secondsToRunning: ReadonlyMap<string, number>;
}

/** Argument for stacks that are synthesized already. */
export const SKIP_SYNTH = "--skip-synth";

/** Heading of the commands to try after a failure. In the user's shell, they would work on the real cluster. */
const NEXT = "Next, if this were a real cluster:";

/** Deploys or destroys stacks, and shows the command's plan and progress, and the cause of a failure. */
export async function runNarrated(
  project: SimulatedProject,
  { verb, stacks, args = [], env, verbose, live, print, interrupt, onLine }: NarratedRunOptions,
): Promise<NarratedRun> {
  const command = `cdktf-mesos ${verb}`;
  print("");
  print(`${command} ${stacks.join(" ")}`);
  const times = new StartTimes();
  const raw: string[] = [];
  let child: ChildProcess | undefined;
  const flags = ["--auto-approve", ...(verbose ? ["--verbose"] : []), ...args];
  const { code, output } = await project.cdktfMesos([verb, ...stacks, ...flags], {
    env,
    sharesOutput: live,
    onStart: (started) => {
      child = started;
      interrupt.passTo(started);
    },
    onLine: (line) => print(line === "Next:" ? NEXT : line),
    onRawLine: (line) => {
      raw.push(...withEventTexts(line));
      times.hear(line);
      if (child !== undefined) onLine?.(times.seconds.size, child);
    },
  });
  return { code, command, output: [...raw, output].join("\n"), secondsToRunning: times.seconds };
}

/** Prints that a command has failed. The command itself has printed why. */
export function printFailure({ code, command }: NarratedRun, print: (line: string) => void): void {
  print("");
  print(`${command} failed with exit code ${code}`);
}
