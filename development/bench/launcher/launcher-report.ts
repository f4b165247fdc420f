import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings } from "../goal";
import { ratio } from "../ratio";

/** One measurement of one launcher. */
export interface Trial {
  readonly kind: "rest" | "speed";
  /** Otherwise it is the earlier release. */
  readonly isOurs: boolean;
  readonly tasks: number;
  /** The real program. Without it, Mesos is simulated. */
  readonly mesosMaster?: string;
}

/** The cost of a launcher while nothing happens. */
export interface RestFigures {
  /** Of one processor. */
  readonly share: number;
  readonly memoryMiB: number;
  /** How many tasks ran. */
  readonly running: number;
}

/** Seconds until all tasks run, and until a killed one runs again. */
export interface SpeedFigures {
  readonly startSec: number;
  readonly restartSec: number;
}

/** All measurements of both launchers. */
export interface LauncherResults {
  readonly release: string;
  readonly isReal: boolean;
  readonly rest: readonly {
    readonly tasks: number;
    /** The goal, in percent of one processor. */
    readonly most: number;
    readonly ours: RestFigures;
    readonly earlier?: RestFigures;
  }[];
  readonly speed: { readonly tasks: number; readonly ours: SpeedFigures; readonly earlier: SpeedFigures };
}

/** Formats the results as Markdown, and compares them with the goals. */
export function launcherFindings({ release, isReal, rest, speed }: LauncherResults): Findings {
  const restRows = (what: string, format: (figures: RestFigures) => string) =>
    rest.map(({ tasks, ours, earlier }) => [
      `${what}, ${tasks} tasks`,
      earlier === undefined ? "not tried" : format(earlier) + shortfall(earlier, tasks),
      format(ours),
    ]);
  const speedRow = (what: string, figure: keyof SpeedFigures) => [
    what,
    ...[speed.earlier, speed.ours].map((figures) => ratio(figures[figure], speed.earlier[figure])),
  ];
  const rows = [
    ...restRows("one processor at rest", ({ share }) => `${(share * 100).toFixed(1)} %`),
    ...restRows("memory", ({ memoryMiB }) => `${memoryMiB.toFixed(0)} MiB`),
    speedRow("time until a killed task runs again", "restartSec"),
    speedRow(`time until ${speed.tasks} tasks run`, "startSec"),
  ];
  return {
    text: [
      `The last two rows are with a ${isReal ? "real" : "simulated"} Mesos.`,
      markdownTable(["figure", `the scripts of ${release}`, "now"], rows),
    ].join("\n\n"),
    verdicts: [
      ...rest.map(({ tasks, most, ours }) =>
        atMost(most, `% of one processor with ${tasks} tasks`, ours.share * 100),
      ),
      ...rest.slice(-1).map(({ tasks, ours }) => atMost(120, `MiB with ${tasks} tasks`, ours.memoryMiB)),
      atMost(2, "s until a killed task runs again", speed.ours.restartSec),
      atMost(10, `s until ${speed.tasks} tasks run`, speed.ours.startSec),
    ],
  };
}

function shortfall({ running }: RestFigures, tasks: number): string {
  return running < tasks ? ` (only ${running} ran)` : "";
}
