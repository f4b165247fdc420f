import { Command, Option } from "commander";
import { exists } from "../../../lib/contracts/existence";
import {
  deployedProject,
  requireOwnMachines,
  synthesizedProject,
} from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster, DeployedProject } from "../../../client/cluster/deployed-cluster";
import { type DeployedVolume, volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { usersOf } from "../../../client/cluster/volumes/volume-users";
import { clusterHelp } from "../../command-line/help";
import { skipSynthOption } from "../../command-line/deploy-options";
import { synthesizeOnce, type SynthOptions } from "../../../client/stacks/current-stacks";
import { COMMAND, progress } from "../../../client/terminal/print";
import { BlankMaster, NotDeployed } from "../../../client/cluster/not-deployed";
import { restoreDisk } from "./disk";
import { printBackups, reportWhenHealthy, restoreFiles, type RestoreOptions, undoRestore } from "./files";
import { recordChange } from "../../../client/cluster/releases/record";

const HELP = `
If you name no repository, it uses that of the volume's VolumeBackup. restic
then runs on the agent, with the job's secrets. Without --from, it asks first.

If the newest backup is of a volume that started empty, and an earlier volume of
that name has backups too, you must name an id. For a new server, use recover.

The data changes only once the whole backup is unpacked. After an error or
Ctrl-C, the services are started again, and you can repeat the command. Those
that you have stopped stay stopped. It is refused while a deploy or another
command works on the volume or its services, but waits for a backup.

A scheduled job that uses the volume is ended, and new runs wait. With restic, the
old data stays as data.before-TIME, until you delete it or replace an agent on
AWS that has it in a folder.

With a snapshot, AWS keeps a final snapshot of the old disk. This command takes
another before it stops the services, so that the final one is fast. At the end
it takes one of the restored disk, so that the newest snapshot has the restored
data. With deleteOnRemoval there are none.
${clusterHelp("the data is restored, or the backups are listed", "the data is restored, but a service did not become healthy")}`;

export const command: Command = new Command("restore")
  .description("Give a volume the data of a backup, and restart its services.")
  .argument("[volume]", "its full name, as status lists it")
  .argument("[backup]", "id of a snapshot in AWS, or of a backup in restic (default: its newest in restic)")
  .option("--from <repository>", "repository of restic (default for folders: RESTIC_REPOSITORY)")
  .option("--list", "only list the backups in restic, of this volume or of all")
  .addOption(
    new Option(
      "--undo",
      "return to the data from before the last restore, or to the folder data.before-TIME that you name",
    ).conflicts(["list", "from"]),
  )
  .option("--auto-approve", "do not ask")
  .option("--accept", "replace a disk with deleteOnRemoval, of which no snapshot is made")
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action(run);

async function run(name: string | undefined, id: string | undefined, options: RestoreOptions): Promise<void> {
  if (id !== undefined && (options.list || (options.undo && !id.startsWith("data.before-"))))
    command.error(`error: ${options.list ? "--list" : "--undo"} takes no backup`);
  if (options.list) {
    const cluster = await deployedProject().cluster();
    const volumes = name === undefined ? (cluster.volumes ?? []) : [volumeNamed(cluster, name)];
    return printBackups(cluster, volumes, options);
  }
  if (name === undefined)
    return command.error(
      "error: missing required argument 'volume'; --list shows the volumes and their backups",
    );
  const project = id?.startsWith("snap-") ? synthesizedProject(options) : deployedProject();
  return restore(project, name, id, options);
}

/**
 * Gives a volume the data of a backup. The exit code is 1 if one of its services is not healthy in time then.
 *
 * @param backup id of a snapshot in AWS or of a backup in restic; by default the newest in restic. For an undo, a folder with old data
 */
export async function restore(
  project: DeployedProject,
  name: string,
  backup: string | undefined,
  options: RestoreOptions,
): Promise<void> {
  const cluster = await project.cluster();
  const volume = volumeNamed(cluster, name);
  if (backup?.startsWith("snap-") && volume.stack === undefined) requireOwnMachines(cluster);
  provideUploads(project, volume, options);
  const services = await servicesOf(cluster, volume);
  const target = { cluster, volume, services };
  if (options.undo) return undoRestore(target, backup, options);
  if (!backup?.startsWith("snap-")) return restoreFiles(target, backup, options);
  await restoreDisk(project, target, backup, options);
  await recordChange(cluster, { action: "restore", names: services, detail: `${name} ${backup}` });
  await reportWhenHealthy(target, `${name} is restored`);
}

async function servicesOf(cluster: DeployedCluster, volume: DeployedVolume): Promise<string[]> {
  try {
    return await usersOf(cluster, [volume]);
  } catch (error) {
    // A deploy would start the services without their data.
    if (error instanceof NotDeployed && !(error instanceof BlankMaster) && !cluster.migration)
      error.message += `\nif the server is new or reinstalled, do not deploy, but run: npx ${COMMAND} recover`;
    throw error;
  }
}

/** The restored volume gets the files of the last deploy, which may have run on another computer. The data does not depend on them. */
function provideUploads(
  { folder }: DeployedProject,
  { uploads = [] }: DeployedVolume,
  options: SynthOptions,
): void {
  if (uploads.every((directory) => exists(directory))) return;
  try {
    synthesizeOnce(folder, options, "the stacks lack the files of the last deploy");
  } catch (error) {
    progress((error as Error).message);
  }
}
