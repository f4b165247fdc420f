import type { Owner } from "./owner";
import type { Signature } from "./release-format";

/** One run of Terraform on an application that is updated as a whole. */
export interface ApplicationDeploy {
  readonly name: string;
  /** Identifies the run. It begins with `part-` if the user has named the services to deploy. */
  readonly deploy: string;
  /** For each service, the hash of its declaration. */
  readonly versions: Readonly<Record<string, string>>;
}

/** The parameters for installing either a service or a job. */
export interface DeployOptions {
  /** The stack that is being deployed. */
  readonly owner?: Owner;
  readonly by?: Signature;
  /** The pin on the master that has the newest version of the task. */
  readonly pin?: string;
  /** Pins that take its place, as from `deploy --pull`. */
  readonly pulls?: readonly string[];
  /** Whether the service, or the schedule of the job, stays stopped. */
  readonly staysStopped?: boolean;
}

/** How the masters treat the update of a service. */
export interface ServiceOptions extends DeployOptions {
  /** Its `startTimeoutSec`. Without that, the masters never undo the update by themselves. */
  readonly limitSec?: number;
  /** Whether a version that keeps crashing fails early, even while the old one serves. */
  readonly givesUp?: boolean;
  /** The application with whose other services it is updated. */
  readonly application?: string;
}
