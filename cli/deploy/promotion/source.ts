/** Finds out what the environment of `--from` runs. */
import { provideState } from "../../../client/cluster/state-copy/current-states";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { queryImages, type FolderImage } from "../../../client/cluster/image-versions";
import { locateCluster, locateStack } from "../../../client/cluster/locate-cluster";
import { queryPins } from "../../../client/cluster/pins";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import type { LoginOptions } from "../../../client/cluster/state-copy/declared-clusters";
import { hasOtherManifest } from "../../../client/stacks/current-stacks";
import { inEnvironment } from "../../../client/stacks/environments";
import { projectEnvironments } from "../../../client/stacks/stack-files";
import { synthesize } from "../../../client/stacks/synthesize";
import { progress } from "../../../client/terminal/print";
import { isEnvironment, PRODUCTION } from "../../../lib/contracts/environment-format";
import type { ListedPin } from "../../../machines/protocol/pin-format";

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
  const record = projectEnvironments(project);
  if (record === undefined)
    throw new Error("--from needs a program with an Environment; docs/environments.md shows how to add one");
  const { names, chosen } = record;
  const name = typed === record.production ? PRODUCTION : typed;
  if (name === chosen || !(name === PRODUCTION || isEnvironment(names, name)))
    throw new Error(
      `--from must be another environment than ${chosen}, got ${JSON.stringify(typed)}; the program has ${[PRODUCTION, ...names].join(", ")}`,
    );
  const own = await deployedCluster(project, options).catch(() => undefined);
  const beside = own?.scope && (await sourceOn({ ...own, scope: { names, chosen: name } }, name));
  const source = beside ?? (await sourceOn(await clusterOfOther(project, name, options), name));
  if (source === undefined) throw new Error(`${name} runs nothing; deploy it first, and test it`);
  return source;
}

async function deployedCluster(project: string, options: LoginOptions): Promise<DeployedCluster> {
  await provideState(locateStack(project, {}), options);
  return withKeyAgents(locateCluster(project, {}));
}

async function clusterOfOther(
  project: string,
  name: string,
  options: LoginOptions,
): Promise<DeployedCluster> {
  progress(`synthesizing ${name}, to find its cluster`);
  const cluster = await inEnvironment(name, async () => {
    synthesize(project);
    return deployedCluster(project, options);
  });
  if (hasOtherManifest(project)) synthesize(project);
  return cluster;
}

async function sourceOn(cluster: DeployedCluster, name: string): Promise<Source | undefined> {
  const [images, pins] = await Promise.all([queryImages(cluster), queryPins(cluster)]);
  return images.length + pins.length === 0 ? undefined : { name, cluster, images, pins };
}
