import type { Lab } from "../../../simulation/lab/index";
import type { StandInArtifacts } from "../../../simulation/lab/stand-in-artifacts";
import type { Drill } from "../harness";

/** Lab, stand-ins and address range for a refusal. */
export interface RefusalWorld {
  readonly lab: Lab;
  readonly standIns: StandInArtifacts;
  /** Second number of the VPC's range 10.x.0.0/16, which nothing else uses. */
  readonly range: number;
}

/** A fault that keeps a machine from becoming a node, and the report that it must cause. */
export interface Refusal extends Pick<Drill<never>, "name" | "title"> {
  /**
   * Boots machines with this fault.
   *
   * @throws Error when the cause is not reported, or when a machine looks ready or does not finish its boot
   */
  readonly play: (world: RefusalWorld) => Promise<void>;
}
