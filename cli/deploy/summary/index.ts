import type { Pin } from "../../../client/cluster/pins";
import { clusterSummaries } from "../../../client/stacks/template";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import type { Removal } from "../leftovers";
import type { PlannedCommits } from "../planned-commits";
import type { Followers } from "../pull/followers";
import { accessItems } from "./access";
import { type Change, changesOf } from "./changes";
import { costOf } from "./cost";
import { containerData, storedData } from "./data";
import { abandonedFolders, movedFolders, policyItems } from "./data-records";
import type { DeclarationsByCluster } from "./declarations";
import { exposureItems } from "./exposure";
import { imageItems } from "./images";
import { jobItems } from "./jobs";
import { machinesOf, majorityWarnings } from "./machines";
import { openingLines } from "./openings";
import { roleItems } from "./role-rights";
import { routeItems } from "./routes";
import { serviceChanges } from "./services";
import { changing, type Summary } from "./summary";
import { tasksOf } from "./tasks";
import { type QueriedUpload, uploadSummary } from "./uploads";
import { volumesOf } from "./volumes";

export { fetchDeclarations } from "./masters";
export type { Summary } from "./summary";
export { summaryLines } from "./text";
export { previewUploads } from "./uploads";

const UNANSWERED = "so this plan misses what was changed outside this stack, such as a rollback or a stop";

/** A plan, with the parts of its summary that Terraform does not know. */
export interface DeployPlan
  extends
    PlannedStack,
    Partial<Pick<Summary, "pulls" | "pending" | "access" | "exposure" | "notes" | "warnings">> {
  /** The digests that its services and jobs get. */
  readonly pins?: readonly Pin[];
  /** With `--from`: where the images come from, by the addresses of their resources. */
  readonly promoted?: ReadonlyMap<string, string>;
  /** From `plannedCommits`. */
  readonly origin?: PlannedCommits;
  /** From `fetchKnownImages`. */
  readonly knownImages?: readonly string[];
  /** The tasks and volumes to remove that the state does not know. */
  readonly leftovers?: readonly Removal[];
  /** The services to restart once it is applied. */
  readonly followers?: readonly Followers[];
}

/**
 * Finds out what a plan means for a cluster.
 *
 * @param responses from `fetchDeclarations`; without them, it knows only the state
 * @param queried from `previewUploads`
 */
export function summarize(
  deployPlan: DeployPlan,
  responses: DeclarationsByCluster = new Map(),
  queried: readonly QueriedUpload[] = [],
): Summary {
  const { plan = {}, template, pulls, promoted, pending, access, knownImages, origin } = deployPlan;
  const whole = changesOf(plan, template);
  const all = withoutGuards(whole);
  // The old object of an interrupted replacement is no longer a machine or a volume of its cluster.
  const changes = all.filter(({ planned }) => planned.deposed === undefined);
  const clusters = clusterSummaries(template).map(([, cluster]) => cluster);
  const machines = machinesOf(changes);
  const volumes = volumesOf(changes, machines);
  const tasks = { ...tasksOf(changes, responses), pulls };
  const services = serviceChanges(tasks, { volumes, clusters });
  const { uploads, conflicts, warnings, notes } = uploadSummary(changes, queried);
  const items = {
    machines: changing(machines),
    services: services.map(({ item }) => item),
    jobs: jobItems(tasks),
    routes: routeItems(tasks, clusters),
    exposure: deployPlan.exposure ?? exposureItems(whole, tasks, clusters),
    access: access ?? [...accessItems(changes, tasks), ...roleItems(changes, tasks), ...policyItems(whole)],
    images: imageItems(changes, knownImages, promoted),
    uploads,
    data: [
      ...storedData(changes, volumes),
      ...movedFolders(whole),
      ...abandonedFolders(whole),
      ...containerData(services, machines),
    ],
  };
  const openings = openingLines(whole, clusters);
  const listed = new Set(Object.values(items).flatMap((list) => list.flatMap(({ addresses }) => addresses)));
  // It only follows the services and jobs of its application.
  for (const one of changes) if (one.metadata.endsUpdate) listed.add(one.address);
  return {
    ...items,
    conflicts,
    cost: costOf(all, plan, template),
    others: all.flatMap(({ address, type, name, action, cluster, planned: { deposed } }) => {
      if (action === undefined || (listed.has(address) && deposed === undefined)) return [];
      return { address, type, name: deposed === undefined ? name : `${name} (old object)`, action, cluster };
    }),
    outputsChange: Object.values(plan.output_changes ?? {}).some(({ actions }) => actions[0] !== "no-op"),
    // The files of services whose changes are pending are meant to be out of date.
    warnings: [
      ...majorityWarnings(machines),
      ...(deployPlan.warnings ?? []),
      ...(pending?.length ? [] : warnings),
      ...(origin?.warnings ?? []),
    ],
    notes: [...responses]
      .flatMap(([cluster, response]) =>
        response === undefined ? `the masters of ${cluster} did not answer, ${UNANSWERED}` : [],
      )
      .concat(notes, deployPlan.notes ?? []),
    ...(openings.length > 0 && { openings }),
    ...(origin && { commits: origin.commits }),
    ...(pulls && { pulls }),
    ...(pending && { pending }),
  };
}

/** Guards only follow other changes, unless there are none. */
function withoutGuards(changes: Change[]): Change[] {
  const others = changes.filter(({ metadata }) => !metadata.isGuard);
  return others.some(({ action }) => action !== undefined) ? others : changes;
}
