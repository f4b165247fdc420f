/** Chooses the data for each lost volume, and puts it in place. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { withMasters } from "../../../client/cluster/machine-names";
import { Interrupted } from "../../../client/cluster/ssh/stream";
import {
  chooseBackup,
  describeBackup,
  type FoundBackup,
  NeedsBackupId,
  repositoriesOf,
  unpackBackup,
} from "../../../client/cluster/volumes/backups";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { hasUnfinishedRecovery } from "../../../client/cluster/volumes/old-data";
import {
  finishOperation,
  listingOf,
  startEmpty,
  switchData,
} from "../../../client/cluster/volumes/volume-data";
import { withVolumeLocks } from "../../../client/cluster/volumes/volume-lock";
import { queryVolumes, noteBackup } from "../../../client/cluster/volumes/volume-states";
import { startUsers, usersOf, whileStopped } from "../../../client/cluster/volumes/volume-users";
import { print, progress } from "../../../client/terminal/print";
import { surveyVolumes } from "./hosts";
import type { RecoverOptions } from "./options";
import { backupJobs, isDisposable, type Stack } from "./resources";

/** The origin of a lost volume's data. With neither a backup nor jobs, it starts empty. */
export interface Source {
  readonly volume: DeployedVolume;
  readonly backup?: FoundBackup;
  /** The resources of its scheduled backups, if the backup is yet to be found. Only the cluster can open their repositories. */
  readonly jobs: readonly string[];
  readonly mayBeEmpty: boolean;
  /** Absent if the volume may well have a backup. */
  readonly whyNoBackup?: string;
}

/**
 * Finds out as much as this computer can without the cluster.
 *
 * @throws Error with the fix, if the volume would start empty without the user's consent
 */
export async function sourceOf(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  stacks: readonly Stack[],
  options: RecoverOptions,
  whyNoBackup?: string,
): Promise<Source> {
  const { name } = volume;
  if (options.startEmpty?.includes(name)) return { volume, jobs: [], mayBeEmpty: true };
  const jobs =
    options.from === undefined ? stacks.flatMap(({ template }) => backupJobs(template, volume)) : [];
  const mayBeEmpty = isDisposable(stacks, volume) && !options.backup?.has(name);
  const source = { volume, jobs, whyNoBackup, mayBeEmpty };
  // A variable in the shell must not make a recovery depend on a repository that it does not need.
  const from = options.from ?? (mayBeEmpty ? undefined : process.env.RESTIC_REPOSITORY);
  if (jobs.length > 0 || (!from && mayBeEmpty)) return source;
  if (from) return withBackup(cluster, source, { ...options, from });
  if (whyNoBackup) throw new Error(`${whyNoBackup}.\n${emptyWay(name)}`);
  // --from would give the other volumes a backup made by hand too, in place of last night's.
  const hasJobs = cluster.volumes?.some((other) =>
    stacks.some(({ template }) => backupJobs(template, other).length > 0),
  );
  const fix = otherWays(name, hasJobs ? "set RESTIC_REPOSITORY and RESTIC_PASSWORD" : undefined);
  throw new Error(`the volume ${name} is lost, and the program has no VolumeBackup for it.\n${fix}`);
}

/** @throws Error with the fix, if the repository cannot be read, or has no clear choice */
export async function withBackup(
  cluster: DeployedCluster,
  source: Source,
  options: RecoverOptions,
): Promise<Source> {
  const { volume } = source;
  const { name } = volume;
  progress(`looking for the backups of ${name}`);
  const repositories = await repositoriesOf(cluster, volume, options.from);
  const backup = await chooseBackup(undefined, volume, repositories, options.backup?.get(name)).catch(
    (cause: Error) => rethrowWithFix(cause, name),
  );
  if (backup !== undefined || source.mayBeEmpty) return { ...source, backup, jobs: [] };
  if (source.whyNoBackup) throw new Error(`${source.whyNoBackup}.\n${emptyWay(name)}`);
  throw new Error(
    `there is no backup of ${name} in ${repositories.map(({ title }) => title).join(" or ")}.\n${otherWays(name)}`,
  );
}

function rethrowWithFix(cause: Error, name: string): never {
  const fix =
    cause instanceof NeedsBackupId
      ? `To choose one, recover again with its id: --backup ${name}=${cause.suggested}`
      : `${name} is not restored. Correct the cause, such as a wrong repository, password or id, and recover again.\n${otherWays(name)}`;
  throw new Error(`${cause.message}\n${fix}`, { cause });
}

function otherWays(
  name: string,
  elsewhere = "name their folder or repository with --from, which applies to all lost volumes",
): string {
  return `If its backups are elsewhere, ${elsewhere}. ${emptyWay(name)}`;
}

function emptyWay(name: string): string {
  return `To go on without its data, add: --start-empty ${name}`;
}

/** The line of the plan for a lost volume. */
export function describeSource({ volume: { name }, backup, jobs }: Source, options: RecoverOptions): string {
  if (backup !== undefined) return `gets the backup ${describeBackup(backup)}`;
  const id = options.backup?.get(name);
  if (jobs.length > 0)
    return `gets the ${id ? `backup ${id}` : "newest backup"} from the repository of its VolumeBackup`;
  return options.startEmpty?.includes(name)
    ? "starts EMPTY"
    : "starts empty; it had only metrics or uploaded files";
}

/**
 * Gives blocked volumes their data. All are unpacked first, because a service may use several.
 *
 * @param launchers the masters that had services before. They would start one before it has the uploads that it mounts
 */
export function restoreVolumes(
  cluster: DeployedCluster,
  sources: readonly Source[],
  launchers: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const backupOf = ({ name }: DeployedVolume) => sources.find(({ volume }) => volume.name === name)?.backup;
  const lost = sources.map(({ volume }) => volume);
  return withVolumeLocks(cluster, lost, { kind: "recovery", signal }, async (volumes) => {
    for (const volume of volumes) {
      signal.throwIfAborted();
      const backup = backupOf(volume);
      if (backup === undefined) continue;
      progress(`${volume.name}: unpacking the backup ${describeBackup(backup)}`);
      await unpackBackup(cluster, volume, backup).catch((error: Error) => {
        if (error instanceof Interrupted) throw error;
        rethrowWithFix(error, volume.name);
      });
    }
    const { contents } = await surveyVolumes(cluster);
    const used = volumes.find(({ name }) => contents.get(name) !== "blocked");
    if (used !== undefined)
      throw new Error(`another command has changed the volume ${used.name} meanwhile; recover again`);
    const unblock = async (): Promise<void> => {
      for (const volume of volumes) {
        await (backupOf(volume)
          ? switchData(cluster, volume, { kind: "recovery" })
          : startEmpty(cluster, volume, "recovery"));
        print(`${volume.name} ${backupOf(volume) ? "is restored" : "starts empty"}`);
      }
    };
    const living = withMasters(cluster, launchers);
    const services = launchers.length > 0 ? await usersOf(living, volumes) : [];
    signal.throwIfAborted();
    await (services.length > 0 ? whileStopped(living, services, volumes, unblock) : unblock());
    for (const volume of volumes) await finishOperation(cluster, volume);
    // A new host has no record of the last backup.
    for (const volume of await queryVolumes(cluster, lost)) {
      const time = backupOf(volume)?.time;
      if (time === undefined || volume.seen.backup !== "none") continue;
      await noteBackup(cluster, volume, "ok", Math.floor(Math.min(Date.parse(time), Date.now()) / 1000));
    }
  });
}

/**
 * Starts the services that a killed recovery has left stopped, on volumes that it had already restored.
 *
 * @param launchers the masters that have services
 */
export async function startRestored(
  cluster: DeployedCluster,
  volumes: readonly DeployedVolume[],
  launchers: readonly string[],
): Promise<void> {
  if (launchers.length === 0) return;
  const marked: DeployedVolume[] = [];
  for (const volume of volumes)
    if (hasUnfinishedRecovery(await listingOf(cluster, volume))) marked.push(volume);
  if (marked.length === 0) return;
  const living = withMasters(cluster, launchers);
  await withVolumeLocks(cluster, marked, { kind: "recovery" }, async (locked) => {
    await startUsers(living, await usersOf(living, locked), locked);
    for (const volume of locked) await finishOperation(cluster, volume);
  });
}
