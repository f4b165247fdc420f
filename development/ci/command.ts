/** Carries out the arguments of `.ci/run`. */
import { Clone } from "./clone";
import { measureLoad } from "./load";
import { failure, type Outcome, sum, summaryOf } from "./outcome";
import { HEADING, lineOf, readRecord, RECORD, writeRow } from "./record";
import { helpFor, parseRequest } from "./request";
import { select } from "./select";
import type { Stage } from "./stage";
import { type Observer, type RunOptions, StageRunner } from "./stage-runner";

export interface Setup extends RunOptions {
  readonly stages: readonly Stage[];
  /** Installs what the stages need. */
  readonly provideTools: () => void;
}

/** With these variables, tests check less than usual. */
const NARROWING = ["SEED", "SEEDS", "UPDATE_GOLDEN"];

/**
 * @returns whether it has succeeded
 * @throws Error before any stage runs, if the arguments cannot be carried out
 */
export async function runCi(args: readonly string[], setup: Setup): Promise<boolean> {
  const { root, stages, print } = setup;
  const request = parseRequest(args);
  const clone = new Clone(root);
  if (request.help || request.status) {
    print(request.help ? helpFor(stages) : tableOf(setup));
    return true;
  }

  const gate = stages.filter(({ tier }) => tier === "gate").map(({ name }) => name);
  const selected = select(request.names.length > 0 ? request.names : gate, stages, clone.testFiles());
  const commit = clone.head();
  const before = clone.changedSince(commit);
  if (request.record) requireRecordable(before);
  const observer = request.record ? recorder(setup, clone, commit) : () => () => undefined;
  const load = measureLoad();
  setup.provideTools();
  const ofStages = await new StageRunner(setup, observer).run(selected);
  const outcome = sum([ofStages, checkClean(before, clone.changedSince(commit))]);

  print(`\n${load(outcome.processor)}`);
  // Logs are often cut, except for their end.
  if (outcome.failures.length > 0) print(`\nfailures:\n${outcome.failures.join("\n")}`);
  print(`\n${summaryOf(outcome)}`);
  return outcome.failures.length === 0;
}

function requireRecordable([changed]: readonly string[]): void {
  const variable = NARROWING.find((name) => name in process.env);
  const blocker = changed ? `${changed} has uncommitted changes` : variable && `${variable} is set`;
  if (blocker !== undefined) throw new Error(`this run cannot be recorded, because ${blocker}`);
}

/** Writes the row of a stage as soon as it has ended, if the tree was that of the commit both before and after it. */
function recorder({ root, stages, print }: Setup, clone: Clone, commit: string): Observer {
  const names = stages.map(({ name }) => name);
  return ({ name, isWhole }) => {
    if (!isWhole) {
      print(`${name} will not be recorded, because only a part of it runs`);
      return () => undefined;
    }
    const before = clone.changedSince(commit);
    return ({ passed, skipped, failures, processor }, elapsed) => {
      const [changed] = [...before, ...clone.changedSince(commit)];
      if (changed !== undefined) return print(`${name} is not recorded, because ${changed} has changed`);
      writeRow(root, names, {
        stage: name,
        commit,
        date: new Date().toISOString().replace(/\.\d+/, ""),
        result: failures.length === 0 ? "passed" : "failed",
        elapsed,
        processor: Math.round(processor),
        passed,
        failed: failures.length,
        skipped,
      });
      print(`${name} is recorded in ${RECORD}`);
    };
  };
}

/** The check `clean`: no stage has changed the work tree, or left a file in it. */
function checkClean(before: readonly string[], after: readonly string[]): Partial<Outcome> {
  const changed = [...before, ...after].filter((file) => before.includes(file) !== after.includes(file));
  return changed.length === 0 ? { passed: 1 } : failure(`clean: the run has changed ${changed.join(", ")}`);
}

/** The last result of each stage. */
function tableOf({ root, stages }: Setup): string {
  const rows = readRecord(root);
  const lines = stages.map(({ name }) => lineOf(rows.get(name) ?? { stage: name }).trimEnd());
  return ["times are in seconds", HEADING, ...lines].join("\n");
}
