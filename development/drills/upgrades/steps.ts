import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { type Drill, DRILLS } from "../cluster";
import type { Listed, RunOptions } from "../part";

/** Steps that build on each other, by their titles. */
export type Steps = Readonly<Record<string, () => Promise<unknown>>>;

/** A drill that needs a lab of its own. */
export interface Upgrade extends Listed {
  readonly start: (place: LabPlace, options: RunOptions) => Promise<Steps>;
}

/** Names, and connections between containers of different machines. */
export const TRAFFIC = DRILLS.find(({ name }) => name === "traffic") as Drill;
