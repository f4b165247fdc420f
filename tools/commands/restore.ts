import { existsSync } from "node:fs";
import { Command } from "commander";
import { deployedProject, owningMachines, synthesizedProject } from "../cluster-client/chosen-cluster";
import type { DeployedCluster, DeployedProject } from "../cluster-client/deployed-cluster";
import { skipSynthOption } from "../command-line/synth-option";
import { applyKeepingMachines } from "../deploy/machines/machine-stack";
import { replicasOf } from "../cluster-client/replicas";
import { becomesHealthy, printDependents } from "../cluster-client/service-control";
import { synthesizeOnce, type SynthOptions } from "../stacks/current-stacks";
import { StackRunner } from "../terraform/stack-runner";
import { allowingLoss, type DeployedVolume, volumeNamed } from "../cluster-client/volumes/deployed-volumes";
import { repositoryFor, Restic } from "../cluster-client/volumes/restic";
import { makeSnapshot } from "../cluster-client/volumes/snapshots";
import { switchData, unpack } from "../cluster-client/volumes/volume-data";
import { startUsers, stopUsers, usersOf } from "../cluster-client/volumes/volume-users";
import { clusterHelp } from "../command-line/help";
import { COMMAND } from "../terminal/command-name";
import { print, progress } from "../terminal/print";

/** Options of the `restore` command. */
interface RestoreOptions extends SynthOptions {
  /** Repository of restic. */
  readonly from?: string;
  /** Replace a disk of which AWS makes no snapshot. */
  readonly accept?: boolean;
}

const HELP = `
A running job that uses the volume is ended, and new runs wait. With restic, the
old data stays as data.before-TIME, until you delete it or replace an agent on
AWS that has it in a folder.

With a snapshot, AWS keeps a final snapshot of the old disk. This command takes
another before it stops the services, so that the final one is fast. At the end
it takes one of the restored disk, so that the newest snapshot has the restored
data. With deleteOnRemoval there are none.
${clusterHelp("the data is restored", "the data is restored, but a service did not become healthy")}`;

export const command: Command = new Command("restore")
  .description("Give a volume the data of a backup, and restart its services.")
  .argument("<volume>", "its full name, as status lists it")
  .argument("[backup]", "id of a snapshot in AWS, or of a backup in restic (default: its newest in restic)")
  .option("--from <repository>", "repository of restic (default for folders: RESTIC_REPOSITORY)")
  .option("--accept", "replace a disk with deleteOnRemoval, of which no snapshot is made")
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action((name: string, id: string | undefined, options: RestoreOptions) =>
    restore(
      id?.startsWith("snap-") ? owningMachines(synthesizedProject(options)) : deployedProject(),
      name,
      id,
      options,
    ),
  );

/**
 * Gives a volume the data of a backup. The exit code is 1 if one of its services is not healthy in time then.
 *
 * @param backup id of a snapshot in AWS or of a backup in restic; by default the newest in restic
 */
export async function restore(
  project: DeployedProject,
  name: string,
  backup: string | undefined,
  options: RestoreOptions,
): Promise<void> {
  const cluster = await project.cluster();
  const volume = volumeNamed(cluster, name);
  provideUploads(project, volume, options);
  const services = usersOf(cluster, [volume]);
  const isSnapshot = backup?.startsWith("snap-") === true;
  const change = isSnapshot
    ? await prepareDisk(project, volume, backup, options)
    : await prepareFiles(cluster, volume, backup, options.from);
  const state = { hasStopped: false };
  try {
    await change(() => {
      state.hasStopped = true;
      return stopUsers(cluster, services, [volume]);
    });
  } finally {
    if (state.hasStopped) await startUsers(cluster, services, [volume]);
  }
  if (isSnapshot) await snapshotRestoredDisk(project, name);
  for (const service of services) if (!(await becomesHealthy(cluster, service))) return;
  print(`${name} is restored`);
  for (const service of services) printDependents(cluster, replicasOf(cluster, service));
}

/** The restored volume gets the files of the last deploy, which may have run on another computer. The data does not depend on them. */
function provideUploads(
  { folder }: DeployedProject,
  { uploads = [] }: DeployedVolume,
  options: SynthOptions,
): void {
  if (uploads.every((directory) => existsSync(directory))) return;
  try {
    synthesizeOnce(folder, options, "the stacks lack the files of the last deploy");
  } catch (error) {
    progress((error as Error).message);
  }
}

/** Changes the data of a volume. It stops the tasks as late as it can. */
type Change = (stop: () => Promise<void>) => Promise<void>;

async function prepareFiles(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  id?: string,
  from?: string,
): Promise<Change> {
  const repository = repositoryFor(volume, from);
  if (repository === undefined) {
    const other =
      volume.disk === undefined ? "in RESTIC_REPOSITORY" : "a snapshot, like snap-0123456789abcdef0";
    throw new Error(`name a repository of restic with --from, or ${other}`);
  }
  const restic = new Restic(repository);
  const backup = await restic.find(volume, id);
  progress(
    `unpacking the backup ${backup.short_id} of ${backup.hostname}${backup.paths.join()}, made at ${backup.time.replace(/\.\d+/, "")}`,
  );
  await unpack(cluster, volume, restic.load(backup));
  return (stop) => stop().then(() => switchData(cluster, volume));
}

async function prepareDisk(
  project: DeployedProject,
  volume: DeployedVolume,
  snapshot: string,
  { accept, skipSynth }: RestoreOptions,
): Promise<Change> {
  const { name, disk } = volume;
  if (disk === undefined) throw new Error(`${name} is a folder, and only a disk can be made from a snapshot`);
  if (!disk.kept && !accept) {
    throw new Error(
      `${name} has 'deleteOnRemoval', so its present data would be deleted without a snapshot. ` +
        `To keep it, first run: npx ${COMMAND} backup ${name}. Then add --accept`,
    );
  }
  const runner = StackRunner.open(project.folder, project.stack).withEnvironment(
    allowingLoss([volume], snapshot),
  );
  return async (stop) => {
    const before = () => (disk.kept ? shortenFinalSnapshot(volume, disk).then(stop) : stop());
    await applyKeepingMachines(runner, { replaced: [disk.address] }, { before, keepsServices: !skipSynth });
  };
}

/** Terraform waits for a snapshot of the old disk while the service is stopped. An earlier snapshot makes that one small. */
async function shortenFinalSnapshot(...snapshot: Parameters<typeof makeSnapshot>): Promise<void> {
  progress("making a snapshot of the present data, while the service goes on");
  try {
    await makeSnapshot(...snapshot);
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
