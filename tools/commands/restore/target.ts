import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import type { DeployedVolume } from "../../cluster-client/volumes/deployed-volumes";
import type { SynthOptions } from "../../stacks/current-stacks";

/** A volume to restore, and the services that use it. */
export interface Target {
  readonly cluster: DeployedCluster;
  readonly volume: DeployedVolume;
  readonly services: readonly string[];
}

/** Options of the `restore` command. */
export interface RestoreOptions extends SynthOptions {
  /** Repository of restic. */
  readonly from?: string;
  /** Replace a disk of which AWS makes no snapshot. */
  readonly accept?: boolean;
  readonly list?: boolean;
  readonly undo?: boolean;
  readonly autoApprove?: boolean;
}
