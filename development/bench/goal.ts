import { markdownTable } from "../results/markdown-table";

/** A goal, the result, and whether it meets the goal. */
export interface GoalResult {
  readonly goal: string;
  readonly reached: string;
  readonly met: boolean;
}

/** Results of one part of the benchmark. */
export interface Findings {
  /** Results for the manual beside those of the goals, as Markdown. */
  readonly text?: string;
  /** Further figures, which are printed but not written into the manual. */
  readonly details?: string;
  readonly goals: readonly GoalResult[];
  /** Pictures that the text shows, by their file names beside the page. */
  readonly pictures?: Readonly<Record<string, string>>;
}

/** A goal that is met by this value or a greater one. */
export function atLeast(goal: number, what: string, value: number): GoalResult {
  return { goal: `at least ${goal} ${what}`, reached: figure(value), met: value >= goal };
}

/** A goal that is met by this value or a smaller one. */
export function atMost(goal: number, what: string, value: number): GoalResult {
  return { goal: `at most ${goal} ${what}`, reached: figure(value), met: value <= goal };
}

/** The goals' results as a Markdown table. */
export function goalTable(list: readonly GoalResult[]): string {
  return markdownTable(
    ["goal", "reached", "met"],
    list.map(({ goal, reached, met }) => [goal, reached, met ? "yes" : "NO"]),
  );
}

/** Formats a value. Small ones get two decimals, so that one that just misses its goal does not look as if it met it. */
function figure(value: number): string {
  return value.toFixed(value < 10 ? 2 : 1);
}
