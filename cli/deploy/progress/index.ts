import { withEventTexts } from "../../../machines/protocol/provisioner-events";
import { print } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { environmentsIn } from "../../../client/stacks/environments";
import { withConstructPaths } from "../../../client/stacks/template";
import { diagnosticsIn, isCondition } from "../../../client/terraform/diagnostics";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { applyLine } from "../../../client/terraform/apply-line";
import { LiveBlock } from "./live-block";
import { PlainLines } from "./plain-lines";
import { type Outcome, timeOf, Tracker, type View } from "./tracker";

/** A display of the progress of one stack. */
export interface Progress {
  /** Takes a line of Terraform's output. */
  readonly hear: (line: string) => void;
  /** Prints a message without disturbing the display. */
  readonly tell: (text: string) => void;
  readonly end: (outcome: Outcome) => void;
}

/** Time between two redraws, in milliseconds. Terraform needs the processors more. */
const TICK_MS = 250;

/** Begins to show how a plan is applied. With `verbose`, it prints Terraform's own lines, with the paths of constructs. */
export function startProgress(planned: PlannedStack, { verbose }: { readonly verbose: boolean }): Progress {
  if (verbose) {
    const named = withConstructPaths(planned.template);
    return {
      hear: (line) => withEventTexts(line).forEach((one) => print(printable(named(one)))),
      tell: print,
      end: () => undefined,
    };
  }
  const start = performance.now();
  const now = () => (performance.now() - start) / 1000;
  const view: View = canRedraw(process.stdout, process.env)
    ? new LiveBlock(process.stdout, now)
    : new PlainLines(print, now);
  const tracker = new Tracker(planned, view, now);
  const others: string[] = [];
  print("");
  const timer = setInterval(() => view.tick(tracker.rows), TICK_MS).unref();
  return {
    hear: (line) => {
      const parsed = applyLine(line);
      if (parsed === undefined) others.push(line);
      else tracker.hear(parsed);
    },
    tell: (text) => {
      view.tell(text);
      view.tick(tracker.rows);
    },
    end: (outcome) => {
      clearInterval(timer);
      tracker.end(outcome);
      view.end?.(tracker.rows);
      warningsIn(others, environmentsIn(planned.folder) !== undefined).forEach(print);
      print(outcome === "done" ? `${planned.name}: done in ${timeOf({ began: 0 }, now())}` : "");
    },
  };
}

/** Whether people watch a terminal that can move its cursor. Some CI services have a terminal, but keep all that it gets. */
export function canRedraw(
  { isTTY }: { readonly isTTY?: boolean },
  { TERM, CI = "" }: NodeJS.ProcessEnv,
): boolean {
  return isTTY === true && TERM !== "dumb" && ["", "0", "false"].includes(CI);
}

/**
 * Terraform's own warnings, which it prints before its summary. The one about `-target` is left out, as our commands deploy the rest too.
 *
 * @param hasEnvironments whether the file of variables also has those of other environments, which this stack does not declare
 */
export function warningsIn(lines: readonly string[], hasEnvironments: boolean): string[] {
  const end = lines.findIndex((line) => /^(?:Apply|Destroy) complete!/.test(line));
  return diagnosticsIn(end < 0 ? lines : lines.slice(0, end))
    .filter(({ isError, summary }) => !isError && summary !== "Applied changes may be incomplete")
    .filter(({ summary }) => !(hasEnvironments && /^Values? for undeclared variables?$/.test(summary)))
    .map((one) => `warning: ${[...(isCondition(one) ? [] : [one.summary]), ...one.detail].join("\n  ")}`);
}
