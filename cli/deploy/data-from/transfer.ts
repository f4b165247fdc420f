/** Unpacks the source's data beside that of the target, as a backup and a restore would. */
import { commandAdvice } from "../../../client/cluster/command-advice";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { outputOf } from "../../../client/cluster/ssh/stream";
import {
  chooseBackup,
  type FoundBackup,
  NeedsBackupId,
  repositoriesOf,
  unpackBackup,
} from "../../../client/cluster/volumes/backups";
import { type DeployedVolume, volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { repositoryFor } from "../../../client/cluster/volumes/restic";
import {
  isOneAgent,
  type LockedVolume,
  type Measures,
  measuresOf,
  startVolumeData,
  unpack,
  volumeData,
} from "../../../client/cluster/volumes/volume-data";
import { withVolumeLock } from "../../../client/cluster/volumes/volume-lock";
import type { CopiedVolume, CopyPlan } from "./rules";
import { locateVolume, type Source } from "./source";
import { type Demand, spaceProblem } from "./space";

/** The data for one volume: a backup, or else what the source has now. */
export interface Transfer extends CopiedVolume {
  readonly origin: DeployedVolume;
  readonly bytes: number;
  readonly backup?: FoundBackup;
  /** Of the source's volume; absent with a backup. */
  readonly measures?: Measures;
}

/**
 * @param backups the values of `--backup`, like `4f2a9c1e` or `blog-data=4f2a9c1e`. With any, each volume gets a backup
 * @throws Error with the fix, if a backup is not found
 */
export async function findTransfers(
  source: Source,
  { volumes }: CopyPlan,
  backups: readonly string[] = [],
): Promise<Transfer[]> {
  const ids = new Map(backups.map((text) => [/^(.*)=/.exec(text)?.[1], text.replace(/.*=/, "")]));
  const names = volumes.map(({ from }) => from.name);
  const unknown = [...ids.keys()].find((name) => name !== undefined && !names.includes(name));
  if (unknown !== undefined)
    throw new Error(
      `--backup must name a volume of ${source.name}, got ${JSON.stringify(unknown)}; it has ${names.join(", ")}`,
    );
  const transfers: Transfer[] = [];
  for (const volume of volumes) {
    const origin = await locateVolume(source, volume.from);
    const backup =
      ids.size > 0 ? await findBackup(source, origin, ids.get(origin.name) ?? ids.get(undefined)) : undefined;
    const measures = backup ? undefined : await measuresOf(source.cluster, origin);
    transfers.push({ ...volume, origin, backup, measures, bytes: backup?.bytes ?? measures?.bytes ?? 0 });
  }
  return transfers;
}

async function findBackup({ cluster }: Source, volume: DeployedVolume, id?: string): Promise<FoundBackup> {
  const { name } = volume;
  const repositories = await repositoriesOf(cluster, volume, repositoryFor(volume));
  if (repositories.length === 0)
    throw new Error(
      `${name} has no deployed VolumeBackup; name the repository of its backups in RESTIC_REPOSITORY`,
    );
  const backup = await chooseBackup(cluster, volume, repositories, id).catch((error: Error) => {
    if (error instanceof NeedsBackupId)
      error.message += `\nname one, for example: --backup ${name}=${error.suggested}`;
    throw error;
  });
  if (backup === undefined)
    throw new Error(
      `there is no backup of ${name} in ${repositories.map(({ title }) => title).join(" or ")}`,
    );
  if (backup.bytes === undefined)
    throw new Error(
      `restic has not reported the size of the backup ${backup.short_id}, so it may not fit; run this command again`,
    );
  // The policy and its jobs are for this volume alone.
  if (backup.paths.join() === `/${name}.tar`) return backup;
  throw new Error(
    `the backup ${backup.short_id} is not of ${name}; name a backup for each volume, like --backup ${name}=latest`,
  );
}

/** @throws Error with the fix, if the copies do not fit beside the target's data */
export async function requireSpace(
  source: Source,
  cluster: DeployedCluster,
  transfers: readonly Transfer[],
): Promise<void> {
  const demands: Demand[] = [];
  for (const { to, origin, bytes, measures, isInUse } of transfers) {
    const volume = volumeNamed(cluster, to.name);
    const isNeighbour = isInUse && isOneAgent([source.cluster, origin.host], [cluster, volume.host]);
    const [agent, target] = [machineName(cluster, volume.host), await measuresOf(cluster, volume)];
    demands.push({ name: to.name, agent, bytes, target, neighbour: isNeighbour ? measures : undefined });
  }
  const problem = spaceProblem(demands);
  if (problem !== undefined)
    throw new Error(
      `${problem}, so the data is unchanged. Grow that disk, with 'sizeGiB' on AWS, or delete the old data that this lists: ${commandAdvice("volumes")}`,
    );
}

/**
 * The source's services pause as for a backup. On one agent, the data does not travel through this computer.
 *
 * @param remaining this volume's transfer, and those after it
 * @throws Error if they no longer fit. Copies of one volume wait for each other, so two previews cannot count on the same space
 */
export async function unpackCopy(
  source: Source,
  cluster: DeployedCluster,
  volume: LockedVolume,
  remaining: readonly [Transfer, ...Transfer[]],
): Promise<void> {
  const [{ origin, backup, isInUse }] = remaining;
  // Stopped services need no local copy, so data that fills most of its disk can move too.
  const read = [isInUse ? "copy" : "stream-unused", origin.folder, origin.resource];
  await withVolumeLock(source.cluster, origin, { kind: "backup" }, async () => {
    await requireSpace(source, cluster, remaining);
    if (backup !== undefined) await unpackBackup(cluster, volume, backup);
    else if (isOneAgent([source.cluster, origin.host], [cluster, volume.host]))
      await volumeData(cluster, volume.host, "pull", volume.folder, volume.operation, ...read);
    else await unpack(cluster, volume, outputOf(startVolumeData(source.cluster, origin.host, ...read)));
  });
}
