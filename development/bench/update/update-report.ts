import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings, type GoalResult } from "../goal";
import type { DEPLOYS, UpdateTimes } from "./update-run";
import { ratio } from "../ratio";

/** Seconds of a deploy without changes, and of the phases of an update. */
export type DeployTimes = UpdateTimes & { readonly unchanged: number };

/** The medians of each command. */
export type UpdateResults = Readonly<Record<keyof typeof DEPLOYS, DeployTimes>>;

const ROWS: Readonly<Record<keyof DeployTimes, string>> = {
  unchanged: "a deploy without changes ends",
  install: "an update: the master has the new version",
  running: "its task runs",
  taskAnswer: "it answers at its own address",
  shopAnswer: "it answers a customer",
  end: "the deploy ends",
};

/** Formats the results as Markdown. */
export function updateTables({ ours, cdktf }: UpdateResults): Pick<Findings, "details"> {
  const rows = (Object.keys(ROWS) as (keyof DeployTimes)[]).map((row) => [
    ROWS[row],
    ...[cdktf, ours].map((times) => ratio(times[row], cdktf.unchanged)),
    (ours[row] / cdktf[row]).toFixed(2),
  ]);
  return {
    details: markdownTable(
      ["time from the command until", "`cdktf deploy`", "`cdktf-mesos deploy`", "ours to cdktf's"],
      rows,
    ),
  };
}

/** Compares the results with the goals of the project. */
export function updateGoals({ ours, cdktf }: UpdateResults): GoalResult[] {
  return [
    atMost(0.4, "times cdktf's time for a deploy without changes", ours.unchanged / cdktf.unchanged),
    atMost(0.6, "times its time until a new version answers", ours.shopAnswer / cdktf.shopAnswer),
    atMost(6, "s more for that than for a deploy without changes", ours.shopAnswer - ours.unchanged),
  ];
}
