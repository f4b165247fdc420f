import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { becomesHealthy, printDependents } from "../../../client/cluster/service-control";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import type { SynthOptions } from "../../../client/stacks/current-stacks";
import { print } from "../../../client/terminal/print";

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

/** Waits until the services are healthy, and then prints a line of success. Otherwise it sets the exit code to 1, and returns false. */
export async function reportWhenHealthy({ cluster, services }: Target, success: string): Promise<boolean> {
  for (const service of services) if (!(await becomesHealthy(cluster, service))) return false;
  print(success);
  for (const service of services) await printDependents(cluster, service);
  return true;
}
