import * as path from "node:path";
import { text } from "node:stream/consumers";
import { EXIT_CODES } from "../../../machines/protocol/exit-codes";
import { print, warn } from "../../terminal/print";
import { commandAdvice } from "../command-advice";
import type { DeployedCluster } from "../deployed-cluster";
import {
  detachedStreamOn,
  feed,
  firstLine,
  outputOf,
  type ProgramError,
  scriptLine,
  startScript,
  type Stream,
} from "../ssh/stream";
import { EMPTY, type Identity } from "./backup-choice";
import type { DeployedVolume } from "./deployed-volumes";
import { type Listing, type Marked, namesOfSwitch } from "./old-data";

const SCRIPT = path.join(__dirname, "../bin/volume-data");

/** A volume whose lock this command has; see `withVolumeLock`. */
export interface LockedVolume extends DeployedVolume {
  /** Identifies the holder to the script. */
  readonly operation: string;
}

/** Starts the script `volume-data` on an agent. */
export function startVolumeData(cluster: DeployedCluster, host: string, ...args: string[]): Stream {
  return startScript(cluster, host, SCRIPT, ...args);
}

/** Runs the script `volume-data` without input, and returns its output. */
export async function volumeData(cluster: DeployedCluster, host: string, ...args: string[]): Promise<string> {
  return (await text(outputOf(startVolumeData(cluster, host, ...args)))).trim();
}

/** Whether two hosts are the same agent. Behind two jump hosts, different machines may have one address. */
export function isOneAgent(...both: readonly (readonly [DeployedCluster, host: string])[]): boolean {
  return new Set(both.map(([{ name, bastion }, host]) => `${name} ${bastion?.host} ${host}`)).size === 1;
}

/** Starts the session that takes the lock of a volume. */
export function startLockSession(
  cluster: DeployedCluster,
  { host, folder, operation }: LockedVolume,
): Stream {
  return detachedStreamOn(cluster, host, scriptLine(SCRIPT, ["lock-session", folder, operation]));
}

/** Runs an action of the script that needs the lock of a volume, and returns its output. */
export function runLockedAction(
  cluster: DeployedCluster,
  { host, folder, operation }: LockedVolume,
  action: "label" | "leave-out" | "switch" | "switch-part" | "start-empty" | "finish" | "end-operation",
  ...args: string[]
): Promise<string> {
  return volumeData(cluster, host, action, folder, operation, ...args);
}

/** The identity of a volume. A volume that has none gets one. */
export async function identityOf(cluster: DeployedCluster, volume: DeployedVolume): Promise<Identity> {
  const [id = "", origin = EMPTY] = (await volumeData(cluster, volume.host, "identity", volume.folder)).split(
    " ",
  );
  return { id, origin };
}

/** The contents of a volume's folder, which has the data and the old data. */
export async function listingOf(cluster: DeployedCluster, volume: DeployedVolume): Promise<Listing> {
  const [now, ...names] = (await volumeData(cluster, volume.host, "list", volume.folder)).split("\n");
  return { now: Number(now), names };
}

/** A file system of an agent. */
export interface Disk {
  /** Unique on that agent. */
  readonly id: number;
  readonly freeBytes: number;
}

/** The size of a volume's data, and the places for a copy of it. */
export interface Measures {
  readonly bytes: number;
  readonly disk: Disk;
  /** A backup makes its local copy here if that fits. For a folder, it is the same as `disk`. */
  readonly agentDisk: Disk;
}

/** It reads the size of every file. */
export async function measuresOf(cluster: DeployedCluster, volume: DeployedVolume): Promise<Measures> {
  return JSON.parse(await volumeData(cluster, volume.host, "measure", volume.folder)) as Measures;
}

/** Unpacks a tar archive beside the data of a volume. The end of the lock removes it again, unless it has become the data. */
export async function unpack(
  cluster: DeployedCluster,
  volume: LockedVolume,
  archive: AsyncIterable<Buffer>,
): Promise<void> {
  const { host, folder, operation } = volume;
  await feed(archive, startVolumeData(cluster, host, "unpack", folder, operation));
}

/** Whether the script's action `unpack` or `fetch` has failed because the archive has ended before its end marker. */
export function isCutOffArchive(error: unknown): boolean {
  return (error as ProgramError).exitCode === EXIT_CODES.cutOff;
}

/** The parts of a switch that differ between its users. */
export interface SwitchOptions {
  /** Replace only this folder of the volume. */
  readonly subPath?: string;
  /** The name of old data to return to. @default the unpacked data */
  readonly to?: string;
  /** Marks the operation as unfinished, until the action `finish`. */
  readonly kind?: Marked;
}

/**
 * Switches a volume, or a folder in it, to other data, and prints how to delete the old data. No task may be using it.
 *
 * @returns whether there was old data
 */
export async function switchData(
  cluster: DeployedCluster,
  volume: LockedVolume,
  { subPath, to = "incoming", kind }: SwitchOptions = {},
): Promise<boolean> {
  if (subPath) return reportOld(volume, await runLockedAction(cluster, volume, "switch-part", subPath));
  const { old, mark = "" } = namesOfSwitch(await listingOf(cluster, volume), kind);
  return reportOld(volume, await runLockedAction(cluster, volume, "switch", to, old, mark));
}

/**
 * Switches volumes to their unpacked data. No agent begins before all are ready, and each then goes on even if this command is killed.
 *
 * @param onReady is called just before that; if it throws, the data stays unchanged
 */
export async function switchAll(
  cluster: DeployedCluster,
  volumes: readonly LockedVolume[],
  onReady?: () => void,
): Promise<void> {
  const calls = new Map<string, string[]>();
  for (const volume of volumes) {
    const { old } = namesOfSwitch(await listingOf(cluster, volume));
    calls.getOrInsert(volume.host, ["switch-all"]).push(volume.folder, volume.operation, "incoming", old, "");
  }
  const sessions = [...calls].map(([host, args]) =>
    detachedStreamOn(cluster, host, scriptLine(SCRIPT, args)),
  );
  let olds: string[];
  try {
    olds = (await Promise.all(sessions.map(firstLine))).flatMap((line) => line.split(" "));
    onReady?.();
    for (const { input } of sessions) input.write("\n");
  } finally {
    for (const { input } of sessions) input.end();
  }
  await Promise.all(sessions.map(({ ended }) => ended));
  for (const volume of volumes)
    reportOld(volume, olds.find((old) => path.dirname(old) === volume.folder) ?? "");
}

/** Lets a volume that has lost its data start without any. */
export async function startEmpty(
  cluster: DeployedCluster,
  volume: LockedVolume,
  kind?: Marked,
): Promise<void> {
  const { mark = "" } = namesOfSwitch(await listingOf(cluster, volume), kind);
  await runLockedAction(cluster, volume, "start-empty", mark);
}

/** Removes the marks of `switchData`, once the operation has reported its success. That success stands even if this fails. */
export async function finishOperation(cluster: DeployedCluster, volume: LockedVolume): Promise<void> {
  const finish = () => runLockedAction(cluster, volume, "finish");
  await finish()
    .catch(finish)
    .catch(({ message }: Error) =>
      warn(`${volume.name} still has the mark of an unfinished operation: ${message}`),
    );
}

function reportOld(volume: DeployedVolume, old: string): boolean {
  if (old === "") return false;
  const until =
    volume.machine !== undefined && volume.disk === undefined ? ` until ${volume.agent} is replaced` : "";
  // The command `volumes` lists `VOLUME/data.before-…` as `VOLUME.before-…`.
  const advice = commandAdvice("volumes", "--delete", `${volume.name}${path.extname(old)}`);
  print(`the old data of ${volume.name} is kept${until}; to delete it, run:\n  ${advice}`);
  return true;
}
