/** Finds out what the environment of `--from` runs. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { queryImages, type FolderImage } from "../../../client/cluster/image-versions";
import { queryPins } from "../../../client/cluster/pins";
import type { LoginOptions } from "../../../client/cluster/state-copy/declared-clusters";
import type { ListedPin } from "../../../machines/protocol/pin-format";
import { clusterOfOther, deployedCluster, otherEnvironment } from "../other-environment";

/** The images that an environment runs. */
export interface Source {
  readonly name: string;
  readonly cluster: DeployedCluster;
  readonly images: readonly FolderImage[];
  readonly pins: readonly ListedPin[];
}

/**
 * It looks on the target's own cluster first, which needs neither the other's secrets nor its state.
 *
 * @throws Error if the name is not that of another environment, or that one runs nothing
 */
export async function findSource(project: string, typed: string, options: LoginOptions): Promise<Source> {
  const { name, names } = otherEnvironment(project, typed, "--from");
  const own = await deployedCluster(project, options).catch(() => undefined);
  const beside = own?.scope && (await sourceOn({ ...own, scope: { names, chosen: name } }, name));
  const source = beside ?? (await sourceOn(await clusterOfOther(project, name, options), name));
  if (source === undefined) throw new Error(`${name} runs nothing; deploy it first, and test it`);
  return source;
}

async function sourceOn(cluster: DeployedCluster, name: string): Promise<Source | undefined> {
  const [images, pins] = await Promise.all([queryImages(cluster), queryPins(cluster)]);
  return images.length + pins.length === 0 ? undefined : { name, cluster, images, pins };
}
