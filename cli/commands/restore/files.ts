/** Lists and restores backups in restic, and undoes that. */
import { commandAdvice } from "../../../client/cluster/command-advice";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { declaredReplicas, isStopped } from "../../../client/cluster/replicas";
import { isBlank } from "../../../client/cluster/ssh/run";
import { Interrupted } from "../../../client/cluster/ssh/stream";
import { describeBackup, describeTime } from "../../../client/cluster/volumes/backup-lines";
import {
  chooseBackup,
  type FoundBackup,
  listBackups,
  NeedsBackupId,
  repositoriesOf,
  unpackBackup,
} from "../../../client/cluster/volumes/backups";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { missingFolders } from "../../../client/cluster/volumes/missing-folders";
import {
  dataBefore,
  isUnfinished,
  type Listing,
  type OldData,
  oldDataIn,
} from "../../../client/cluster/volumes/old-data";
import { repositoryFor } from "../../../client/cluster/volumes/restic";
import {
  finishOperation,
  type LockedVolume,
  listingOf,
  switchData,
} from "../../../client/cluster/volumes/volume-data";
import { withVolumeLock } from "../../../client/cluster/volumes/volume-lock";
import { whileStopped } from "../../../client/cluster/volumes/volume-users";
import { confirm } from "../../deploy/apply";
import { COMMAND, print, progress, warn } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { becomesHealthy, printDependents } from "../../../client/cluster/service-control";
import type { SynthOptions } from "../../../client/stacks/current-stacks";
import { recordChange } from "../../../client/cluster/releases/record";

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

/** Waits until the started services are healthy, and prints a line of success. Otherwise it sets the exit code to 1, and returns false. */
export async function reportWhenHealthy({ cluster, services }: Target, success: string): Promise<boolean> {
  const stopped = (await declaredReplicas(cluster)).filter(isStopped).map(({ service }) => service);
  const started = services.filter((service) => !stopped.includes(service));
  for (const service of started) if (!(await becomesHealthy(cluster, service))) return false;
  print(success);
  for (const service of services) {
    if (started.includes(service)) await printDependents(cluster, service);
    else print(`${service} is stopped; to start it: npx ${COMMAND} start ${service}`);
  }
  return true;
}

/** Prints the backups of volumes. If a repository fails, it goes on with the other volumes. */
export async function printBackups(
  cluster: DeployedCluster,
  volumes: readonly DeployedVolume[],
  { from }: RestoreOptions,
): Promise<void> {
  if (volumes.length === 0) throw new Error("the cluster has no volumes");
  const problems: string[] = [];
  for (const volume of volumes) {
    try {
      print(`${(await backupLines(cluster, volume, from)).join("\n")}\n`);
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      problems.push(`${volume.name}: ${(error as Error).message}`);
    }
  }
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

async function backupLines(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  from?: string,
): Promise<string[]> {
  const repositories = await repositoriesOf(cluster, volume, repositoryFor(volume, from));
  if (repositories.length === 0) {
    const blank = cluster.masters.find((host) => isBlank(cluster, host));
    if (blank === undefined) return [noRepository(volume)];
    throw new Error(
      `${blank} has none of the cluster's files, so it cannot list the backups; add --from REPOSITORY, or restore them with: npx ${COMMAND} recover`,
    );
  }
  const { table, choice } = await listBackups(cluster, volume, repositories);
  const where = repositories.map(({ title }) => title).join(" and ");
  if (table.length === 0) return [`${volume.name} has no backups in ${where}`];
  const advice = choice?.doubt ? `restore needs an id: ${choice.doubt}` : "* is restored if you name no id";
  const conclusion = choice === undefined ? "none of these can be restored" : advice;
  return [`backups of ${volume.name} in ${where}:`, ...table, conclusion];
}

function noRepository({ name, disk }: DeployedVolume): string {
  const other = disk === undefined ? "in RESTIC_REPOSITORY" : "a snapshot, like snap-0123456789abcdef0";
  return `${name} has no deployed VolumeBackup; name a repository of restic with --from, or ${other}`;
}

/** Gives a volume the data of a backup. Its services run until that is unpacked. */
export async function restoreFiles(
  target: Target,
  id: string | undefined,
  options: RestoreOptions,
): Promise<void> {
  const { cluster, volume } = target;
  const backup = await findBackup(target, id, options);
  // A variable may be left in the shell from other work, so only an option is consent.
  const isNamed = options.from !== undefined;
  if (!isNamed) {
    progress(`${backup.repository.title} has the backup ${describeBackup(backup)}`);
    await confirmChange(target, "this backup", options);
  }
  await withVolumeLock(cluster, volume, { kind: "restore" }, async (locked) => {
    progress(`unpacking the backup ${isNamed ? describeBackup(backup) : backup.short_id}`);
    await putInPlace(target, locked, backup).catch((error: unknown) =>
      rethrowWithCommand(error, volume, options),
    );
    // If a service is unhealthy, the user may try another backup, and still undo both.
    if (await reportWhenHealthy(target, `${volume.name} is restored`)) await finishOperation(cluster, locked);
  });
}

async function putInPlace(
  { cluster, services }: Target,
  volume: LockedVolume,
  backup: FoundBackup,
): Promise<void> {
  const undo = commandAdvice("restore", volume.name, "--undo");
  let outcome = `the data of ${volume.name} is unchanged`;
  try {
    await unpackBackup(cluster, volume, backup);
    for (const warning of await missingFolders(cluster, volume)) warn(warning);
    await whileStopped(cluster, services, [volume], async () => {
      outcome = `${volume.name} may have the data of the backup already; to be sure, run this command again`;
      if (await switchData(cluster, volume, { kind: "restore" }))
        print(`to return to the data from before this restore, run:\n  ${undo}`);
      outcome = `${volume.name} has the data of the backup`;
      await recordChange(cluster, {
        action: "restore",
        names: services,
        detail: `${volume.name} ${backup.short_id}`,
      });
    });
  } catch (error) {
    progress(outcome);
    throw error;
  }
}

function rethrowWithCommand(error: unknown, { name }: DeployedVolume, { from }: RestoreOptions): never {
  if (!(error instanceof NeedsBackupId)) throw error;
  const address = from && (/\/\/[^/]*:[^/]*@/.test(from) ? "REPOSITORY" : shellWord(from));
  const command = `npx ${COMMAND} restore ${name} ${error.suggested}${address ? ` --from ${address}` : ""}`;
  throw new Error(`${error.message}\nname one by its id, for example:\n  ${command}`);
}

async function findBackup(
  { cluster, volume }: Target,
  id: string | undefined,
  { from }: RestoreOptions,
): Promise<FoundBackup> {
  const repositories = await repositoriesOf(cluster, volume, repositoryFor(volume, from));
  if (repositories.length === 0) throw new Error(noRepository(volume));
  const backup = await chooseBackup(cluster, volume, repositories, id).catch((error: unknown) =>
    rethrowWithCommand(error, volume, { from }),
  );
  if (backup !== undefined) return backup;
  throw new Error(
    `the repository has no backup of ${volume.name}; to restore that of another volume, name its id, which restic snapshots shows`,
  );
}

/**
 * Swaps the data of a volume with the data that its last restore has replaced. If an undo was interrupted, this only completes it.
 *
 * @param folder the name of other old data
 */
export async function undoRestore(
  target: Target,
  folder: string | undefined,
  options: RestoreOptions,
): Promise<void> {
  const { cluster, volume, services } = target;
  const listing = await listingOf(cluster, volume);
  const old = undoTarget(volume, listing, folder);
  if (old === undefined)
    progress(`an interrupted undo has already swapped the data of ${volume.name}; completing it`);
  else {
    progress(`the undo gives ${volume.name} the data that it had until ${describeTime(old.time)}`);
    for (const { name, time } of oldDataIn(listing).filter(({ name }) => name !== old.name))
      progress(
        `  for its other data, kept since ${describeTime(time)}, run instead: ${commandAdvice("restore", volume.name, name, "--undo")}`,
      );
    await confirmChange(target, "that data", options);
  }
  await withVolumeLock(cluster, volume, { kind: "restore" }, async (locked) => {
    if (undoTarget(volume, await listingOf(cluster, volume), folder)?.name !== old?.name)
      throw new Error(`another command has changed ${volume.name} meanwhile; run this command again`);
    await whileStopped(
      cluster,
      services,
      [locked],
      async () => old && switchData(cluster, locked, { to: old.name, kind: "undo" }),
    );
    await recordChange(cluster, { action: "restore", names: services, detail: `${volume.name} --undo` });
    await reportWhenHealthy(target, `the restore of ${volume.name} is undone`);
    await finishOperation(cluster, locked);
  });
}

/** The data to return to; undefined if an interrupted undo has already put it in place. */
function undoTarget({ name, disk }: DeployedVolume, listing: Listing, folder?: string): OldData | undefined {
  const retained = oldDataIn(listing);
  const named = retained.find((one) => one.name === folder);
  if (named === undefined && isUnfinished("undo", listing)) return undefined;
  const old = folder === undefined ? dataBefore(listing) : named;
  if (old !== undefined) return old;
  if (retained.length > 0)
    throw new Error(
      `name one of the folders with old data of ${name}: ${retained.map((one) => one.name).join(", ")}`,
    );
  const hint =
    disk === undefined ? "" : "; after a restore from a snapshot, restore a snapshot of the old disk";
  throw new Error(`there is nothing to undo: ${name} keeps no data from before a restore${hint}`);
}

async function confirmChange(
  { volume, services }: Target,
  data: string,
  { autoApprove }: RestoreOptions,
): Promise<void> {
  if (!autoApprove && !process.stdin.isTTY)
    throw new Error("there is no terminal in which to confirm this; add --auto-approve");
  const restart = services.length > 0 ? `, and restart ${services.join(", ")}` : "";
  const question = `Give ${volume.name} ${data}${restart}? Its present data is kept aside.`;
  await confirm(question, { autoApprove }, new AbortController().signal).catch(() => {
    throw new Error("not confirmed, so nothing was changed");
  });
}
