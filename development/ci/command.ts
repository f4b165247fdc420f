/** Carries out the arguments of `.ci/run`. */
import { Clone } from "./clone";
import { dueStages, longestWaiting } from "./due";
import { measureLoad } from "./load";
import { failure, type Outcome, sum, summaryOf } from "./outcome";
import { HEADING, lineOf, readRecord, RECORD, writeRow } from "./record";
import { helpFor, parseRequest, type Request } from "./request";
import { select } from "./select";
import type { Aliases, Stage } from "./stage";
import { type Observer, type RunOptions, StageRunner } from "./stage-runner";

export interface Setup extends RunOptions {
  readonly stages: readonly Stage[];
  readonly aliases: Aliases;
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
  if (request.help) {
    print(helpFor(stages));
    return true;
  }
  if (request.status) return printStatus(setup, clone);

  const names = namesFor(request, setup, clone);
  const gate = stages.filter(({ tier }) => tier === "gate").map(({ name }) => name);
  const selected = select(names ?? gate, setup, clone.testFiles());
  const commit = clone.head();
  const before = clone.changedSince(commit);
  const observer = isRecorded(request, before, setup)
    ? recorder(setup, clone, commit)
    : () => () => undefined;
  const load = measureLoad();
  setup.provideTools();
  const ofStages = await new StageRunner(setup, observer).run(selected);
  const outcome = sum([ofStages, checkClean(before, clone.changedSince(commit))]);

  print(`\n${load(outcome.processor)}`);
  if (names === undefined) printWaiting(setup);
  // Logs are often cut, except for their end.
  if (outcome.failures.length > 0) print(`\nfailures:\n${outcome.failures.join("\n")}`);
  print(`\n${summaryOf(outcome)}`);
  return outcome.failures.length === 0;
}

/** Undefined for the gate. */
function namesFor(request: Request, setup: Setup, clone: Clone): readonly string[] | undefined {
  const { root, stages, print } = setup;
  if (request.oldest !== undefined) return oldestWithin(request.oldest, setup);
  if (request.afresh) return stages.map(({ name }) => name);
  if (!request.release) return request.names.length > 0 ? request.names : undefined;
  const due = dueStages(stages, readRecord(root), clone);
  for (const { name } of stages)
    print(due.has(name) ? `${name} is due: ${due.get(name)}` : `${name} has passed already`);
  return [...due.keys()];
}

function oldestWithin(minutes: number, { root, stages, print }: Setup): string[] {
  const names: string[] = [];
  let left = 60 * minutes;
  for (const { stage, since, seconds } of longestWaiting(stages, readRecord(root))) {
    if (stage.obstacle !== undefined || seconds > left) {
      print(
        `${stage.name} is left out: ${stage.obstacle ?? `${since ? "it took" : "without a passing row, it counts as"} ${Math.ceil(seconds / 60)} minutes`}`,
      );
    } else {
      names.push(stage.name);
      left -= seconds;
    }
  }
  if (names.length === 0)
    throw new Error(`no stage fits into ${minutes} minutes; allow more, or name a stage`);
  return names;
}

function isRecorded({ record, release }: Request, [changed]: readonly string[], { print }: Setup): boolean {
  if (!record && !release) return false;
  const variable = NARROWING.find((name) => name in process.env);
  const obstacle = changed ? `${changed} has uncommitted changes` : variable && `${variable} is set`;
  if (obstacle === undefined) return true;
  if (record) throw new Error(`this run cannot be recorded, because ${obstacle}`);
  print(`this run is not recorded, because ${obstacle}`);
  return false;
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

/** @returns whether no stage is due */
function printStatus({ root, stages, print }: Setup, clone: Clone): boolean {
  const rows = readRecord(root);
  const due = dueStages(stages, rows, clone);
  print(`times are in seconds\n${HEADING} due, because`);
  for (const { name } of stages)
    print(`${lineOf(rows.get(name) ?? { stage: name })} ${due.get(name) ?? ""}`.trimEnd());
  print(
    due.size === 0
      ? "\nno stage is due"
      : `\ndue: ${due.size} of ${stages.length} stages; run: .ci/run --release`,
  );
  return due.size === 0;
}

function printWaiting({ root, stages, print }: Setup): void {
  const oldest = longestWaiting(stages, readRecord(root))
    .slice(0, 3)
    .map(({ stage, since }) => `${stage.name} (${since.slice(0, 10) || "no passing row"})`);
  print(`these stages have waited longest: ${oldest.join(", ")}; run: .ci/run --record --oldest 45`);
}
