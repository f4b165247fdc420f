import { availableParallelism, loadavg, totalmem } from "node:os";
import { DEFAULT_SYSTEM } from "../../tools/simulation/lab/systems";
import { markdownTable } from "../results/markdown-table";
import type { Outcome } from "./outcome";
import type { Listed, Part, RunOptions } from "./part";

/** Default number of masters, and of agents. */
export const DEFAULT_COUNT = 3;

/** Drills whose figures the manual records, because its promises rest on them. */
export const RECORDED_DRILLS: readonly string[] = [
  ...["leader-killed", "leader-loses-power", "leader-cut-off", "all-lose-power"],
  ...["route-update", "route-bad-update", "route-crash", "route-drain", "route-reboot", "route-leader"],
  ...["all-renewed", "disks-machine-lost", "job-series"],
];

type Setup = Pick<RunOptions, "masters" | "agents" | "system" | "programs">;

/** Results of a run as Markdown, for the manual: a summary, and a row for each recorded drill and each failure. */
export function resultsTable(outcomes: readonly Outcome[], drills: Part["drills"], setup: Setup): string {
  const recorded = drills.filter(({ name }) => RECORDED_DRILLS.includes(name));
  const rows = outcomes
    .filter(({ title, failure }) => failure !== undefined || recorded.some((one) => isOf(one, title)))
    .map(({ title, seconds, failure }) => [title, failure === undefined ? seconds.toFixed(0) : "FAILED"]);
  const passed = outcomes.filter(({ failure }) => failure === undefined).length;
  const summary = `Last run (${[...flags(setup), machine()].join(", ")}): ${passed} of ${outcomes.length} steps passed.`;
  return rows.length === 0 ? summary : `${summary}\n\n${markdownTable(["drill", "seconds"], rows)}`;
}

/** Some parts add figures to the title of a drill. */
function isOf({ title }: Listed, outcomeTitle: string): boolean {
  return outcomeTitle === title || outcomeTitle.startsWith(`${title}: `);
}

/** The options that differ from their defaults. */
function flags({ masters, agents, system = DEFAULT_SYSTEM, programs }: Setup): string[] {
  const given = [
    ...(masters === DEFAULT_COUNT ? [] : [`--masters ${masters}`]),
    ...(agents === DEFAULT_COUNT ? [] : [`--agents ${agents}`]),
    ...(system === DEFAULT_SYSTEM ? [] : [`--system ${system}`]),
    ...(programs === undefined ? [] : ["--programs"]),
  ];
  return given.length === 0 ? [] : [`\`${given.join(" ")}\``];
}

function machine(): string {
  return `${availableParallelism()} cores, ${Math.round(totalmem() / 2 ** 30)} GiB, load ${loadavg()[1]?.toFixed(1)}`;
}
