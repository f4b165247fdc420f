import { atMost, type Findings } from "../goal";

/** One measurement of the launcher. */
export interface Trial {
  readonly kind: "rest" | "speed";
  readonly tasks: number;
  /** The real program. Without it, Mesos is simulated. */
  readonly mesosMaster?: string;
}

/** The cost of a launcher while nothing happens. */
export interface RestFigures {
  /** Of one processor. */
  readonly share: number;
  readonly memoryMiB: number;
}

/** Seconds until all tasks run, and until a killed one runs again. */
export interface SpeedFigures {
  readonly startSec: number;
  readonly restartSec: number;
}

/** All measurements of the launcher. */
export interface LauncherResults {
  /** Whether the speed is that with a real Mesos. */
  readonly isReal: boolean;
  /** `most` is the goal, in percent of one processor. */
  readonly rest: readonly (RestFigures & { readonly tasks: number; readonly most: number })[];
  readonly speed: SpeedFigures & { readonly tasks: number };
}

/** Compares the results with the goals. */
export function launcherFindings({ isReal, rest, speed }: LauncherResults): Findings {
  return {
    text: `The starts use a ${isReal ? "real" : "simulated"} Mesos.`,
    details: rest.map(({ tasks, memoryMiB }) => `${tasks} tasks: ${memoryMiB.toFixed(0)} MiB`).join("\n"),
    goals: [
      ...rest.map(({ tasks, most, share }) =>
        atMost(most, `% of one processor with ${tasks} tasks`, share * 100),
      ),
      ...rest.slice(-1).map(({ tasks, memoryMiB }) => atMost(120, `MiB with ${tasks} tasks`, memoryMiB)),
      atMost(2, "s until a killed task runs again", speed.restartSec),
      atMost(10, `s until ${speed.tasks} tasks run`, speed.startSec),
    ],
  };
}
