import type { Medians } from "./comparison";
import { atLeast, atMost, type GoalResult } from "./goal";
import { markdownTable } from "../results/markdown-table";
import type { Measurement } from "./measurement";
import { ratio } from "./ratio";

/** Cost of a synth by the number of agents or tasks, in ascending order. */
export type Curve = ReadonlyMap<number, Measurement>;

/** All measurements of synths. */
export interface SynthResults {
  readonly ways: Medians;
  readonly ourWay: string;
  readonly agents: Curve;
  readonly tasks: Curve;
}

/** Formats the results as Markdown tables. */
export function synthTables({ ways, ourWay, agents, tasks }: SynthResults): string {
  const ours = ways.get(ourWay) as Measurement;
  const rows = [...ways].map(([name, { seconds, peakMiB }]) => [
    name,
    `${(seconds / ours.seconds).toFixed(1)} ×`,
    `${peakMiB.toFixed(0)} MiB`,
    `${(peakMiB / ours.peakMiB).toFixed(1)} ×`,
  ]);
  const [ofAgents, ofTasks] = [agents, tasks].map((curve) => ratio(at(curve, 1000).seconds, ours.seconds));
  return [
    markdownTable(["way", "time, ratio to ours", "peak memory", "memory, ratio to ours"], rows),
    `1000 agents take ${ofAgents} the time of ours, and 1000 \`MesosTask\`s ${ofTasks}.`,
    curveTable("agents", "an agent", agents),
    curveTable("`MesosTask`s", "a task", tasks),
  ].join("\n\n");
}

/** Compares the results with the goals of the project. */
export function synthGoals({ ways, ourWay, agents, tasks }: SynthResults, stockWay: string): GoalResult[] {
  const [ours, stock] = [ways.get(ourWay), ways.get(stockWay)] as [Measurement, Measurement];
  return [
    atLeast(15, "times faster than the stock way", stock.seconds / ours.seconds),
    atLeast(12, "times less memory than the stock way", stock.peakMiB / ours.peakMiB),
    atMost(12, "times the time of 100 agents for 1000", growth(agents)),
    atMost(400, "MiB for 1000 agents", at(agents, 1000).peakMiB),
    atMost(12, "times the time of 100 `MesosTask`s for 1000", growth(tasks)),
    atMost(512, "MiB for 1000 `MesosTask`s", at(tasks, 1000).peakMiB),
  ];
}

function curveTable(things: string, oneOfThem: string, curve: Curve): string {
  const rows = [...curve].map(([count, { seconds, peakMiB }]) => [
    String(count),
    `${seconds.toFixed(2)} s`,
    `${((seconds / count) * 1000).toFixed(1)} ms`,
    `${peakMiB.toFixed(0)} MiB`,
  ]);
  return markdownTable([things, "time", `time ${oneOfThem}`, "peak memory"], rows);
}

function growth(curve: Curve): number {
  return at(curve, 1000).seconds / at(curve, 100).seconds;
}

function at(curve: Curve, count: number): Measurement {
  return curve.get(count) as Measurement;
}
