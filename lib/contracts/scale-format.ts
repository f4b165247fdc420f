import type { LoadPolicy } from "./task-spec";

/** A choice of the number of replicas. Masters take the latest from each other. */
export interface Choice {
  readonly replicas: number;
  /** In seconds since 1970, and later than the choice before, whatever the clocks say. It is 0 until the first change. */
  readonly at: number;
  /** For `events`, like `from 2 to 3 replicas: by hand`. */
  readonly reason?: string;
}

/** The number of replicas of a service that was scaled by hand or scales by load. */
export interface Scale extends Choice {
  /** The number of replicas that the last deploy has installed. With a policy, that is the maximum. */
  readonly declared: number;
  readonly policy?: LoadPolicy;
}
