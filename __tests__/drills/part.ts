import { keepAllLogs } from "../../tools/simulation/lab/machine-logs";
import { inLab, type LabOptions, type LabPlace } from "../../tools/simulation/lab/run-lab";
import { allPassed, type Outcome, recorder, type Step } from "./outcome";

/** Options of a run of drills. */
export interface RunOptions extends LabOptions {
  /** Number of masters to deploy. */
  readonly masters: number;
  /** Number of agents to deploy. */
  readonly agents: number;
  /** Names of the drills to play; by default all. */
  readonly only?: readonly string[];
  /** Length of the soak, which then has the shipped periods; by default it takes ten minutes with shorter ones. */
  readonly hours?: number;
}

/** Result of a run. */
export interface Run {
  readonly succeeded: boolean;
  readonly outcomes: readonly Outcome[];
}

/** A drill, as `--list` shows it. */
export interface Listed {
  /** Its name for `--only`: lower-case words joined by hyphens. */
  readonly name: string;
  /** Description for people. */
  readonly title: string;
}

/** Drills that are played in one lab. */
export interface Part {
  readonly drills: readonly Listed[];
  readonly play: (options: RunOptions) => Promise<Run>;
}

/** The drills that a run must play. */
export function chosen<T extends Listed>(drills: readonly T[], { only }: Pick<RunOptions, "only">): T[] {
  return drills.filter(({ name }) => only === undefined || only.includes(name));
}

/** A lab in which a part is played, and the record of its steps. */
export interface PartLab extends LabPlace {
  /** The outcomes so far. */
  readonly outcomes: Outcome[];
  readonly step: Step;
  /** Saves the logs of all machines, if a step has failed. */
  readonly keepLogsOfFailure: () => Promise<void>;
}

/** Plays steps in a lab of their own. The run succeeds if all of them pass and nothing is left of the lab. */
export async function playInLab(
  options: LabOptions,
  play: (place: PartLab) => Promise<unknown>,
): Promise<Run> {
  const { source, print } = options;
  const outcomes: Outcome[] = [];
  const succeeded = await inLab(options, async (place) => {
    const keepLogsOfFailure = async () => {
      if (!allPassed(outcomes)) await keepAllLogs(place.lab, source, print);
    };
    await play({ ...place, outcomes, step: recorder(outcomes, print), keepLogsOfFailure });
    return allPassed(outcomes);
  });
  return { succeeded, outcomes };
}
