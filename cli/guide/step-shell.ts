import { type ChildProcess, spawn } from "node:child_process";
import * as path from "node:path";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

import { exitOf } from "../../client/terminal/interrupt";
import { isOldBash, withChecks } from "./old-bash";
import type { Step } from "./parse-guide";

const STEP_SCRIPT = path.join(__dirname, "step.sh");

/** Line by which `step.sh` confirms that a step was not cut short. It comes before the state. */
const ENDED = /^(?:# ended\n)+/;

/** Milliseconds that a step gets to end after its timeout, because Terraform finishes what it is doing. */
const GRACE_MS = 60_000;

/** Milliseconds to wait for the rest of the output if background processes of a step keep it open. */
const DRAIN_MS = 1_000;

/** Options for running steps. */
export interface StepShellOptions {
  /** Name of the guide's file in error messages. */
  readonly file: string;
  /** Environment of the first step. Each later step gets the environment that the one before it left. */
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
  readonly stepTimeoutSec: number;
  /** Receives the output of the steps. */
  readonly write: (text: string) => void;
}

/** Result of running a step. */
export interface StepEnd {
  /** Exit code. If a signal ended the step, 128 plus the signal's number, as in shells. */
  readonly code: number;
  readonly timedOut: boolean;
}

/** Runs each step in its own bash, which continues with the variables, functions and folder of the steps before it. */
export class StepShell {
  private state: string | undefined;
  private running: ChildProcess | undefined;
  private readonly groups: number[] = [];
  private readonly isOld: boolean;

  constructor(private readonly options: StepShellOptions) {
    this.isOld = isOldBash(options.env.PATH);
  }

  /** Runs a step to its end. */
  public async run({ commands }: Step): Promise<StepEnd> {
    const child = this.spawn(commands);
    this.running = child;
    if (child.pid !== undefined) this.groups.push(child.pid);
    let handedOn = "";
    (child.stdio[3] as Readable).setEncoding("utf8").on("data", (chunk: string) => (handedOn += chunk));
    const closed = new Promise((done) => child.once("close", done));
    let timedOut = false;
    let limit = setTimeout(() => {
      timedOut = true;
      this.interrupt();
      limit = setTimeout(() => signalGroup(child.pid, "SIGKILL"), GRACE_MS);
    }, this.options.stepTimeoutSec * 1000);
    const code = await exitOf(child).finally(() => clearTimeout(limit));
    await Promise.race([closed, sleep(DRAIN_MS, undefined, { ref: false })]);
    this.running = undefined;
    // a killed step passes nothing on
    this.state = handedOn.replace(ENDED, "") || this.state;
    const isCutShort = this.isOld && code === 0 && !ENDED.test(handedOn);
    return { code: isCutShort ? 1 : code, timedOut };
  }

  /** Passes Ctrl-C to the running step and all processes it started. */
  public interrupt(): void {
    signalGroup(this.running?.pid, "SIGINT");
  }

  /** Kills the running step, and all background processes of earlier steps. */
  public kill(): void {
    for (const group of this.groups) signalGroup(group, "SIGKILL");
  }

  private spawn(commands: string): ChildProcess {
    const { file, env, directory, write } = this.options;
    // the commands begin with an empty line for each line of the file before them, so bash reports the file's line numbers
    const script = [
      "-c",
      'source "$1"; eval "$2"; __guide_confirm; __guide_hand_over',
      file,
      STEP_SCRIPT,
      // the old one counts lines from 0
      `shift 3;${this.isOld ? `\n${withChecks(commands)}` : commands}`,
      this.isOld ? "old" : "new",
    ];
    const child = spawn("bash", script, {
      cwd: directory,
      env: this.state === undefined ? { ...env } : { PATH: env.PATH },
      // a process group of its own: signals from the terminal reach it only through this class
      detached: true,
      stdio: ["ignore", "pipe", "pipe", "pipe", "pipe"],
    });
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding("utf8").on("data", write);
    const handOver = child.stdio[4] as Writable;
    // a step may end before it has read everything
    handOver.on("error", () => undefined).end(this.state ?? "");
    return child;
  }
}

function signalGroup(group: number | undefined, signal: NodeJS.Signals): void {
  try {
    if (group !== undefined) process.kill(-group, signal);
  } catch (error) {
    // all processes of the group have ended
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
