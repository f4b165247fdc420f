import { markdownTable } from "../../results/markdown-table";
import { type Findings, type GoalResult } from "../goal";
import { median } from "../median";
import { ratio } from "../ratio";
import { type SideName, type Step } from "./selection";
import type { Outcome } from "./steps";
import type { Disruption } from "./traffic";

/** One run of a step. */
export interface Sample extends Outcome {
  readonly side: SideName;
  readonly step: Step;
  readonly latency: number;
  readonly logins: number;
}

const COLUMNS: Readonly<Record<SideName, string>> = {
  docker: "Compose",
  persist: "`ControlPersist`",
  ours: "ours",
};

const ROWS: Readonly<Record<Step, string>> = {
  first: "the first deploy",
  unchanged: "a deploy without changes",
  ps: "`ps`",
  logs: "`logs`",
  exec: "`exec true`",
  variable: "a changed variable answers",
  source: "a changed source file answers",
  restart: "`restart`",
  scale: "`scale web=2`",
  "volume-update": "the longest wait in an update with a volume",
  "volume-restart": "the longest wait in a restart with a volume",
};

/** The greatest allowed ratio of our time to that of Compose, by the round trip in milliseconds. */
const GOALS: Readonly<Partial<Record<Step, Readonly<Record<number, number>>>>> = {
  unchanged: { 0: 2, 100: 0.5 },
  ps: { 0: 1, 100: 0.5 },
  logs: { 0: 1, 100: 0.5 },
  exec: { 0: 1, 100: 0.5 },
  variable: { 0: 2, 100: 0.5 },
  source: { 0: 1.5, 100: 0.3 },
  restart: { 0: 1.5, 100: 1 },
};

/** The tables, and the results of those goals whose figures were measured. */
export function composeFindings(samples: readonly Sample[]): Findings {
  const latencies = valuesOf(samples, "latency").sort((a, b) => a - b);
  return {
    text: [...ratioTable(samples, latencies), ...requestTable(samples)].join("\n\n"),
    details: latencies.map((latency) => secondsTable(samples, latency)).join("\n\n"),
    goals: [...timeGoals(samples, latencies), ...requestGoals(samples)],
  };
}

/** A row of the tables: its title, and its figure for some runs of its step. */
type Row = readonly [step: Step, title: string, seconds: (runs: readonly Sample[]) => number];

function rowsOf(samples: readonly Sample[]): Row[] {
  const ended = (runs: readonly Sample[]): number => median(runs.map((one) => one.ended ?? NaN));
  return valuesOf(samples, "step").flatMap((step): Row[] => [
    [step, ROWS[step], secondsOf],
    ...(step === "variable" ? [[step, "that deploy ends", ended] as const] : []),
  ]);
}

/** The first deploy is left out, because ours also installs the cluster. */
function ratioTable(samples: readonly Sample[], latencies: readonly number[]): string[] {
  const sides = valuesOf(samples, "side");
  if (!sides.includes("docker")) return [];
  const columns = latencies.flatMap((latency) =>
    sides.filter((side) => side !== "docker").map((side) => ({ latency, side })),
  );
  const rows = rowsOf(samples.filter(({ step }) => step !== "first")).map(([step, title, seconds]) => [
    title,
    ...columns.map(({ latency, side }) => {
      const runs = where(samples, "latency", latency);
      return ratio(seconds(runsOf(runs, step, side)), seconds(runsOf(runs, step, "docker")));
    }),
  ]);
  const titles = columns.map(({ latency, side }) => `${COLUMNS[side]}, ${latency} ms`);
  return [markdownTable(["time, to that of Compose", ...titles], rows)];
}

function secondsTable(all: readonly Sample[], latency: number): string {
  const samples = where(all, "latency", latency);
  const sides = valuesOf(samples, "side");
  const rows = rowsOf(samples).map(([step, title, seconds]) => {
    const cells = sides.map((side) => runsOf(samples, step, side));
    return [title, ...cells.map((runs) => `${seconds(runs).toFixed(2)} s`), cells.map(loginsOf).join(" / ")];
  });
  return markdownTable([`at ${latency} ms`, ...sides.map((side) => COLUMNS[side]), "logins"], rows);
}

function requestTable(all: readonly Sample[]): string[] {
  const samples = all.filter(({ disruption }) => disruption);
  const rows = valuesOf(samples, "side").map((side) => [
    COLUMNS[side],
    ...(["requests", "failed", "twice"] as const).map(
      (count) => `${total(where(samples, "side", side), count)}`,
    ),
  ]);
  return rows.length > 0
    ? [markdownTable(["updates and restarts with a volume", "requests", "failed", "served twice"], rows)]
    : [];
}

/** A step meets its goal only if it does so at each latency. */
function timeGoals(samples: readonly Sample[], latencies: readonly number[]): GoalResult[] {
  return valuesOf(samples, "step").flatMap((step) => {
    const results = latencies.flatMap((latency) => {
      const [goal, runs] = [GOALS[step]?.[latency], where(samples, "latency", latency)];
      const [ours, theirs] = [runsOf(runs, step, "ours"), runsOf(runs, step, "docker")];
      if (goal === undefined || ours.length === 0 || theirs.length === 0) return [];
      return { goal, reached: secondsOf(ours) / secondsOf(theirs) };
    });
    if (results.length === 0) return [];
    return {
      goal: `${ROWS[step]}: at most ${results.map(({ goal }) => goal).join(" / ")} ×`,
      reached: results.map(({ reached }) => reached.toFixed(2)).join(" / "),
      met: results.every(({ goal, reached }) => reached <= goal),
    };
  });
}

function requestGoals(samples: readonly Sample[]): GoalResult[] {
  const runs = where(samples, "side", "ours").filter(({ disruption }) => disruption);
  const none = (count: keyof Disruption, goal: string): GoalResult => ({
    goal,
    reached: `${total(runs, count)} of ${total(runs, "requests")}`,
    met: total(runs, count) === 0,
  });
  return runs.length > 0
    ? [none("failed", "no request fails"), none("twice", "no request is served twice")]
    : [];
}

/** The median of all rounds, but for a longest wait their worst. */
function secondsOf(runs: readonly Sample[]): number {
  const times = runs.map(({ seconds }) => seconds);
  return runs[0]?.disruption ? Math.max(...times) : median(times);
}

function loginsOf(runs: readonly Sample[]): number {
  return Math.max(...runs.map(({ logins }) => logins));
}

function total(runs: readonly Sample[], count: keyof Disruption): number {
  return runs.reduce((sum, { disruption }) => sum + (disruption?.[count] ?? 0), 0);
}

function runsOf(samples: readonly Sample[], step: Step, side: SideName): Sample[] {
  return where(where(samples, "step", step), "side", side);
}

function where<Key extends keyof Sample>(samples: readonly Sample[], key: Key, value: Sample[Key]): Sample[] {
  return samples.filter((sample) => sample[key] === value);
}

function valuesOf<Key extends keyof Sample>(samples: readonly Sample[], key: Key): Sample[Key][] {
  return [...new Set(samples.map((sample) => sample[key]))];
}
