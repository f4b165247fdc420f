/** Plain words for the lines of the launcher's `wait-service` and `wait-run`. */
import { createInterface } from "node:readline";
import { NOT_RUNNING } from "../../lib/contracts/script-lines";
import { progress } from "../terminal/print";

/** The states of a replica that `wait-service` reports. Without a step, it runs or waits for other replicas. */
export const REPLICA_STATES: readonly (readonly [RegExp, string?])[] = [
  [/^(?:is TASK_RUNNING|runs as declared|waits for its turn)$/],
  [/^is (?:not running|TASK_STARTING)$/, "starting"],
  [/^is TASK_STAGING$/, "pulling the image"],
  [/^is TASK_RUNNING and not healthy$/, "waiting for the health check"],
  [/^(?:(?:runs|has completed), but \S+ is still there|is TASK_KILLING)$/, "stopping the old version"],
  [/^is unknown, as no leading master answers$/, "waiting for a leading master"],
];

/** The command reports the success itself. */
const SUCCESS = /^(?:wait-service: \S+ has been TASK_RUNNING |await-routes: the routers serve )/;

/** The meaning of these states for a replica that has begun to start. */
const LATER_STEPS = new Map([
  [NOT_RUNNING, "has ended"],
  ["is TASK_RUNNING", "checking that it stays up"],
]);

/** The states of a job's run. */
const RUN_STATES: Readonly<Record<string, string>> = {
  STAGING: "pulling the image",
  STARTING: "starting",
  RUNNING: "running",
  KILLING: "stopping",
  FINISHED: "succeeded",
  FAILED: "failed",
  KILLED: "killed",
};

function plainLine(line: string): string {
  const [, run, state = "", rest] = /^wait-run: (\S+)-\d{14} is TASK_([A-Z_]+)(.*)$/.exec(line) ?? [];
  const step = RUN_STATES[state];
  return step === undefined
    ? line.replace(/^(?:wait-service|wait-run|await-routes): /, "")
    : `  ${run}: ${step}${rest}`;
}

/** Prints the error output of such a wait in plain words, until it ends. */
export async function showSteps(input: NodeJS.ReadableStream): Promise<void> {
  for await (const line of plainWaitLines(createInterface({ input }))) progress(line);
}

/** Turns the states of replicas into steps. All other lines pass, so that no warning or report is lost. */
export async function* plainWaitLines(
  lines: AsyncIterable<string> | Iterable<string>,
): AsyncGenerator<string> {
  /** The last step of each replica that has had one. */
  const steps = new Map<string, string>();
  for await (const line of lines) {
    const [, replica = "", state = ""] = /^wait-service: (\S+) (.*)$/.exec(line) ?? [];
    const known = REPLICA_STATES.find(([pattern]) => pattern.test(state));
    if (known === undefined) {
      if (!SUCCESS.test(line)) yield plainLine(line);
      continue;
    }
    const step = (steps.has(replica) ? LATER_STEPS.get(state) : undefined) ?? known[1];
    if (step === undefined || step === steps.get(replica)) continue;
    steps.set(replica, step);
    yield `  ${replica}: ${step}`;
  }
}
