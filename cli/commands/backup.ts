import { Command } from "commander";
import { imageTags } from "../../machines/protocol/backup-format";
import { EXIT_CODES } from "../../machines/protocol/exit-codes";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { machineName } from "../../client/cluster/machine-names";
import { queryPins } from "../../client/cluster/pins";
import { fullName } from "../../client/cluster/service-names";
import { onEach } from "../../client/cluster/ssh/run";
import { Interrupted, outputOf, type ProgramError } from "../../client/cluster/ssh/stream";
import { type DeployedVolume, volumeNamed } from "../../client/cluster/volumes/deployed-volumes";
import { repositoryFor, Restic } from "../../client/cluster/volumes/restic";
import { makeSnapshot } from "../../client/cluster/volumes/snapshots";
import { identityOf, startVolumeData } from "../../client/cluster/volumes/volume-data";
import { withVolumeLock } from "../../client/cluster/volumes/volume-lock";
import { noteBackup } from "../../client/cluster/volumes/volume-states";
import { CLUSTER_HELP } from "../command-line/help";
import { COMMAND, print, progress, warn } from "../../client/terminal/print";

interface BackupOptions {
  readonly to?: string;
  readonly direct?: boolean;
}

const HELP = `
In restic, each volume is the archive /VOLUME.tar, with the cluster's name as its
host. A backup that is interrupted or killed does not count. If another
operation runs on a volume, such as a restore, its backup waits for that.

A backup needs only SSH, so it also works while Mesos is down. The tasks of a
volume pause while its agent makes a local copy. With --direct, or if the disk is
full, there is no such copy, and they pause for the whole transfer.

Snapshots need the AWS CLI, with ec2:CreateSnapshot, ec2:CreateTags and
ec2:DescribeSnapshots. They have the tags cdktf-mesos:cluster and
cdktf-mesos:volume, and stay until you run: aws ec2 delete-snapshot
${CLUSTER_HELP}`;

export const command: Command = new Command("backup")
  .description(
    "Back up volumes: a disk as a snapshot in AWS, or any volume to a repository of restic. " +
      "If one fails, it goes on with the others, and exits with 2.",
  )
  .argument("[volume...]", "default: all")
  .option("--to <repository>", "repository of restic (default for folders: RESTIC_REPOSITORY)")
  .option("--direct", "need no free space on the agent, but pause the tasks for longer")
  .addHelpText("after", HELP)
  .action(async (names: string[], options: BackupOptions) => backup(await cluster(), names, options));

/**
 * Backs up the named volumes, or all. If one fails, the others are still backed up.
 *
 * @throws Error that names the volumes whose backup has failed
 */
async function backup(
  cluster: DeployedCluster,
  names: readonly string[],
  options: BackupOptions,
): Promise<void> {
  const known = cluster.volumes?.map(({ name }) => name) ?? [];
  const volumes =
    names.length > 0
      ? names.map((name) => volumeNamed(cluster, fullName(name, known) ?? name))
      : (cluster.volumes ?? []);
  if (volumes.length === 0)
    throw new Error(
      `the cluster has no volumes; give a task 'volumes', and deploy; to keep the data of live tasks, see: npx ${COMMAND} move-data --help`,
    );
  const failed: string[] = [];
  for (const volume of volumes) {
    const { name } = volume;
    progress(`backing up ${name}`);
    try {
      print(`${name}: backup ${await backUp(cluster, volume, options)}`);
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      progress(`${name}: ${(error as Error).message}`);
      failed.push(name);
    }
    // A forgotten --to must not raise an alert about a volume whose nightly backups work.
    if (volume.disk === undefined && repositoryFor(volume, options.to) === undefined) continue;
    await noteBackup(cluster, volume, failed.includes(name) ? "failed" : "ok");
  }
  if (failed.length > 0) throw new Error(`the backup of ${failed.join(", ")} failed, see above`);
}

/** @returns the id of the backup */
async function backUp(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  { to, direct }: BackupOptions,
): Promise<string> {
  const { host, folder, disk } = volume;
  const repository = repositoryFor(volume, to);
  if (repository !== undefined) {
    const restic = new Restic(repository);
    await restic.prepare();
    // A backup must also work without masters.
    const pins = await queryPins(cluster).catch(
      () => void warn("no master answers, so the backup will not record the images that wrote its data"),
    );
    const images = imageTags(pins ?? []);
    return withVolumeLock(cluster, volume, { kind: "backup" }, async () =>
      restic.store(volume, archiveOf(cluster, volume, direct), await identityOf(cluster, volume), images),
    );
  }
  if (disk === undefined) {
    throw new Error(
      "a folder has no snapshots; name a repository of restic with --to, or in RESTIC_REPOSITORY. " +
        `If it has a VolumeBackup, you can run that job instead: npx ${COMMAND} run JOB`,
    );
  }
  const [synced] = await onEach(cluster, [host], `sudo sync --file-system ${folder}`);
  if (synced?.status !== 0)
    progress(`the snapshot may lack what ${volume.agent} has not written yet: ${synced?.stderr}`);
  return makeSnapshot(volume, disk);
}

/** The data of a volume at one moment. A site whose disk is not full gets the long pause only on request. */
export async function* archiveOf(
  cluster: DeployedCluster,
  { name, agent, host, folder, resource }: DeployedVolume,
  direct = false,
): AsyncGenerator<Buffer> {
  const read = (verb: string) => outputOf(startVolumeData(cluster, host, verb, folder, resource));
  try {
    yield* read(direct ? "stream" : "copy");
  } catch (error) {
    // This refusal comes before the first byte.
    const { message, exitCode } = error as ProgramError;
    if (exitCode === EXIT_CODES.noSpace)
      throw new Error(`${message}\nor add --direct, which pauses its tasks for the whole transfer`, {
        cause: error,
      });
    if (exitCode !== EXIT_CODES.diskFull) throw error;
    progress(
      `the disk of ${name} on ${machineName(cluster, agent)} is full, so its tasks pause for the whole transfer; Ctrl-C resumes them`,
    );
    yield* read("stream");
  }
}
