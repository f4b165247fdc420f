/** Plans the migration of a cluster from its machines' responses, wherever an earlier run has left it. */
import { COMMAND } from "../../client/terminal/print";
import { containerData } from "./container-data";
import type { Facts, OldCluster, Renewal } from "./facts";
import { READY } from "./journal";
import { type ClusterPlan, declaredOn, planCluster } from "./plan";
import type { DeclaredTask } from "./program";
import { hasPresentFormat, isNode, readFacts, storedProgress, type Survey } from "./read-facts";

/** A cluster with its old stacks. `isOwn` says whether one of them creates its machines. */
export type Surveyed = Pick<OldCluster, "name" | "stacks"> & { readonly isOwn: boolean };

/** Gives the KiB in some folders of an agent's containers, undefined for each that is missing, and then the KiB that are free. */
export type Measure = (
  host: string,
  folders: readonly (readonly [id: string, path: string])[],
) => Promise<(number | undefined)[]>;

/** @throws Error if another project must migrate the cluster first */
export async function planSurveyed(
  cluster: Surveyed,
  survey: Survey,
  measure: Measure,
): Promise<ClusterPlan> {
  const { name, stacks } = cluster;
  const stored = storedProgress(survey);
  const renewal = renewalOf(cluster, survey, stored?.journal);
  const live = readFacts(survey);
  const facts =
    stored?.facts ??
    (renewal === "nothing"
      ? { ...live, tasks: [], containers: [], strays: [], connections: [], machinePorts: [] }
      : await withFolders(live, declaredOn(cluster), measure));
  const agents = cluster.isOwn ? [...survey.agents.keys()] : undefined;
  const journal = stored?.journal ?? [];
  const migrated = journal.includes(READY) ? live.tasks : [];
  return planCluster({ name, renewal, facts, stacks, agents, journal, migrated });
}

function renewalOf({ name, isOwn }: Surveyed, survey: Survey, journal?: readonly string[]): Renewal {
  if (isOwn) return "machines";
  const isMigrated = journal === undefined ? hasPresentFormat(survey) : journal.includes(READY);
  if (isMigrated) return "nothing";
  if (![...survey.masters.values()].some(isNode)) return "launcher";
  throw new Error(
    `the machines of ${name} belong to another project, which must migrate them first; upgrade that project, and run npx ${COMMAND} deploy there`,
  );
}

/** Adds to the facts the folders that the new program needs from the containers, as far as these have them. */
async function withFolders(
  facts: Facts,
  declared: readonly DeclaredTask[],
  measure: Measure,
): Promise<Facts> {
  const { copies } = containerData(facts, declared);
  const sizes = new Map<object, number | undefined>();
  const agents = await Promise.all(
    facts.agents.map(async (agent) => {
      const own = copies.filter(({ container }) => container.host === agent.host);
      if (own.length === 0) return agent;
      const measured = await measure(
        agent.host,
        own.map(({ container, path }) => [container.id, path]),
      );
      own.forEach((copy, index) => sizes.set(copy, measured[index]));
      return { ...agent, freeKiB: measured[own.length] };
    }),
  );
  const containers = facts.containers.map((container) => {
    const folders = copies.flatMap((copy) => {
      const size = copy.container === container ? sizes.get(copy) : undefined;
      return size === undefined ? [] : [[copy.path, size] as const];
    });
    return { ...container, folders: Object.fromEntries(folders) };
  });
  return { ...facts, agents, containers };
}
