import type { RuleFile } from "./rule-files";
import type { Mutant } from "./stryker";

/** The share of its mutants that must die in a file that is not critical. */
const LEAST_PERCENT = 90;

export interface MutationResult {
  readonly hasPassed: boolean;
  /** The score, and then a line for each survivor. */
  readonly lines: readonly string[];
}

/**
 * Evaluates the mutants of one file. One that no test reaches, or that could not be run, counts as a survivor.
 *
 * @param source the text of that file
 */
export function evaluateMutants(
  { file, isCritical }: RuleFile,
  source: string,
  mutants: readonly Mutant[],
): MutationResult {
  const tested = mutants.filter(({ status }) => status !== "Ignored");
  const survivors = tested.filter((one) => !isKilled(one));
  const total = tested.length;
  const killed = total - survivors.length;
  const percent = isCritical ? 100 : LEAST_PERCENT;
  const hasPassed = total > 0 && 100 * killed >= percent * total;
  const score = [
    `${file}: ${killed} of ${total} mutants killed`,
    ...(mutants.length > total ? [`${mutants.length - total} more disabled`] : []),
    ...(hasPassed ? [] : [`FAILED: it needs ${percent} %`]),
  ];
  return { hasPassed, lines: [score.join(", "), ...survivors.map((one) => `  ${describe(one, source)}`)] };
}

/** Stryker reports an endless loop as a timeout. Any other timeout may come from a busy machine, so it is no kill. */
function isKilled({ status, statusReason = "" }: Mutant): boolean {
  return status === "Killed" || (status === "Timeout" && statusReason.startsWith("Hit limit reached"));
}

/** Such as `line 12: a > b => a >= b (Survived)`. */
function describe({ status, replacement, location: { start, end } }: Mutant, source: string): string {
  const line = source.split("\n")[start.line - 1];
  const original = line?.slice(start.column - 1, end.line === start.line ? end.column - 1 : undefined);
  return `line ${start.line}: ${shortened(original)} => ${shortened(replacement)} (${status})`;
}

function shortened(code = ""): string {
  return code.replace(/\s+/g, " ").slice(0, 100);
}
