import { withoutEscapes } from "../../machines/protocol/escapes";
import type { Step } from "./parse-guide";

/** Result of a step. */
export type Outcome = "passed" | "failed" | "timed out" | "interrupted" | "skipped";

/** Report about one step. */
export interface StepReport extends Pick<Step, "phase" | "title" | "line" | "hidden"> {
  readonly outcome: Outcome;
  readonly seconds: number;
  /** Absent if the step was skipped. */
  readonly exitCode?: number;
  /** End of the output of a step that did not pass. */
  readonly output?: string;
}

/** Report about a run of a guide, for programs. */
export interface GuideReport {
  readonly file: string;
  /**
   * 0: everything passed; 1: a step failed, and everything is destroyed; 2: something may be left; 3: interrupted, and
   * everything is destroyed.
   */
  readonly exitCode: number;
  readonly seconds: number;
  readonly steps: readonly StepReport[];
  /** Leftovers that a rehearsal found at its end. */
  readonly left?: readonly string[];
}

/** Formats the report for JUnit: a suite for the guide, with a case for each step. */
export function junitReport({ file, seconds, steps }: GuideReport): string {
  const skipped = steps.filter(({ outcome }) => outcome === "skipped").length;
  const passed = steps.filter(({ outcome }) => outcome === "passed").length;
  const counts = `tests="${steps.length}" failures="${steps.length - passed - skipped}" skipped="${skipped}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts} time="${seconds}">`,
    `<testsuite name="${xml(file)}" ${counts} time="${seconds}">`,
    ...steps.map((step) => testCase(step, file)),
    "</testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

function testCase(step: StepReport, file: string): string {
  const { phase, title, line, seconds } = step;
  const name = xml(`${title} (line ${line})`);
  return `<testcase classname="${phase}" name="${name}" file="${xml(file)}" time="${seconds}">${resultElement(step)}</testcase>`;
}

function resultElement({ outcome, exitCode, output = "" }: StepReport): string {
  if (outcome === "passed") return "";
  if (outcome === "skipped") return "<skipped/>";
  return `<failure message="${outcome}, exit code ${exitCode}">${xml(output)}</failure>`;
}

const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/** Escapes a text for XML, and removes control characters that XML does not allow. */
function xml(text: string): string {
  const allowed = withoutEscapes(text).replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, "");
  return allowed.replace(/[&<>"]/g, (sign) => ENTITIES[sign] ?? sign);
}
