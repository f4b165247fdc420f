/** Restores a disk on AWS from an EBS snapshot. */
import type { DeployedProject } from "../../../client/cluster/deployed-cluster";
import { allowingLoss, volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { makeSnapshot } from "../../../client/cluster/volumes/snapshots";
import { withVolumeLock } from "../../../client/cluster/volumes/volume-lock";
import { withLateStop } from "../../../client/cluster/volumes/volume-users";
import { applyPreservingMachines } from "../../deploy/machines/machine-stack";
import { refuseSnapshotBeforeMigration } from "../../migration";
import { COMMAND, progress } from "../../../client/terminal/print";
import { StackRunner } from "../../../client/terraform/stack-runner";
import type { RestoreOptions, Target } from "./files";

/** Runs Terraform to replace the disk of a volume by one with the data of a snapshot. */
export async function restoreDisk(
  project: DeployedProject,
  { cluster, volume, services }: Target,
  snapshot: string,
  { accept, skipSynth }: RestoreOptions,
): Promise<void> {
  const { name, disk } = volume;
  if (disk === undefined) throw new Error(`${name} is a folder, and only a disk can be made from a snapshot`);
  refuseSnapshotBeforeMigration(cluster);
  if (!disk.kept && !accept) {
    throw new Error(
      `${name} has 'deleteOnRemoval', so its present data would be deleted without a snapshot. ` +
        `To keep it, first run: npx ${COMMAND} backup ${name}. Then add --accept`,
    );
  }
  const stack = StackRunner.open(project.folder, volume.stack ?? project.stack);
  await withVolumeLock(cluster, volume, { kind: "restore" }, (locked) =>
    withLateStop(cluster, services, [locked], async (stop) => {
      const runner = stack.withEnvironment(allowingLoss([volume], snapshot));
      const before = () => (disk.kept ? shortenFinalSnapshot(volume, disk).then(stop) : stop());
      const options = { before, preservesServices: !skipSynth };
      await applyPreservingMachines(runner, { replaced: [disk.address] }, options);
    }),
  );
  await snapshotRestoredDisk(project, name);
}

/** Terraform waits for a snapshot of the old disk while the service is stopped. An earlier snapshot makes that one small. */
async function shortenFinalSnapshot(...snapshot: Parameters<typeof makeSnapshot>): Promise<void> {
  progress("making a snapshot of the present data, while the service goes on");
  try {
    const id = await makeSnapshot(...snapshot);
    progress(`to return to that data later, run: npx ${COMMAND} restore ${snapshot[0].name} ${id}`);
  } catch (error) {
    progress(`${(error as Error).message}; the service will be stopped until AWS has saved the whole disk`);
  }
}

/** `useKeptData` takes the newest snapshot, which would otherwise be the final one of the replaced disk. */
async function snapshotRestoredDisk(project: DeployedProject, name: string): Promise<void> {
  try {
    const volume = volumeNamed(await project.cluster(), name);
    if (!volume.disk?.kept) return;
    progress("making a snapshot of the restored data, while the service runs");
    await makeSnapshot(volume, volume.disk);
  } catch (error) {
    progress(
      `${(error as Error).message}; the newest snapshot may have the replaced data, so run: npx ${COMMAND} backup ${name}`,
    );
  }
}
