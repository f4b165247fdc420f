import type { LabOptions } from "../../tools/simulation/lab/run-lab";
import type { Outcome } from "./outcome";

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

/** Drills that are played in one lab. */
export interface Part {
  readonly drills: readonly { readonly name: string; readonly title: string }[];
  readonly play: (options: RunOptions) => Promise<Run>;
}

/** The drills that a run must play. */
export function chosen<T extends { readonly name: string }>(
  drills: readonly T[],
  { only }: Pick<RunOptions, "only">,
): T[] {
  return drills.filter(({ name }) => only === undefined || only.includes(name));
}
