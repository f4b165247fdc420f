/** Starts steps in the order of the table, as soon as the cores that they reserve are free, or idle. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { failure, type Outcome, sum, summaryOf } from "./outcome";
import { logOf, runStep, type StepOptions } from "./run-step";
import type { Selected } from "./select";
import type { Step } from "./stage";

export interface RunOptions extends StepOptions {
  readonly cores: number;
  readonly stagesAtOnce: number;
  /** Resolves once these cores have had capacity for another step for a while, counted from the call. */
  readonly untilIdle: (cores: number, signal: AbortSignal) => Promise<void>;
  /** The time limit of each stage. */
  readonly stageSeconds: number;
  /** Ends all that runs, and starts nothing more. */
  readonly interrupt: AbortSignal;
  readonly print: (text: string) => void;
}

/** Called when a stage begins. The result is called when it has ended without an interrupt, with its elapsed seconds. */
export type Observer = (stage: Selected) => (outcome: Outcome, elapsed: number) => void;

const secondsSince = (moment: number): number => Math.round((performance.now() - moment) / 1000);

export class StageRunner {
  private readonly began = performance.now();
  private readonly running = new Map<Promise<Outcome>, { stage: Selected; step: Step }>();

  constructor(
    private readonly options: RunOptions,
    private readonly observe: Observer,
  ) {}

  /** Runs all stages, whatever fails. One that cannot run counts as a failure. */
  async run(stages: readonly Selected[]): Promise<Outcome> {
    const { interrupt } = this.options;
    const outcomes: (Outcome | Promise<Outcome>)[] = [];
    for (const stage of stages) {
      if (stage.blocker === undefined) await this.waitForCapacity(stage, stage.steps[0]?.weight ?? 0);
      const blocker = interrupt.aborted ? interrupt.reason : stage.blocker;
      outcomes.push(
        blocker ? failure(`${stage.name}: not run: ${blocker}`) : (await this.start(stage)).ended,
      );
    }
    return sum(await Promise.all(outcomes));
  }

  /** Starts the first step at once, and returns when the last one has begun. */
  private async start(stage: Selected): Promise<{ ended: Promise<Outcome> }> {
    const { interrupt, stageSeconds } = this.options;
    const began = performance.now();
    const report = this.observe(stage);
    const limit = new AbortController();
    const timer = setTimeout(() => limit.abort(`the stage took over ${stageSeconds} s`), 1000 * stageSeconds);
    const stop = (): void => limit.abort(interrupt.reason);
    interrupt.addEventListener("abort", stop);
    const steps: Promise<Outcome>[] = [];
    for (const step of stage.steps) {
      if (steps.length > 0) await this.waitForCapacity(stage, step.weight);
      const outcome: Promise<Outcome> = this.runAndPrint(stage, step, limit.signal).finally(() =>
        this.running.delete(outcome),
      );
      this.running.set(outcome, { stage, step });
      steps.push(outcome);
    }
    const ended = Promise.all(steps).then((outcomes) => {
      clearTimeout(timer);
      interrupt.removeEventListener("abort", stop);
      const outcome = sum(outcomes);
      if (steps.length > 1) this.printResult(stage.name, outcome, began);
      if (!interrupt.aborted) report(outcome, secondsSince(began));
      return outcome;
    });
    return { ended };
  }

  private async waitForCapacity(stage: Selected, weight: number): Promise<void> {
    const { cores, stagesAtOnce } = this.options;
    while (this.running.size > 0) {
      const others = [...this.running.values()];
      const reserved = others.reduce((total, { step }) => total + step.weight, weight);
      const stages = new Set([stage, ...others.map((other) => other.stage)]);
      // Tiers do not overlap, because the gate and `packages` both write dist/.
      const isSameTier = others.every((other) => other.stage.tier === stage.tier);
      const isAllowed = isSameTier && stages.size <= stagesAtOnce;
      if (isAllowed && reserved <= cores) return;
      // Clusters often wait, and most steps end with a single file. All steps may get busy at once, hence the limit.
      const mayOverbook = isAllowed && stage.tier === "clusters" && reserved <= 2 * cores;
      if (await this.untilChange(mayOverbook)) return;
    }
  }

  /** Waits until a step ends or, with `orIdle`, cores are idle. Returns whether they are idle. */
  private async untilChange(orIdle: boolean): Promise<boolean> {
    const { cores, untilIdle } = this.options;
    const over = new AbortController();
    const ended = Promise.race(this.running.keys()).then(() => false);
    const idle = orIdle ? [untilIdle(cores, over.signal).then(() => true)] : [];
    return Promise.race([ended, ...idle]).finally(() => over.abort());
  }

  private async runAndPrint(stage: Selected, step: Step, signal: AbortSignal): Promise<Outcome> {
    const { root, print } = this.options;
    const title = stage.name === step.name ? step.name : `${stage.name}/${step.name}`;
    if (signal.aborted) return failure(`${title}: not run: ${signal.reason}`);
    const began = performance.now();
    print(`${secondsSince(this.began)} s: ${title} begins; its log is ${logOf(step)}`);
    const outcome = await runStep(step, this.options, signal);
    print(`\n===== ${title} =====\n${readFileSync(join(root, logOf(step)), "utf8").trimEnd()}`);
    this.printResult(title, outcome, began);
    return { ...outcome, failures: outcome.failures.map((text) => `${title}: ${text}`) };
  }

  private printResult(title: string, outcome: Outcome, began: number): void {
    const result = outcome.failures.length === 0 ? "passed" : "FAILED";
    const times = `${secondsSince(began)} s, with ${Math.round(outcome.processor)} s of processor time`;
    this.options.print(`===== ${title}: ${result} after ${times} (${summaryOf(outcome)}) =====`);
  }
}
