import { markdownTable } from "../../results/markdown-table";
import { atLeast, atMost, type Findings } from "../goal";
import { SIZE } from "../large-cluster";
import { median } from "../median";
import { ratio } from "../ratio";

const TITLES = { enforce: "`ENFORCE`", report: "`REPORT`", mixed: "half of each" };

/** The protection of the tasks. */
export type Setting = keyof typeof TITLES;

/** Measurements in one setting. */
export interface SettingFigures {
  /** Seconds from each change until the agent's kernel has it. */
  readonly linkSec: readonly number[];
  readonly startSec: readonly number[];
  /** Shares of one processor at rest. */
  readonly launcher: number;
  readonly agent: number;
  /** The launcher's, after the changes. */
  readonly memoryMiB: number;
}

/** Bits per second of two transfers, one right after the other. */
export interface Pair {
  readonly withRules: number;
  readonly without: number;
}

/** All transfers with one MTU. */
export interface Transfers {
  readonly mtu: number;
  readonly pairs: readonly Pair[];
}

export interface IsolationFigures {
  readonly agents: number;
  readonly transfers: readonly Transfers[];
  readonly settings: Readonly<Record<Setting, SettingFigures>>;
}

const ratiosOf = (pairs: readonly Pair[]) =>
  pairs.map(({ withRules, without }) => withRules / without).sort((a, b) => a - b);
const percent = (share: number) => `${(share * 100).toFixed(1)} %`;
const spread = (all: readonly number[], baseline: readonly number[]) =>
  [median(all), Math.max(...all)].map((one) => ratio(one, median(baseline))).join(", ");
const listed = (all: readonly number[]) => all.map((one) => one.toFixed(2)).join(" ");

/** The table and goals of the isolation. */
export function isolationReport({ agents, transfers, settings }: IsolationFigures): Findings {
  const modes = (Object.keys(TITLES) as Setting[]).map((one) => settings[one]);
  const row = (what: string, format: (figures: SettingFigures) => string) => [what, ...modes.map(format)];
  const most = (figure: (figures: SettingFigures) => number) => Math.max(...modes.map(figure));
  const table = [
    `${SIZE} tasks run on ${agents} agents.`,
    markdownTable(
      ["figure", ...Object.values(TITLES)],
      [
        row("a new link: median, worst", ({ linkSec }) => spread(linkSec, settings.report.linkSec)),
        row("a task starts: median, worst", ({ startSec }) => spread(startSec, settings.report.startSec)),
        row("launcher at rest", ({ launcher }) => percent(launcher)),
        row("memory of the launcher", ({ memoryMiB }) => `${memoryMiB.toFixed(0)} MiB`),
        row("`mesos-network` at rest", ({ agent }) => percent(agent)),
      ],
    ),
  ].join("\n\n");
  return {
    details: [
      `${table}\n`,
      ...transfers.map(({ mtu, pairs }) => {
        const gigabits = median(pairs.map(({ without }) => without)) / 1e9;
        return `MTU ${mtu}: ${gigabits.toFixed(1)} Gbit/s without rules; ratios ${listed(ratiosOf(pairs))}`;
      }),
      ...Object.entries(settings).map(
        ([mode, { linkSec, startSec }]) =>
          `Seconds in ${mode}: links ${listed(linkSec)}; starts ${listed(startSec)}`,
      ),
    ].join("\n"),
    goals: [
      ...transfers.map(({ mtu, pairs }) =>
        atLeast(0.95, `times the throughput without rules, at MTU ${mtu}`, median(ratiosOf(pairs))),
      ),
      atMost(
        1,
        "s for the slowest new link",
        most(({ linkSec }) => Math.max(...linkSec)),
      ),
      atMost(
        1,
        "s for the slowest start",
        most(({ startSec }) => Math.max(...startSec)),
      ),
      atMost(10, "% of one processor for the launcher", most(({ launcher }) => launcher) * 100),
      atMost(
        120,
        "MiB for the launcher",
        most(({ memoryMiB }) => memoryMiB),
      ),
    ],
  };
}
