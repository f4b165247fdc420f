/** Finds the backups of a volume, and unpacks one on its agent. */
import { randomBytes } from "node:crypto";
import { warn } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { Interrupted } from "../ssh/stream";
import { type Choice, defaultBackup, type Identity, identityAfter } from "./backup-choice";
import { backupTable, type SizedBackup } from "./backup-lines";
import type { DeployedVolume } from "./deployed-volumes";
import { jobRepositories } from "./job-repositories";
import { type Backup, type Named, type Repository, Restic } from "./restic";
import { identityOf, volumeData } from "./volume-data";

export { describeBackup } from "./backup-lines";

/** A restore must also work if an agent was lost while its scheduled backup had locked the repository. */
const NO_LOCK = "--no-lock";

/** A backup, and where it is. */
export interface FoundBackup extends SizedBackup {
  readonly repository: Repository;
}

/** The backups with the name of a volume, of any cluster. */
export interface BackupList {
  readonly choice?: Choice<FoundBackup>;
  /** No lines if there are none. */
  readonly table: readonly string[];
}

/** No backup is the default. The message has the reason and a table. */
export class AmbiguousBackup extends Error {
  /** @param suggested id of the likeliest backup */
  constructor(
    message: string,
    public readonly suggested: string,
  ) {
    super(message);
  }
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
  const backups = await search(repositories, "--path", `/${volume.name}.tar`);
  const [newest] = backups;
  if (newest === undefined) return { table: [] };
  const current: Identity | undefined =
    cluster && "folder" in volume ? await identityOf(cluster, volume).catch(rethrowInterrupt) : undefined;
  const ofCluster = backups.filter(({ hostname }) => hostname === volume.cluster);
  const choice = defaultBackup(ofCluster, current) ?? {
    backup: newest,
    doubt: `all its backups are of other clusters than ${volume.cluster}`,
  };
  return { choice, table: backupTable(backups, current, choice.doubt ? undefined : choice.backup) };
}

/**
 * Finds a backup of any volume by its id, or else the default for this volume.
 *
 * @returns undefined if the volume has no backups
 * @throws AmbiguousBackup if the user must choose
 */
export async function chooseBackup(
  cluster: DeployedCluster | undefined,
  volume: DeployedVolume | Named,
  repositories: readonly Repository[],
  id?: string,
): Promise<FoundBackup | undefined> {
  // for restic, that is the newest of any volume
  if (id !== undefined && id !== "latest") {
    const [found] = await search(repositories, "--", id);
    if (found !== undefined) return found;
    const { table } = await listBackups(cluster, volume, repositories);
    const others = table.length === 0 ? "no backups there" : `these:\n${table.join("\n")}`;
    throw new Error(
      `the repository has no backup of a volume with the id ${JSON.stringify(id)}; ${volume.name} has ${others}`,
    );
  }
  const { choice, table } = await listBackups(cluster, volume, repositories);
  if (choice?.doubt === undefined) return choice?.backup;
  throw new AmbiguousBackup(
    [`${volume.name} has no default backup: ${choice.doubt}`, ...table].join("\n"),
    choice.backup.short_id,
  );
}

/** Unpacks a backup beside the data of a volume, with the identity that `switchData` then gives the volume. */
export async function unpackBackup(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  backup: FoundBackup,
): Promise<void> {
  const { id, origin } = identityAfter(
    backup,
    await identityOf(cluster, volume),
    randomBytes(8).toString("hex"),
  );
  await backup.repository.unpack(cluster, volume, "dump", NO_LOCK, backup.short_id, ...backup.paths);
  await volumeData(cluster, volume.host, "label", volume.folder, `${id} ${origin}`);
}

/** The backups that match a filter of restic, the newest first. One lost repository must not block a restore from another. */
async function search(repositories: readonly Repository[], ...filter: string[]): Promise<FoundBackup[]> {
  const found = new Map<string, FoundBackup>();
  const problems: string[] = [];
  for (const repository of repositories) {
    try {
      for (const backup of await backupsIn(repository, filter)) found.set(backup.short_id, backup);
    } catch (error) {
      rethrowInterrupt(error);
      problems.push(`cannot read ${repository.title}: ${(error as Error).message}`);
    }
  }
  if (found.size === 0 && problems.length > 0) throw new Error(problems.join("\n"));
  for (const problem of problems) warn(problem);
  return [...found.values()].sort((one, other) => Date.parse(other.time) - Date.parse(one.time));
}

async function backupsIn(repository: Repository, filter: readonly string[]): Promise<FoundBackup[]> {
  const all = (JSON.parse(await repository.read("snapshots", NO_LOCK, "--json", ...filter)) ??
    []) as Backup[];
  const backups = all.filter(({ paths }) => paths.length === 1 && paths[0]?.endsWith(".tar"));
  const path = backups[0]?.paths[0];
  if (path === undefined) return [];
  // One damaged backup must not hide the others.
  const sizes = await sizesOf(repository, path).catch(rethrowInterrupt);
  return backups.map((backup) => ({ ...backup, repository, bytes: sizes?.get(backup.short_id) }));
}

/** The sizes of an archive, by the ids of its backups. Before 0.17, `restic snapshots` does not print them. */
async function sizesOf(repository: Repository, path: string): Promise<Map<string, number | undefined>> {
  const printed = await repository.read("find", NO_LOCK, "--json", "--path", path, "--", path);
  const found = JSON.parse(printed) as { snapshot: string; matches: { size?: number }[] }[];
  return new Map(found.map(({ snapshot, matches }) => [snapshot.slice(0, 8), matches[0]?.size]));
}

function rethrowInterrupt(error: unknown): undefined {
  if (error instanceof Interrupted) throw error;
  return undefined;
}
