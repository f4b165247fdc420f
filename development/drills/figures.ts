import { availableParallelism, loadavg, totalmem } from "node:os";
import { DEFAULT_SYSTEM } from "../../tools/simulation/lab/systems";
import type { Outcome } from "../../__tests__/drills/outcome";
import type { Listed, Part, RunOptions } from "../../__tests__/drills/part";

/** Default number of masters, and of agents. */
export const DEFAULT_COUNT = 3;

/** Drills whose figures the manual has, because its promises rest on them, by their parts. */
export const RECORDED_DRILLS: Readonly<Record<string, readonly string[]>> = {
  drills: ["leader-killed", "leader-loses-power", "leader-cut-off", "all-lose-power"],
  changes: ["all-renewed"],
  volumes: ["disks-machine-lost"],
  routes: ["route-update", "route-bad-update", "route-crash", "route-drain", "route-reboot", "route-leader"],
  jobs: ["job-series"],
};

type Setup = Pick<RunOptions, "masters" | "agents" | "system" | "programs">;

/** A run of a part in which all steps have passed. */
export interface PassedRun {
  /** Name of the part. */
  readonly name: string;
  readonly drills: Part["drills"];
  readonly outcomes: readonly Outcome[];
  readonly setup: Setup;
}

/**
 * Replaces the rows of a part in the manual's table of figures. The first of them describes the run, and the others begin with an
 * empty cell. The page stays as it is if the run has none of the recorded drills.
 *
 * @throws Error if the page has no rows for the part
 */
export function withFigures(page: string, { name, drills, outcomes, setup }: PassedRun): string {
  const recorded = drills.filter((drill) => RECORDED_DRILLS[name]?.includes(drill.name));
  const run = `\`${[name, ...flags(setup)].join(" ")}\`, ${machine()} `;
  const rows = outcomes
    .filter(({ title }) => recorded.some((drill) => isOf(drill, title)))
    .map(({ title, seconds }, index) => `| ${index === 0 ? run : ""}| ${title} | ${seconds.toFixed(0)} |\n`);
  if (rows.length === 0) return page;
  const old = new RegExp(`^\\| \`${name}\\b[^\`]*\`, .*\\n(?:\\| \\| .*\\n)*`, "m");
  if (!old.test(page)) throw new Error(`the table of figures must have a row for '${name}'; add one`);
  return page.replace(old, () => rows.join(""));
}

/** Some parts add figures to the title of a drill. */
function isOf({ title }: Listed, outcomeTitle: string): boolean {
  return outcomeTitle === title || outcomeTitle.startsWith(`${title}: `);
}

/** The options that differ from their defaults. */
function flags({ masters, agents, system = DEFAULT_SYSTEM, programs }: Setup): string[] {
  return [
    ...(masters === DEFAULT_COUNT ? [] : [`--masters ${masters}`]),
    ...(agents === DEFAULT_COUNT ? [] : [`--agents ${agents}`]),
    ...(system === DEFAULT_SYSTEM ? [] : [`--system ${system}`]),
    ...(programs === undefined ? [] : ["--programs"]),
  ];
}

function machine(): string {
  return `${availableParallelism()} cores, ${Math.round(totalmem() / 2 ** 30)} GiB, load ${loadavg()[1]?.toFixed(0)}`;
}
