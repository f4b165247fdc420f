import type { GuideReport, Outcome, StepReport } from "./guide-report";
import type { Guide, Step } from "./parse-guide";
import { type StepEnd, StepShell, type StepShellOptions } from "./step-shell";

/** Options for a run of a guide. `write` also gets the runner's own messages. */
export interface GuideRunOptions extends StepShellOptions {
  readonly onStepEnd?: () => void;
}

/** Milliseconds without output after which the runner reports that a step is still running. */
const QUIET_MS = 60_000;

/** Number of characters of a step's output that are kept for a report. */
const REPORTED_OUTPUT = 8_000;

const CREATES = "create-infrastructure";
const DESTROYS = "destroy-infrastructure";

/** A run of a guide, from its first step until everything it created is destroyed. */
export class GuideRun {
  private readonly steps: StepReport[] = [];
  private readonly shell: StepShell;
  private readonly started = Date.now();
  private phase = "";
  private output = "";
  private lastOutput = 0;
  private interrupts = 0;
  private mayHaveMade = false;

  constructor(
    private readonly guide: Guide,
    private readonly options: GuideRunOptions,
  ) {
    this.shell = new StepShell({ ...options, write: (text) => this.hear(text) });
  }

  /** Runs the steps of the guide in order, and skips those that make no sense after a failure or an interrupt. */
  public async run(): Promise<GuideReport> {
    try {
      for (const step of this.guide.steps) {
        if (this.isToRun(step)) await this.runStep(step);
        else this.record(step, { outcome: "skipped", seconds: 0 });
      }
    } finally {
      this.shell.kill();
    }
    this.tellEnd();
    const { steps, options } = this;
    return { file: options.file, exitCode: this.exitCode(), seconds: secondsSince(this.started), steps };
  }

  /**
   * Handles Ctrl-C. The first one ends the running step, then everything created is destroyed; a running destruction
   * continues. The second one ends everything.
   */
  public interrupt(): void {
    this.interrupts += 1;
    if (this.interrupts > 1) {
      this.say("interrupted again: everything is stopped");
      return this.shell.kill();
    }
    if (this.phase === "") return this.say("interrupted: no step will run");
    const destroys = this.phase === DESTROYS;
    const what = destroys
      ? "the destruction continues"
      : "the step is being stopped, then everything created is destroyed";
    this.say(`interrupted: ${what}; interrupt again to stop at once and leave everything as it is`);
    if (!destroys) this.shell.interrupt();
  }

  private isToRun({ phase }: Step): boolean {
    const allPassed = this.steps.every(({ outcome }) => outcome === "passed");
    if (phase !== DESTROYS) return allPassed && this.interrupts === 0;
    const isAbandoned = this.interrupts > 1 || this.destruction().some(({ outcome }) => outcome !== "passed");
    return !isAbandoned && (this.mayHaveMade || (allPassed && this.interrupts === 0));
  }

  private async runStep(step: Step): Promise<void> {
    this.say(`${step.phase}: ${step.title} (line ${step.line}${step.hidden ? ", hidden" : ""})`);
    this.phase = step.phase;
    if (step.phase === CREATES || step.phase === "run-tests") this.mayHaveMade = true;
    [this.output, this.lastOutput] = ["", Date.now()];
    const started = Date.now();
    const watch = setInterval(() => this.tellQuiet(step, started), QUIET_MS / 4);
    const end = await this.shell.run(step).finally(() => clearInterval(watch));
    const outcome = this.outcome(end);
    const seconds = secondsSince(started);
    const output = outcome === "passed" ? undefined : this.output;
    this.record(step, { outcome, seconds, exitCode: end.code, output });
    this.say(`${outcome} after ${seconds} s${end.code === 0 ? "" : `, exit code ${end.code}`}`);
    this.options.onStepEnd?.();
  }

  private outcome({ code, timedOut }: StepEnd): Outcome {
    if (timedOut) return "timed out";
    if (code === 0) return "passed";
    const wasInterrupted = this.interrupts > (this.phase === DESTROYS ? 1 : 0);
    return wasInterrupted ? "interrupted" : "failed";
  }

  private record({ phase, title, line, hidden }: Step, end: Omit<StepReport, keyof Step>): void {
    this.steps.push({ phase, title, line, hidden, ...end });
  }

  private destruction(): StepReport[] {
    return this.steps.filter(({ phase }) => phase === DESTROYS);
  }

  private isLeft(): boolean {
    const destroyed = this.destruction().every(({ outcome }) => outcome === "passed");
    return this.mayHaveMade ? !destroyed : this.destruction().some(isFailure);
  }

  private exitCode(): number {
    if (this.isLeft()) return 2;
    if (this.interrupts > 0) return 3;
    return this.steps.some(isFailure) ? 1 : 0;
  }

  private tellEnd(): void {
    this.say("");
    for (const { outcome, seconds, phase, title, line } of this.steps) {
      this.say(`${outcome.padEnd(11)} ${`${seconds} s`.padStart(9)}  ${phase}: ${title} (line ${line})`);
    }
    for (const { phase, outcome, title, line } of this.steps) {
      const isCut = outcome === "interrupted" || outcome === "timed out";
      if (!isCut || phase === "pre-install" || phase === DESTROYS) continue;
      // a program that was ended may not have recorded what it had just created, so the destruction misses it
      this.say(
        `"${title}" (line ${line}) did not end by itself: look for resources that it was just creating`,
      );
    }
    if (!this.isLeft()) return;
    const made = this.steps.filter(({ phase, outcome }) => phase === CREATES && outcome !== "skipped");
    const what = made.map(({ title, line }) => `"${title}" (line ${line})`).join(", ");
    this.say(
      `the destruction failed: resources created by ${what || "the guide"} may be left; run the guide's last phase by hand`,
    );
  }

  private hear(text: string): void {
    this.lastOutput = Date.now();
    this.output = `${this.output}${text}`.slice(-REPORTED_OUTPUT);
    this.options.write(text);
  }

  private tellQuiet({ title }: Step, started: number): void {
    if (Date.now() - this.lastOutput < QUIET_MS) return;
    this.lastOutput = Date.now();
    this.say(`still running: ${title}, for ${Math.round((Date.now() - started) / 1000)} s`);
  }

  private say(text: string): void {
    this.options.write(text === "" ? "\n" : `guide: ${text}\n`);
  }
}

function isFailure({ outcome }: StepReport): boolean {
  return outcome !== "passed" && outcome !== "skipped";
}

function secondsSince(start: number): number {
  return Number(((Date.now() - start) / 1000).toFixed(1));
}
