import * as path from "node:path";
import { text } from "node:stream/consumers";
import { COMMAND } from "../../terminal/command-name";
import { print } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { feed, outputOf, startScript, type Stream } from "../ssh/stream";
import type { Identity } from "./backup-choice";
import type { DeployedVolume } from "./deployed-volumes";

const SCRIPT = path.join(__dirname, "../bin/volume-data");

/** Starts the script `volume-data` on an agent. */
export function startVolumeData(cluster: DeployedCluster, host: string, ...args: string[]): Stream {
  return startScript(cluster, host, SCRIPT, ...args);
}

/** Runs the script `volume-data` without input, and returns its output. */
export async function volumeData(cluster: DeployedCluster, host: string, ...args: string[]): Promise<string> {
  return (await text(outputOf(startVolumeData(cluster, host, ...args)))).trim();
}

/** The identity of a volume. A volume that has none gets one. */
export async function identityOf(
  cluster: DeployedCluster,
  { host, folder }: DeployedVolume,
): Promise<Identity> {
  const [id = "", origin = "empty"] = (await volumeData(cluster, host, "identity", folder)).split(" ");
  return { id, origin };
}

/** Unpacks a tar archive beside the data of a volume. If reading or unpacking fails, the partial data is removed. */
export async function unpack(
  cluster: DeployedCluster,
  { host, folder }: DeployedVolume,
  archive: AsyncIterable<Buffer>,
): Promise<void> {
  try {
    await feed(archive, startVolumeData(cluster, host, "unpack", folder));
  } catch (error) {
    await volumeData(cluster, host, "discard", folder).catch(() => undefined);
    throw error;
  }
}

/**
 * Switches a volume, or a folder in it, to the unpacked data, and prints how to delete the old data. No task may be using it.
 *
 * @returns whether there was old data
 */
export async function switchData(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  subPath?: string,
): Promise<boolean> {
  return runSwitch(cluster, volume, "switch", ...(subPath ? [subPath] : []));
}

/** Data that a switch has replaced. */
export interface OldData {
  readonly name: string;
  /** When it was replaced. */
  readonly time: string;
}

/** The newest old data that a volume still has. */
export async function lastOldData(
  cluster: DeployedCluster,
  { host, folder }: DeployedVolume,
): Promise<OldData | undefined> {
  const name = (await volumeData(cluster, host, "list", folder))
    .match(/^data\.before-\d{14}$/gm)
    ?.sort()
    .at(-1);
  if (name === undefined) return undefined;
  return { name, time: name.replace(/\D+(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z") };
}

/** Like `switchData`, but to old data. */
export function switchBack(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  { name }: OldData,
): Promise<boolean> {
  return runSwitch(cluster, volume, "switch-back", name);
}

async function runSwitch(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  verb: string,
  ...args: string[]
): Promise<boolean> {
  const old = await volumeData(cluster, volume.host, verb, volume.folder, ...args);
  if (old === "") return false;
  const until =
    volume.machine !== undefined && volume.disk === undefined ? ` until ${volume.agent} is replaced` : "";
  print(
    `the old data of ${volume.name} is kept${until}; to delete it, run:\n  npx ${COMMAND} ssh ${volume.host} -- sudo rm -r ${old}`,
  );
  return true;
}
