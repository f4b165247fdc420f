/** Finds the backups of a volume, and unpacks one on its agent. */
import { randomBytes } from "node:crypto";
import { hasUnknownOrder, isCutOff, newestOfAll, SEALED } from "../../../machines/protocol/backup-format";
import { progress, warn } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { Interrupted } from "../ssh/stream";
import { type Choice, defaultBackup, type Identity, identityAfter, identityIn } from "./backup-choice";
import { backupTable, describeBackup } from "./backup-lines";
import type { DeployedVolume } from "./deployed-volumes";
import { jobRepositories } from "./job-repositories";
import { type Backup, type Named, NO_LOCK, type Repository, Restic, snapshotsIn } from "./restic";
import { type LockedVolume, runLockedAction, identityOf, isCutOffArchive } from "./volume-data";

export { describeBackup } from "./backup-lines";

/** A backup, and where it is. */
export interface FoundBackup extends Backup {
  readonly repository: Repository;
}

/** The backups with the name of a volume, of any cluster. */
export interface BackupList {
  /** Undefined if there is no whole backup. */
  readonly choice?: Choice<FoundBackup>;
  /** No lines if there are none. */
  readonly table: readonly string[];
}

/** The user must name a backup, because none is the default, or the chosen one is cut off. */
export class NeedsBackupId extends Error {
  /** @param suggested id of the likeliest backup */
  constructor(
    message: string,
    public readonly suggested: string,
  ) {
    super(message);
  }
}

/** The result of a search. */
interface Found {
  /** The newest first. */
  readonly backups: readonly FoundBackup[];
  /** The titles of the repositories that could not be read. */
  readonly unread: readonly string[];
}

/** The given repository, as this computer reaches it, or else those of the volume's deployed `VolumeBackup` jobs. */
export async function repositoriesOf(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  from?: string,
): Promise<Repository[]> {
  return from === undefined ? jobRepositories(cluster, volume) : [new Restic(from)];
}

/** Lists the backups of a volume. Without a cluster, it does not ask the volume's agent which of them are its own. */
export async function listBackups(
  cluster: DeployedCluster | undefined,
  volume: DeployedVolume | Named,
  repositories: readonly Repository[],
): Promise<BackupList> {
  const { backups, unread } = await search(repositories, "--path", `/${volume.name}.tar`);
  if (backups.length === 0) return { table: [] };
  const current: Identity | undefined =
    cluster && "folder" in volume ? await identityOf(cluster, volume).catch(rethrowInterrupt) : undefined;
  const whole = backups.filter((one) => !isCutOff(one));
  const ofCluster = whole.filter(({ hostname }) => hostname === volume.cluster);
  let choice =
    defaultBackup(ofCluster, current) ??
    (whole[0] && { backup: whole[0], doubt: `all its backups are of other clusters than ${volume.cluster}` });
  if (choice && unread.length > 0)
    choice = { doubt: `${unread.join(" or ")} may have a newer one`, ...choice };
  for (const one of backups.slice(0, choice && backups.indexOf(choice.backup)).filter(isCutOff))
    warn(`the backup ${one.short_id} is cut off, so it does not count`);
  for (const one of ofCluster.filter((one) => one !== choice?.backup && hasUnknownOrder(one, Date.now())))
    warn(
      `the backup ${one.short_id} is dated in the future, so it counts as the oldest; to restore it, name its id`,
    );
  return { choice, table: backupTable(backups, current, choice?.doubt ? undefined : choice?.backup) };
}

/**
 * Finds a backup of any volume by its id, or else the default for this volume.
 *
 * @returns undefined if the volume has no backups
 * @throws NeedsBackupId if the user must choose
 */
export async function chooseBackup(
  cluster: DeployedCluster | undefined,
  volume: DeployedVolume | Named,
  repositories: readonly Repository[],
  id?: string,
): Promise<FoundBackup | undefined> {
  // for restic, that is the newest of any volume
  if (id !== undefined && id !== "latest") {
    const [found] = (await search(repositories, "--", id)).backups;
    if (found !== undefined) return found;
    const { table } = await listBackups(cluster, volume, repositories);
    const others = table.length === 0 ? "no backups there" : `these:\n${table.join("\n")}`;
    throw new Error(
      `the repository has no backup with the id ${JSON.stringify(id)}; ${volume.name} has ${others}`,
    );
  }
  const { choice, table } = await listBackups(cluster, volume, repositories);
  if (choice === undefined && table.length > 0)
    throw new Error([`all backups of ${volume.name} are cut off`, ...table].join("\n"));
  if (choice?.doubt === undefined) return choice?.backup;
  throw new NeedsBackupId(
    [`${volume.name} has no default backup: ${choice.doubt}`, ...table].join("\n"),
    choice.backup.short_id,
  );
}

/**
 * Unpacks a backup beside the data of a volume, with the identity that `switchData` then gives the volume.
 *
 * @throws NeedsBackupId if it is cut off, and there is a whole one
 */
export async function unpackBackup(
  cluster: DeployedCluster,
  volume: LockedVolume,
  backup: FoundBackup,
): Promise<void> {
  if (!(await unpacksWhole(cluster, volume, backup))) throw await cutOffRefusal(cluster, volume, backup);
  const current = await identityOf(cluster, volume);
  const { id, origin } = identityAfter(backup, current, randomBytes(8).toString("hex"));
  await runLockedAction(cluster, volume, "label", `${id} ${origin}`);
}

/** The end marker proves that the archive has all files. Its size then proves that the seal follows. */
async function unpacksWhole(
  cluster: DeployedCluster,
  volume: LockedVolume,
  backup: FoundBackup,
): Promise<boolean> {
  const { repository, short_id: id, tags } = backup;
  const [path = ""] = backup.paths;
  const needsSize = backup.bytes === undefined && tags?.includes(SEALED);
  const bytes = needsSize ? ((await sizesOf(repository, path, "--snapshot", id)).get(id) ?? 0) : backup.bytes;
  if (isCutOff({ tags, bytes })) return false;
  try {
    await repository.unpack(cluster, volume, "dump", NO_LOCK, id, path);
    return true;
  } catch (error) {
    if (isCutOffArchive(error)) return false;
    throw error;
  }
}

/** Names the newest whole backup of the same cluster and name, if possible of the same volume. */
async function cutOffRefusal(
  cluster: DeployedCluster,
  volume: LockedVolume,
  cut: FoundBackup,
): Promise<Error> {
  const refusal = `the backup ${cut.short_id} is cut off, so it was not restored`;
  const { backups } = await search([cut.repository], "--path", cut.paths.join());
  const others = backups.filter(
    (one) => one.short_id !== cut.short_id && one.hostname === cut.hostname && !isCutOff(one),
  );
  const own = others.filter((one) => identityIn(one).id === identityIn(cut).id);
  for (const one of new Set([...own, ...others])) {
    // Without a seal, only reading all of it can tell.
    const isSealed = one.tags?.includes(SEALED) && one.bytes !== undefined;
    if (!isSealed) progress(`the backup ${cut.short_id} is cut off; checking ${one.short_id}`);
    if (isSealed || (await unpacksWhole(cluster, volume, one)))
      return new NeedsBackupId(`${refusal}. The newest whole backup is ${describeBackup(one)}`, one.short_id);
  }
  return new Error(`${refusal}, and ${cut.repository.title} has no whole backup of that volume`);
}

/** Searches with a filter of restic. One lost repository must not block a restore from another. */
async function search(repositories: readonly Repository[], ...filter: string[]): Promise<Found> {
  const found: FoundBackup[][] = [];
  const [unread, problems]: [string[], string[]] = [[], []];
  for (const repository of repositories) {
    try {
      found.push(await backupsIn(repository, filter));
    } catch (error) {
      rethrowInterrupt(error);
      unread.push(repository.title);
      problems.push(`cannot read ${repository.title}: ${(error as Error).message}`);
    }
  }
  // Two jobs may share a repository.
  const backups = new Map(newestOfAll(found, Date.now()).map((one) => [one.short_id, one]));
  if (backups.size === 0 && problems.length > 0) throw new Error(problems.join("\n"));
  for (const problem of problems) warn(problem);
  return { backups: [...backups.values()], unread };
}

async function backupsIn(repository: Repository, filter: readonly string[]): Promise<FoundBackup[]> {
  const all = await snapshotsIn(repository, ...filter);
  const backups = all.filter(({ paths }) => paths.length === 1 && paths[0]?.endsWith(".tar"));
  const path = backups[0]?.paths[0];
  if (path === undefined) return [];
  // One damaged backup must not hide the others.
  const sizes = await sizesOf(repository, path, "--path", path).catch(rethrowInterrupt);
  return backups.map((backup) => ({ ...backup, repository, bytes: sizes?.get(backup.short_id) }));
}

/** The sizes of an archive, by the ids of its backups. Before 0.17, `restic snapshots` does not print them. */
async function sizesOf(
  repository: Repository,
  path: string,
  ...filter: string[]
): Promise<Map<string, number | undefined>> {
  const printed = await repository.read("find", NO_LOCK, "--json", ...filter, "--", path);
  const found = JSON.parse(printed) as { snapshot: string; matches: { size?: number }[] }[];
  return new Map(found.map(({ snapshot, matches }) => [snapshot.slice(0, 8), matches[0]?.size]));
}

function rethrowInterrupt(error: unknown): undefined {
  if (error instanceof Interrupted) throw error;
  return undefined;
}
