/** Counts the tests of commands, steps and stages. */
import { stripVTControlCharacters } from "node:util";

/** In the name of a test that no simulated Mesos can pass. */
export const REAL_MESOS = "[real Mesos]";

export interface Outcome {
  readonly passed: number;
  readonly skipped: number;
  /** One text for each failure. */
  readonly failures: readonly string[];
  /** In seconds. */
  readonly processor: number;
}

/** The part of `jest --json` that is read here. */
export interface JestResults {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message?: string;
    readonly assertionResults: readonly {
      readonly fullName: string;
      readonly status: string;
      readonly failureMessages?: readonly string[];
    }[];
  }[];
}

export function sum(outcomes: readonly Partial<Outcome>[]): Outcome {
  const total = (key: "passed" | "skipped" | "processor"): number =>
    outcomes.reduce((count, outcome) => count + (outcome[key] ?? 0), 0);
  return {
    passed: total("passed"),
    skipped: total("skipped"),
    failures: outcomes.flatMap(({ failures = [] }) => failures),
    processor: total("processor"),
  };
}

export function failure(text: string): Outcome {
  return sum([{ failures: [text] }]);
}

/** Such as `3 passed, 0 failed, 1 skipped`. */
export function summaryOf({ passed, failures, skipped }: Outcome): string {
  return `${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
}

/**
 * A skipped test is a failure, unless another stage runs it. So is a run without tests.
 *
 * @param hasRealMesos whether this run is the one for the tests that need the real Mesos
 */
export function outcomeOfJest({ testResults }: JestResults, hasRealMesos: boolean): Outcome {
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  const isOwn = ({ fullName }: { fullName: string }): boolean =>
    fullName.includes(REAL_MESOS) === hasRealMesos;
  const ofTests = tests.map((test): Partial<Outcome> => {
    const { fullName, status, failureMessages } = test;
    if (status === "passed") return { passed: 1 };
    if (status === "failed") return failure(`${fullName.slice(0, 150)}: ${oneLine(failureMessages?.[0])}`);
    if (isOwn(test)) return failure(`${fullName}: it was skipped, and no other stage runs it`);
    return { skipped: hasRealMesos ? 0 : 1 };
  });
  const ofFiles = testResults
    .filter(
      (file) => file.status === "failed" && !file.assertionResults.some(({ status }) => status === "failed"),
    )
    .map(({ name, message }) => failure(`${name.replace(/^.*\/__tests__\//, "")}: ${oneLine(message)}`));
  const outcome = sum([...ofTests, ...ofFiles]);
  return outcome.failures.length > 0 || tests.some(isOwn)
    ? outcome
    : sum([outcome, failure("it ran no test")]);
}

function oneLine(message = ""): string {
  return stripVTControlCharacters(message).replace(/\s+/g, " ").slice(0, 400);
}
