import * as path from "node:path";
import { text } from "node:stream/consumers";
import { COMMAND } from "../../terminal/command-name";
import { print } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { feed, outputOf, startScript, type Stream } from "../ssh/stream";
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

/** Switches a volume, or a folder in it, to the unpacked data, and prints how to delete the old data. No task may be using it. */
export async function switchData(
  cluster: DeployedCluster,
  volume: DeployedVolume,
  subPath?: string,
): Promise<void> {
  const old = await volumeData(cluster, volume.host, "switch", volume.folder, ...(subPath ? [subPath] : []));
  if (old === "") return;
  const until =
    volume.machine !== undefined && volume.disk === undefined ? ` until ${volume.agent} is replaced` : "";
  print(
    `the old data of ${volume.name} is kept${until}; to delete it, run:\n  npx ${COMMAND} ssh ${volume.host} -- sudo rm -r ${old}`,
  );
}
