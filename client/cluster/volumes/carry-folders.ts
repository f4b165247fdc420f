import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { pipeline } from "node:stream/promises";
import { exists } from "../../../lib/contracts/existence";
import { COMMAND, progress } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { relieve, reuse } from "../machines/relieve";
import { queryReplicas, isStopped } from "../replicas";
import { outputOf } from "../ssh/stream";
import { type DeployedVolume, foldersOnAws } from "./deployed-volumes";
import { startEmpty, startVolumeData, switchData, unpack } from "./volume-data";
import { withVolumeLock, withVolumeLocks, type Operation } from "./volume-lock";
import { queryVolumes, type SeenVolume } from "./volume-states";
import { startUsers, stopUsers, usersOf } from "./volume-users";

const MOVE: Operation = { kind: "move" };

/** The replacement of machines that may hold folder volumes. */
export interface Replacement {
  /** Finds the cluster, whose addresses change with its machines. */
  readonly cluster: () => Promise<DeployedCluster>;
  /** Their tags `Name`. */
  readonly machines: readonly string[];
  /** Whether a folder that cannot be copied may start empty. */
  readonly acceptLoss: boolean;
  /** Replaces the machines, and with them these folders. It calls `before` once its plan is accepted. */
  readonly replace: (folders: readonly DeployedVolume[], before?: () => Promise<void>) => Promise<void>;
}

/**
 * Replaces machines, and carries the data of their folder volumes to the new ones, through files on this computer.
 *
 * @throws Error if data would be lost, or a phase fails; a file stays until its data is in place
 */
export async function carryFolders({ cluster, machines, acceptLoss, replace }: Replacement): Promise<void> {
  const old = await cluster();
  const folders = await queryVolumes(
    old,
    foldersOnAws(old).filter(({ machine = "" }) => machines.includes(machine)),
  );
  if (folders.length === 0) return replace([]);
  const unlisted = folders.filter((one) => !isListed(one));
  const unsaved: DeployedVolume[] = [];
  for (const one of acceptLoss ? [] : unlisted) if (!(await hasCurrentCopy(old, one))) unsaved.push(one);
  refuseLoss(unsaved);
  // The only master may be lost together with the agent. Its successor starts all services.
  const services = await usersOf(old, folders).catch((error: Error) =>
    acceptLoss ? [] : Promise.reject(error),
  );
  try {
    const intact = folders.filter(({ seen }) => seen.state === "ok");
    await replace(folders, () => withVolumeLocks(old, intact, MOVE, () => save(old, intact)));
  } catch (error) {
    await cluster()
      .then((now) => finishCarrying(now, true))
      .catch((other: Error) => progress(other.message));
    for (const one of folders.filter(copyOf))
      progress(
        `a copy of ${one.name} is in ${copyOf(one)}; to go on, run: npx ${COMMAND} replace ${one.agent}`,
      );
    throw error;
  }
  const renewed = await cluster();
  const carried = foldersOnAws(renewed).filter((one) => folders.some(({ name }) => name === one.name));
  for (const volume of carried) {
    if (copyOf(volume) === undefined && unlisted.some(({ name }) => name === volume.name))
      await withVolumeLock(renewed, volume, MOVE, (locked) => startEmpty(renewed, locked));
    await putBack(renewed, volume);
  }
  await startUsers(renewed, services, carried);
  carried.forEach(forget);
}

/**
 * Finishes an interrupted run on the agents that answer: restores the saved data, and starts the services.
 *
 * @param justFailed whether Terraform has only just failed. A machine that AWS is ending still answers for a moment, so the copies stay
 */
export async function finishCarrying(cluster: DeployedCluster, justFailed = false): Promise<void> {
  const begun = foldersOnAws(cluster).filter((one) => filesOf(one).some(exists));
  const left = (await queryVolumes(cluster, begun)).filter(isListed);
  if (left.length === 0) return;
  for (const volume of left) {
    if (volume.seen.state === "no-data") await putBack(cluster, volume);
    if (exists(savedFile(volume))) fs.renameSync(savedFile(volume), olderFile(volume));
  }
  await startUsers(cluster, await usersOf(cluster, left), left);
  for (const volume of left) {
    if (justFailed) fs.rmSync(partFile(volume), { force: true });
    else forget(volume);
  }
}

function isListed({ seen }: SeenVolume): boolean {
  return ["ok", "no-data"].includes(seen.state);
}

/** Whether an interrupted run has saved the volume, and nobody has started its service since. */
async function hasCurrentCopy(cluster: DeployedCluster, volume: DeployedVolume): Promise<boolean> {
  if (!exists(savedFile(volume))) return false;
  const users = await usersOf(cluster, [volume]);
  return (await queryReplicas(cluster)).every(
    (replica) => !users.includes(replica.service) || isStopped(replica),
  );
}

function refuseLoss(lost: readonly DeployedVolume[]): void {
  if (lost.length === 0) return;
  const agents = [...new Set(lost.map(({ agent }) => agent))].join(" ");
  throw new Error(
    `the data of ${lost.map(({ name }) => name).join(", ")} cannot be copied, because ${agents} does not answer or does not have it. ` +
      `To go on with ${lost.some(copyOf) ? "the older copies of a failed run" : "empty volumes"}, run: npx ${COMMAND} replace ${agents} --accept`,
  );
}

async function save(cluster: DeployedCluster, volumes: readonly DeployedVolume[]): Promise<void> {
  if (volumes.length === 0) return;
  // Once a database is stopped, successors of its clients cannot become healthy, and the drain would wait minutes for them.
  for (const [host, agent] of new Map(volumes.map((one) => [one.host, one.agent]))) {
    progress(`moving tasks away from ${agent}`);
    await relieve(cluster, host);
    // The copy may take long, or fail.
    await reuse(cluster, host);
  }
  for (const volume of volumes) {
    fs.mkdirSync(path.dirname(partFile(volume)), { recursive: true, mode: 0o700 });
    // The next run sees by this file that the service was stopped here.
    fs.writeFileSync(partFile(volume), "", { mode: 0o600 });
  }
  await stopUsers(cluster, await usersOf(cluster, volumes), volumes);
  for (const volume of volumes) {
    progress(`saving ${volume.name} in ${savedFile(volume)}`);
    const archive = outputOf(startVolumeData(cluster, volume.host, "pack", volume.folder));
    await pipeline(archive, fs.createWriteStream(partFile(volume)));
    const file = await fs.promises.open(partFile(volume), "r+");
    await file.sync().finally(() => file.close());
    fs.renameSync(partFile(volume), savedFile(volume));
  }
}

/** Fills a volume from its copy, if there is one. */
async function putBack(cluster: DeployedCluster, volume: DeployedVolume): Promise<void> {
  const file = copyOf(volume);
  if (file === undefined) return;
  progress(`copying ${volume.name} to the new ${volume.agent}`);
  await withVolumeLock(cluster, volume, MOVE, async (locked) => {
    await unpack(cluster, locked, fs.createReadStream(file));
    await switchData(cluster, locked);
  });
}

function forget(volume: DeployedVolume): void {
  for (const file of filesOf(volume)) fs.rmSync(file, { force: true });
}

function filesOf(volume: DeployedVolume): string[] {
  return [savedFile(volume), olderFile(volume), partFile(volume)];
}

function copyOf(volume: DeployedVolume): string | undefined {
  return [savedFile(volume), olderFile(volume)].find(exists);
}

/** An up-to-date copy: the task has not run since it was made. */
function savedFile({ cluster, name, id }: DeployedVolume): string {
  return path.join(os.homedir(), ".cdktf-mesos/volumes", `${cluster}-${name}-${id}.tar`);
}

/** A copy that may be out of date, because the task may have run since. */
function olderFile(volume: DeployedVolume): string {
  return `${savedFile(volume)}.older`;
}

function partFile(volume: DeployedVolume): string {
  return `${savedFile(volume)}.part`;
}
