/** Finds the environment or the project of `--data-from`, as it was last deployed. */
import { resolve } from "node:path";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import type { EnvironmentScope } from "../../../client/cluster/environment-scope";
import { findMachine } from "../../../client/cluster/nodes";
import { queryPins } from "../../../client/cluster/pins";
import type { LoginOptions } from "../../../client/cluster/state-copy/declared-clusters";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { inEnvironment } from "../../../client/stacks/environments";
import { exists } from "../../../lib/contracts/existence";
import { PRODUCTION } from "../../../lib/contracts/environment-format";
import { latestManifests, type Manifest } from "../../../lib/contracts/manifest-format";
import type { ListedPin } from "../../../machines/protocol/pin-format";
import { clusterOfOther, deployedCluster } from "../other-environment";
import type { Declarations } from "../summary/declarations";
import { declarationsOn, resultsOn } from "../summary/masters";

/** The services and jobs whose data is copied. */
export interface Source {
  /** As messages name it: an environment, or the folder of another project. */
  readonly name: string;
  readonly cluster: DeployedCluster;
  /** Whether it was found on the target's own cluster. */
  readonly isBeside: boolean;
  readonly declarations: Declarations;
  /** Those of all stacks on its cluster, the oldest first. */
  readonly manifests: readonly Manifest[];
  readonly pins: readonly ListedPin[];
}

/** A volume that a deployed service or job of the source mounts. */
export interface SourceVolume {
  readonly name: string;
  readonly agent: string;
  readonly folder: string;
  readonly resource: string;
}

/** Whether the value of `--data-from` is the folder of a project. No environment has such a name. */
export function isFolder(typed: string): boolean {
  return /^\.|\//.test(typed);
}

/** Another environment on the target's cluster. It needs neither that one's secrets nor its state. Undefined if it has no data there. */
export async function sourceBeside(
  own: DeployedCluster,
  scope: EnvironmentScope,
): Promise<Source | undefined> {
  const source = await sourceOn({ ...own, scope, volumes: undefined }, scope.chosen, true);
  return [...source.declarations.values()].some(({ spec }) => spec?.volumes?.length) ? source : undefined;
}

/**
 * Another environment on its own cluster, or the production of another project. Call it outside of a session, because it may synthesize.
 *
 * @throws Error with the fix, if that is not deployed
 */
export async function sourceElsewhere(name: string, options: LoginOptions): Promise<Source> {
  const project = process.cwd();
  if (!isFolder(name)) return sourceOn(await clusterOfOther(project, name, options), name, false);
  const folder = resolve(name);
  if (!exists(`${folder}/cdktf.json`))
    throw new Error(
      `--data-from must be an environment, or the folder of a project with a cdktf.json, got ${JSON.stringify(name)}`,
    );
  // The state of a project is found from the current folder.
  process.chdir(folder);
  const cluster = await inEnvironment(PRODUCTION, () => deployedCluster(folder, {})).finally(() =>
    process.chdir(project),
  );
  return sourceOn(cluster, name, false);
}

/** @throws Error if its masters do not answer */
export async function sourceOn(cluster: DeployedCluster, name: string, isBeside: boolean): Promise<Source> {
  const [declarations, manifests] = await Promise.all([declarationsOn(cluster), manifestsOn(cluster)]);
  if (declarations === undefined)
    throw new Error(
      `the masters of ${cluster.name} do not answer, so it is not known who may get the data of ${name}`,
    );
  return { name, cluster, isBeside, declarations, manifests, pins: await queryPins(cluster) };
}

/** The latest manifest of each stack on a cluster. */
export async function manifestsOn(cluster: DeployedCluster): Promise<Manifest[]> {
  return latestManifests((await resultsOn(cluster)("manifests", {})).flat());
}

/** @throws Error if the machine of the volume is not known */
export async function locateVolume({ cluster, name }: Source, volume: SourceVolume): Promise<DeployedVolume> {
  const known = cluster.volumes?.find(({ resource }) => resource === volume.resource);
  if (known !== undefined) return known;
  const host = await findMachine(cluster, volume.agent);
  if (host === undefined)
    throw new Error(
      `${name} has ${volume.name} on ${volume.agent}, which this program does not know; run git pull, or merge the branch of ${name}`,
    );
  return { ...volume, id: "", host, cluster: cluster.name ?? "" };
}
