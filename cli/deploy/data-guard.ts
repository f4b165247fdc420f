/** Applies the guard on data to a plan. */
import { type DataLoss, recordedServices, recordText } from "../../lib/contracts/data-losses";
import { asWord } from "../../lib/contracts/manifest-format";
import { evaluateData, refuseDataLoss, withManifests } from "../../client/cluster/data-guard";
import { allResourcesOf, provisionerInput, type Template } from "../../client/stacks/template";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import { plannedCommits } from "./planned-commits";
import { changesOf, resourcesOf } from "./summary/changes";
import { dataRecordsOf } from "./summary/data-records";
import { queryAll, clustersToQuery } from "./summary/masters";

/** Whether a deploy installs a task of a cluster. */
type IsDeployed = (task: string, cluster: string | undefined) => boolean;

/**
 * @returns the warnings
 * @throws Error with the ways to go on, if the plan has a loss or a version of a database to which the user has not agreed
 */
export async function refuseLostData(planned: PlannedStack, isDeployed?: IsDeployed): Promise<string[]> {
  try {
    const { losses, versions } = await evaluatePlan(planned, queryAll, isDeployed);
    return refuseDataLoss(losses, versions);
  } catch (error) {
    // A clone that is behind needs git pull, and not the advice to give up a colleague's data.
    const { refusal, warnings = [] } = (await plannedCommits(planned, [])) ?? {};
    throw new Error(
      refusal ?? [...warnings.map((one) => `WARNING: ${one}`), (error as Error).message].join("\n"),
    );
  }
}

/** Whether a stack records where its tasks and Compose services keep their data. */
export function hasDataRecord(template: Template): boolean {
  return allResourcesOf(template).some(({ args }) => recordedServices(args.input).length > 0);
}

/** @throws Error if a running service would lose the values of its secrets */
export async function lostData(
  planned: PlannedStack,
  query = queryAll,
): Promise<(DataLoss & { cluster?: string })[]> {
  return (await evaluatePlan(planned, query)).losses;
}

async function evaluatePlan(
  planned: PlannedStack,
  query: typeof queryAll,
  isDeployed: IsDeployed = () => true,
) {
  const changed = dataRecordsOf(changesOf(planned.plan ?? {}, planned.template)).filter(
    ({ before, after }) => recordText(before) !== recordText(after),
  );
  const results = await Promise.all(
    changed.map(async ({ cluster, ...records }) => {
      const masters = query(
        clustersToQuery(planned).find(({ name }) => name === cluster),
        planned.folder,
      );
      const manifest = resourcesOf(planned.template).find(
        (one) => one.cluster === cluster && one.metadata.keepsManifest,
      );
      const project = provisionerInput(manifest?.block, "check-manifest")?.project;
      const isOwn = (task: string) => isDeployed(task, cluster);
      const { losses, versions } = evaluateData(
        await withManifests(records, { stack: asWord(planned.name), project }, masters, isOwn),
        isOwn,
      );
      return { losses: losses.map((loss) => ({ ...loss, cluster })), versions };
    }),
  );
  return {
    losses: results.flatMap(({ losses }) => losses),
    versions: results.flatMap(({ versions }) => versions),
  };
}
