import type { Lab } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import type { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { type Drill, DRILLS } from "../cluster";
import type { RunOptions } from "../part";

/** Steps that build on each other, by their titles, and the project that they deploy. */
export interface Steps {
  readonly project: SimulatedProject<Lab>;
  readonly steps: Readonly<Record<string, () => Promise<unknown>>>;
}

/** A drill that needs a lab of its own. */
export interface Upgrade {
  readonly name: string;
  readonly title: string;
  readonly start: (place: LabPlace, options: RunOptions) => Promise<Steps>;
}

/** Names, and connections between containers of different machines. */
export const TRAFFIC = DRILLS.find(({ name }) => name === "traffic") as Drill;
