/** The commands that work on a cluster before its migration. They look at it, reach its machines, and save or restore its data. */
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { COMMAND } from "../../client/terminal/print";

const WORKING = ["status", "ssh", "cp", "backup", "restore", "recover", "accept-host-key", "lost-machines"];

/** These decide by the states, or are the migration. */
const OF_PROJECT = ["deploy", "diff", "destroy", "upgrade"];

/** Says that a cluster is not migrated yet, and how to do that. */
export function migrationAdvice({ migration, otherProject }: DeployedCluster): string {
  if (migration === "unfinished") return unfinishedAdvice();
  const where = otherProject === undefined ? "" : ` in ${otherProject}, and then here`;
  return `the cluster is still in the format of an earlier release; to migrate it, run${where}: npx ${COMMAND} deploy`;
}

/** @param project the folder of the project that has begun the migration, if that is another one */
export function unfinishedAdvice(project?: string): string {
  const where = project === undefined ? "" : ` in ${project}`;
  return `the migration has not finished; to continue it, run${where}: npx ${COMMAND} deploy`;
}

/** @throws Error if the command needs a migrated cluster, and this one is not */
export function refuseBeforeMigration(cluster: DeployedCluster, command: string | undefined): void {
  if (cluster.migration !== "due" || command === undefined || [...WORKING, ...OF_PROJECT].includes(command))
    return;
  throw new Error(
    `${migrationAdvice(cluster)}\nThat shows its plan and asks first. Until then, these commands work: ${WORKING.join(", ")} and destroy`,
  );
}

/** @throws Error with the fix, unless the cluster is migrated. Terraform replaces the disk, and its plan would stop at the gate */
export function refuseSnapshotBeforeMigration(cluster: DeployedCluster): void {
  if (cluster.migration === undefined) return;
  const fix =
    cluster.migration === "due"
      ? "Or install the release that has deployed the cluster again, restore with it, and then upgrade."
      : "If a service of this volume does not start, take it out of your program for that deploy, and keep the volume.";
  throw new Error(
    `a disk can be made from a snapshot only after the migration, and ${migrationAdvice(cluster)}\n${fix}`,
  );
}
