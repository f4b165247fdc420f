import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { join } from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { endSession } from "./end-session";
import { failure, type Outcome, outcomeOfJest, sum } from "./outcome";
import type { Step } from "./stage";

/** The ignored folder with the log and Jest's JSON of each step. */
export const LAST_RUN = ".ci/last-run";

/** Node's arguments. With more memory for young objects, a synth collects garbage less often. */
export const JEST = ["--max-semi-space-size=64", "node_modules/jest/bin/jest.js"];

/** Runs `$1`, and writes its processor time to the file `$2`. */
const TIMED = 'trap : TERM; bash -c "$1"; status=$?; times >"$2"; exit $status';

export interface StepOptions {
  readonly root: string;
  /** The most files that a step runs at once. */
  readonly filesAtOnce: number;
  /** The time between SIGTERM and SIGKILL. */
  readonly graceSeconds: number;
}

export const logOf = ({ name }: Step): string => `${LAST_RUN}/${name}.log`;

/** @param signal ends the step, which then fails with the signal's reason */
export async function runStep(step: Step, options: StepOptions, signal: AbortSignal): Promise<Outcome> {
  fs.mkdirSync(join(options.root, LAST_RUN), { recursive: true });
  fs.writeFileSync(join(options.root, logOf(step)), "");
  if (step.commands === undefined && !step.files?.length) return failure("it has no test file");
  const outcomes: Outcome[] = [];
  for (const command of step.commands ?? [jestCommand(step, options)])
    outcomes.push(
      signal.aborted
        ? failure(`not run: ${signal.reason}`)
        : await runCommand(command, step, options, signal),
    );
  return sum(outcomes);
}

function jestCommand({ prefix = "", atOnce = 1, files = [] }: Step, { filesAtOnce }: StepOptions): string {
  return [
    `${prefix} node ${JEST.join(" ")}`.trim(),
    `--maxWorkers=${Math.ceil(Math.min(atOnce, filesAtOnce))}`,
    '--testSequencer=./development/ci/jest-sequencer.js --json --outputFile="$RESULTS" --runTestsByPath',
    ...files.map((file) => `'${file}'`),
  ].join(" ");
}

async function runCommand(
  command: string,
  step: Step,
  options: StepOptions,
  signal: AbortSignal,
): Promise<Outcome> {
  const { root, graceSeconds } = options;
  const log = join(root, logOf(step));
  const [results, times] = [log.replace(/log$/, "json"), log.replace(/log$/, "times")];
  fs.rmSync(results, { force: true });
  fs.writeFileSync(times, "");
  const output = fs.openSync(log, "a");
  fs.writeSync(output, `$ ${command.replace(/ --testSequencer.*/, " …")}\n`);
  const child = spawn("bash", ["-c", TIMED, "bash", command, times], {
    cwd: root,
    // With this GOGC, Terraform collects garbage less often, and needs a third less time.
    env: { ...process.env, CI: "true", CHECKPOINT_DISABLE: "1", GOGC: "400", RESULTS: results },
    stdio: ["ignore", output, output],
    detached: true,
  });
  fs.closeSync(output);
  const exit = once(child, "exit");
  await Promise.race([exit, once(signal, "abort")]);
  const wasEnded = signal.aborted;
  await endSession(child.pid as number, graceSeconds);
  const [code, killedBy] = await exit;

  const used = { processor: secondsIn(fs.readFileSync(times, "utf8")) };
  fs.rmSync(times);
  const failed = (reason: string): Outcome => failure([reason, ...lastLines(log)].join("\n    "));
  if (wasEnded) return sum([used, failed(signal.reason)]);
  const tests = readResults(results, step);
  if (code !== 0 && !tests?.failures.length)
    return sum([used, tests ?? {}, failed(`exit code ${code ?? killedBy}`)]);
  return sum([used, tests ?? (command.includes("$RESULTS") ? failed("it wrote no results") : { passed: 1 })]);
}

/** Undefined if the file is missing or damaged. */
function readResults(file: string, { hasRealMesos }: Step): Outcome | undefined {
  return attempt(() => outcomeOfJest(JSON.parse(fs.readFileSync(file, "utf8")), hasRealMesos === true));
}

/** Adds up the output of bash's `times`. */
function secondsIn(times: string): number {
  return [...times.replaceAll(",", ".").matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (total, [, minutes, seconds]) => total + 60 * Number(minutes) + Number(seconds),
    0,
  );
}

function lastLines(log: string): string[] {
  const lines = fs.readFileSync(log, "utf8").trimEnd().split("\n");
  return lines.slice(-6).map((line) => line.slice(0, 200));
}
