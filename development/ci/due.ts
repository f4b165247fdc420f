/** Decides from the record which stages must run. */
import { dirname } from "node:path";
import type { Clone } from "./clone";
import type { Rows } from "./record";
import { type Stage, STAGE_SECONDS } from "./stage";
import { matching, TEST_FILE } from "./test-files";

const DRILLS = "__tests__/drills";

/**
 * The stages that a release still needs, each with the reason. A stage must have passed on the commit that set the version or on a later
 * one, and nothing that it covers may have changed since.
 */
export function dueStages(stages: readonly Stage[], rows: Rows, clone: Clone): Map<string, string> {
  const version = clone.versionCommit();
  const tests = clone.testFiles();
  const reasonFor = (stage: Stage): string | undefined => {
    const row = rows.get(stage.name);
    if (row === undefined) return "it has never been recorded";
    if (row.result !== "passed") return "it has failed";
    if (!clone.isAncestor(row.commit, "HEAD")) return "its commit is no ancestor of HEAD";
    if (!clone.isAncestor(version, row.commit)) return `it ran before ${version.slice(0, 8)} set the version`;
    const [first, ...more] = clone.changedSince(row.commit).filter(coveredBy(stage, tests));
    return (
      first &&
      (more.length > 0 ? `${more.length + 1} files have changed, such as ${first}` : `${first} has changed`)
    );
  };
  const due = new Map<string, string>();
  for (const stage of stages) {
    const reason = reasonFor(stage);
    if (reason !== undefined) due.set(stage.name, reason);
  }
  return due;
}

function coveredBy({ tier, covers = [], steps }: Stage, tests: readonly string[]): (file: string) => boolean {
  if (tier === "gate") return () => true;
  const own = steps.flatMap(({ files = [] }) => matching(files, tests));
  // Drills use each other's helpers.
  const withHelpers = own
    .map((file) => (file.startsWith(`${DRILLS}/`) ? DRILLS : dirname(file)))
    .filter((folder) => folder !== "__tests__");
  const isIn = (file: string) => (path: string) => `${file}/`.startsWith(`${path}/`);
  return (file) =>
    covers.some(isIn(file)) || (TEST_FILE.test(file) ? own.includes(file) : withHelpers.some(isIn(file)));
}

/** A stage outside the gate. */
export interface Waiting {
  readonly stage: Stage;
  /** The date of its row, or empty if it has none that has passed. */
  readonly since: string;
  /** How long it took then, or else the most that it may take. */
  readonly seconds: number;
}

/** The stages outside the gate, beginning with the one that has waited longest for a run. */
export function longestWaiting(stages: readonly Stage[], rows: Rows): Waiting[] {
  // A stage that keeps failing must not starve the others.
  const lastRun = ({ stage }: Waiting): string => rows.get(stage.name)?.date ?? "";
  return stages
    .filter(({ tier }) => tier !== "gate")
    .map((stage) => {
      const row = rows.get(stage.name);
      return row?.result === "passed"
        ? { stage, since: row.date, seconds: row.elapsed }
        : { stage, since: "", seconds: STAGE_SECONDS };
    })
    .sort((a, b) => lastRun(a).localeCompare(lastRun(b)));
}
