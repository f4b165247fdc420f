import { timedLine } from "../terminal/timed-line";
import { type DeployEvent, deployEvent, plainText } from "./deploy-log";

/** Resources whose creation and removal get a line each: machines, and the launchers on them. */
const SHOWN_RESOURCES = /\/(?:Machine|Agent\d+)\/Resource$|\/Launcher\/Master\d+$/;

/** A launcher's message that a task runs. */
const RUNNING = /^wait-service: (\S+) is TASK_RUNNING$/;

/** Lines that are hidden: Terraform's notes on its scripts, and the launcher's other messages on whether a task runs. */
const HIDDEN =
  /^(?:Executing: |Connecting to|Connected!|Using configured bastion host|  [A-Z][\w ]+: |wait-service: \S+ (?:has been TASK_RUNNING |is not running$))/;

/** Spinner and progress lines that cdktf redraws all the time. */
const DECORATION = /^\s*(?:[⠁-⣿]|\d+ Stacks? deploying )/;

type OutputEvent = Extract<DeployEvent, { kind: "output" }>;

/** Prints the progress of a deployment for people to read. */
export class Narrator {
  private readonly started = Date.now();
  private readonly heard: string[] = [];
  private readonly begun = new Map<string, number>();
  private readonly running = new Map<string, number>();
  private readonly told = new Set<string>();

  /** @param print called with each line to print */
  constructor(private readonly print: (line: string) => void) {}

  /** Seconds from the start of the deployment of each task to its first TASK_RUNNING, by the task's name. */
  public get secondsToRunning(): ReadonlyMap<string, number> {
    return this.running;
  }

  /** Handles one line of the command's output. */
  public hear(line: string): void {
    const text = plainText(line);
    if (text.trim() !== "" && !DECORATION.test(text)) this.heard.push(text);
    // a warning of the synth
    if (text.startsWith("WARN [")) this.tellOnce(text);
    const event = deployEvent(line);
    if (event?.kind === "phase") this.tellOnce(event.text);
    if (event?.kind === "summary") this.tell(event.text);
    if (event?.kind === "output") this.tellOutput(event);
    if (event?.kind === "resource") this.tellResource(event);
  }

  /** The last lines of output without repetitions, to show after a failure. */
  public lastLines(count: number): string[] {
    return this.heard.filter((line, index) => line !== this.heard[index - 1]).slice(-count);
  }

  /** Prints a line once: on terminals, the CLI writes its lines again and again. */
  private tellOnce(text: string): void {
    if (this.told.has(text)) return;
    this.told.add(text);
    this.tell(text);
  }

  private tellResource({ resource, verb, took }: Extract<DeployEvent, { kind: "resource" }>): void {
    if (verb === "creating") this.begun.set(resource, Date.now());
    else if (verb !== "destroying" && SHOWN_RESOURCES.test(resource)) {
      this.tell(`${resource.replace(/\/Resource$/, "")} ${verb} after ${took}`);
    }
  }

  /** Prints a line of a script's output, unless it is hidden. */
  private tellOutput({ resource, text }: OutputEvent): void {
    const task = RUNNING.exec(text)?.[1];
    if (task !== undefined) this.tellRunning(task, resource);
    else if (!HIDDEN.test(text)) this.tell(text);
  }

  private tellRunning(task: string, resource: string): void {
    const seconds = (Date.now() - (this.begun.get(resource) ?? this.started)) / 1000;
    // a task that fails and starts again is printed again, but only its first start counts
    if (!this.running.has(task)) this.running.set(task, Number(seconds.toFixed(1)));
    this.tell(`${task} is TASK_RUNNING, ${seconds.toFixed(1)} s after it was started`);
  }

  /** Prints a line with the time since the start. */
  public tell(text: string): void {
    this.print(timedLine((Date.now() - this.started) / 1000, text));
  }
}

/** Number of lines shown from the end of a failed command's output. */
const SHOWN = 40;

/** Prints the end of a command's output. */
export function printLastLines(narrator: Narrator, print: (line: string) => void, count = SHOWN): void {
  for (const line of narrator.lastLines(count)) print(`  ${line}`);
}
