/** Finds the environment that `--from` or `--data-from` names. */
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { locateCluster, locateStack } from "../../client/cluster/locate-cluster";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { provideState } from "../../client/cluster/state-copy/current-states";
import type { LoginOptions } from "../../client/cluster/state-copy/declared-clusters";
import { hasOtherManifest } from "../../client/stacks/current-stacks";
import { inEnvironment } from "../../client/stacks/environments";
import { projectEnvironments } from "../../client/stacks/stack-files";
import { synthesize } from "../../client/stacks/synthesize";
import { progress } from "../../client/terminal/print";
import { isEnvironment, PRODUCTION } from "../../lib/contracts/environment-format";

/**
 * @returns its name, and the `names` of the program
 * @throws Error if the name is not that of another environment than the command's
 */
export function otherEnvironment(
  project: string,
  typed: string,
  flag: string,
): { readonly name: string; readonly names: readonly string[] } {
  const record = projectEnvironments(project);
  if (record === undefined)
    throw new Error(`${flag} needs a program with an Environment; docs/environments.md shows how to add one`);
  const { names, chosen } = record;
  const name = typed === record.production ? PRODUCTION : typed;
  if (name !== chosen && (name === PRODUCTION || isEnvironment(names, name))) return { name, names };
  throw new Error(
    `${flag} must be one of the environments ${[PRODUCTION, ...names].join(", ")}, and not ${chosen} itself, got ${JSON.stringify(typed)}`,
  );
}

/** The cluster of the command's environment. */
export async function deployedCluster(project: string, options: LoginOptions): Promise<DeployedCluster> {
  await provideState(locateStack(project, {}), options);
  return withKeyAgents(locateCluster(project, {}));
}

/** The cluster of another one. Its synth needs that one's secret files. */
export async function clusterOfOther(
  project: string,
  name: string,
  options: LoginOptions,
): Promise<DeployedCluster> {
  progress(`synthesizing ${name}, to find its cluster`);
  const cluster = await inEnvironment(name, async () => {
    synthesize(project);
    return deployedCluster(project, options);
  }).catch((cause: Error) => {
    throw new Error(`${name} was not found on this cluster, nor on one of its own: ${cause.message}`, {
      cause,
    });
  });
  if (hasOtherManifest(project)) synthesize(project);
  return cluster;
}
