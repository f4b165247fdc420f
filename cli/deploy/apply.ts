/** The phases that `deploy` and `destroy` share: show a plan, ask, and apply it. */
import { createInterface } from "node:readline/promises";
import { forgetSessions } from "../../client/cluster/launcher";
import { withStateUpload } from "../../client/cluster/state-copy";
import { print } from "../../client/terminal/print";
import { withConstructPaths } from "../../client/stacks/template";
import { applyLine } from "../../client/terraform/apply-line";
import { untilStopped } from "../../client/terraform/safe-stop";
import { startProgress } from "./progress";
import { sendRawLine } from "../../client/terraform/raw-lines";
import type { Session, SessionOptions } from "./session";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";
import { previewUploads, fetchDeclarations, type DeployPlan, summarize, summaryLines } from "./summary";
import type { queryCluster } from "./summary/masters";

/** Options of commands that change something. */
export interface ApplyOptions extends SessionOptions {
  readonly autoApprove?: boolean;
}

/** Prints a plan in our terms, after Terraform's own if the user has asked for that. */
export async function showPlan(
  planned: DeployPlan,
  { verbose }: SessionOptions,
  query?: typeof queryCluster,
): Promise<void> {
  if (verbose) planned.lines.map(withConstructPaths(planned.template)).forEach(print);
  const summary = summarize(planned, await fetchDeclarations(planned, query), await previewUploads(planned));
  const left = planned.leftovers?.flatMap(({ lines }) => lines) ?? [];
  if (planned.plan !== undefined || left.length === 0) summaryLines(planned.name, summary).forEach(print);
  left.forEach(print);
}

/** @throws Error unless the user answers yes */
export async function confirm(
  question: string,
  { autoApprove }: ApplyOptions,
  signal: AbortSignal,
): Promise<void> {
  if (autoApprove || /^y(es)?$/i.test(await answerTo(`${question} (yes/no)`, signal))) return;
  throw new Error("not confirmed, so this plan was not applied");
}

/** The line that the user types; empty if the input ends. */
export async function answerTo(question: string, signal: AbortSignal): Promise<string> {
  // not as a terminal, so that Ctrl-C stays a signal
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  const closed = new Promise<string>((resolve) => lines.once("close", () => resolve("")));
  const answer = await Promise.race([lines.question(`\n${question} `, { signal }), closed]).finally(() =>
    lines.close(),
  );
  return answer.trim();
}

/**
 * Applies the plan that was shown, and shows the progress. The masters then get a copy of a local state.
 *
 * @param onLine called with each line of Terraform's output
 */
export const applyPlan: typeof applyWithProgress = (session, runner, ...rest) =>
  withStateUpload(runner.name, () => applyWithProgress(session, runner, ...rest));

async function applyWithProgress(
  { stop }: Pick<Session, "stop">,
  runner: StackRunner,
  planned: PlannedStack,
  { verbose = false }: ApplyOptions,
  onLine?: (line: string) => void,
): Promise<void> {
  await runner.unlockKeys(planned.plan ?? {});
  const display = startProgress(planned, { verbose });
  const { signal, tell } = stop;
  // Ctrl-C also ends the reader of a pipe, such as tee
  if (process.stdout.isTTY) stop.tell = display.tell;
  const isOfInterrupt = connectionLines();
  let isDone = false;
  try {
    await runner.apply(planned.plan ?? {}, {
      signal,
      onLine: (line) => {
        if (signal.aborted && isOfInterrupt(line)) return;
        display.hear(line);
        sendRawLine(line);
        onLine?.(line);
      },
      onStart: (pid) => (stop.applying = pid),
    });
    isDone = true;
  } finally {
    forgetSessions();
    Object.assign(stop, { tell, applying: undefined });
    display.end(isDone ? "done" : signal.aborted ? "stopped" : "failed");
  }
}

/** An interrupt ends ssh too, which is no news about the machine. The result finds the lines of provisioners that lost a connection. */
function connectionLines(): (line: string) => boolean {
  const cutOff = new Set<string>();
  return (text) => {
    const line = applyLine(text);
    if (line?.kind !== "event") return line?.kind === "output" && cutOff.has(line.address);
    if (line.event.isOfConnection) cutOff.add(line.address);
    return line.event.isOfConnection === true;
  };
}

/** The same outside of a session, for a plan of `StackRunner.withPlan`. It does nothing if the plan has no changes. */
export async function applyShown(runner: StackRunner, planned: PlannedStack): Promise<void> {
  if (planned.plan !== undefined)
    await untilStopped("apply", (stop) => applyPlan({ stop }, runner, planned, {}));
}
