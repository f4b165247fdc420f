import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings, type Verdict } from "../goal";
import { median } from "../median";
import { ratio } from "../ratio";
import type { NpxTimes } from "./npx";
import { BASELINE, GOAL_LATENCY, type SideName, type SideStep, VOLUME_STEPS } from "./selection";
import type { Outcome } from "./steps";
import type { Disruption } from "./traffic";

/** One run of a step. */
export interface Sample extends Outcome {
  readonly side: SideName;
  readonly step: SideStep;
  readonly latency: number;
  readonly logins: number;
}

const COLUMNS: Readonly<Record<SideName, string>> = { docker: "Compose", [BASELINE]: BASELINE, now: "now" };

const ROWS: Readonly<Record<SideStep, string>> = {
  first: "the first deploy",
  unchanged: "a deploy without changes",
  ps: "`ps`",
  logs: "`logs`",
  exec: "`exec true`",
  variable: "a changed variable",
  source: "a changed source file",
  restart: "`restart`",
  "volume-update": "the longest wait in an update with a volume",
  "volume-restart": "the longest wait in a restart with a volume",
};

/** The greatest allowed ratio of our time to that of another side. */
const TIME_GOALS: readonly (readonly [SideStep, number, SideName])[] = [
  ["ps", 1, "docker"],
  ["logs", 1, "docker"],
  ["exec", 1, "docker"],
  ["variable", 0.5, BASELINE],
  ["source", 0.5, BASELINE],
  ["restart", 0.3, BASELINE],
  ["volume-update", 0.4, BASELINE],
  ["volume-restart", 0.4, BASELINE],
];

/** The tables, and the verdicts of those goals whose figures were measured. */
export function composeFindings(samples: readonly Sample[], npx?: NpxTimes): Findings {
  const latencies = valuesOf(samples, "latency").sort((a, b) => a - b);
  const tables = (format: Format): string[] => [
    ...latencies.map((latency) => timeTable(samples, latency, format)),
    ...(npx ? [npxTable(npx, format)] : []),
  ];
  return {
    text: [...tables(ratio), ...requestTable(samples)].join("\n\n"),
    details: tables((seconds) => `${seconds.toFixed(2)} s`).join("\n\n"),
    verdicts: [
      ...sideVerdicts(where(samples, "latency", GOAL_LATENCY)),
      ...(npx
        ? [atMost(0.4, "times cdktf's time for a deploy without changes through npx", npx.ours / npx.cdktf)]
        : []),
    ],
  };
}

type Format = (seconds: number, baseline: number) => string;

/** The baseline of each row is its first side. */
function timeTable(all: readonly Sample[], latency: number, format: Format): string {
  const samples = where(all, "latency", latency);
  const sides = valuesOf(samples, "side");
  const rows = valuesOf(samples, "step").map((step) => {
    const cells = sides.map((side) => runsOf(samples, step, side));
    const times = cells.map(secondsOf);
    return [
      ROWS[step],
      ...times.map((time) => format(time, times[0] ?? time)),
      cells.map(loginsOf).join(" / "),
    ];
  });
  return markdownTable([`at ${latency} ms`, ...sides.map((side) => COLUMNS[side]), "logins of each"], rows);
}

function requestTable(all: readonly Sample[]): string[] {
  const samples = all.filter(({ disruption }) => disruption);
  const rows = valuesOf(samples, "latency").flatMap((latency) =>
    valuesOf(samples, "side").map((side) => {
      const runs = where(where(samples, "latency", latency), "side", side);
      const counts = (["requests", "failed", "twice"] as const).map((count) => `${total(runs, count)}`);
      return [`${COLUMNS[side]} at ${latency} ms`, ...counts];
    }),
  );
  return rows.length > 0
    ? [markdownTable(["updates and restarts with a volume", "requests", "failed", "served twice"], rows)]
    : [];
}

function npxTable(times: NpxTimes, format: Format): string {
  const cell = (seconds: number): string => format(seconds, times.cdktf);
  const row = (name: string, cdktf: number, ours: number): string[] => [
    name,
    cell(cdktf),
    cell(ours),
    (ours / cdktf).toFixed(2),
  ];
  return markdownTable(
    ["a deploy without changes in a clone, at 0 ms", "`cdktf`", "`cdktf-mesos`", "ours to cdktf's"],
    [
      row("through npx", times.cdktf, times.ours),
      row("called directly", times.cdktfDirect, times.oursDirect),
      ["npx's share", "", cell(times.inClone), ""],
      ["npx's share in a project instead", "", cell(times.inProject), ""],
    ],
  );
}

function sideVerdicts(samples: readonly Sample[]): Verdict[] {
  const compare = (step: SideStep, goal: number, other: SideName, figure: "time" | "logins"): Verdict[] => {
    const [ours, theirs] = [runsOf(samples, step, "now"), runsOf(samples, step, other)];
    if (ours.length === 0 || theirs.length === 0) return [];
    const of = figure === "time" ? secondsOf : loginsOf;
    return [
      atMost(goal, `times the ${figure} of ${COLUMNS[other]} for ${ROWS[step]}`, of(ours) / of(theirs)),
    ];
  };
  const disrupted = VOLUME_STEPS.flatMap((step) => runsOf(samples, step, "now"));
  const none = (count: keyof Disruption, goal: string): Verdict => ({
    goal,
    reached: `${total(disrupted, count)} of ${total(disrupted, "requests")}`,
    met: total(disrupted, count) === 0,
  });
  return [
    ...compare("first", 0.5, BASELINE, "logins"),
    ...TIME_GOALS.flatMap((goal) => compare(...goal, "time")),
    ...(disrupted.length > 0
      ? [none("failed", "no request fails"), none("twice", "no request is served twice")]
      : []),
  ];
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

function runsOf(samples: readonly Sample[], step: SideStep, side: SideName): Sample[] {
  return where(where(samples, "step", step), "side", side);
}

function where<Key extends keyof Sample>(samples: readonly Sample[], key: Key, value: Sample[Key]): Sample[] {
  return samples.filter((sample) => sample[key] === value);
}

function valuesOf<Key extends keyof Sample>(samples: readonly Sample[], key: Key): Sample[Key][] {
  return [...new Set(samples.map((sample) => sample[key]))];
}
