import type { DeployedCluster } from "../cluster-client/deployed-cluster";

/** A project with a deployed cluster. */
export interface DeployedProject {
  readonly folder: string;
  /** Stack with the machines. */
  readonly stack: string;
  /** Finds the cluster, whose addresses change with its machines. */
  readonly cluster: () => Promise<DeployedCluster>;
}
