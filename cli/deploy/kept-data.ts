/** Refuses plans after which a task or a Compose service would lack its data or could not read it, wherever the state is. */
import { basename } from "node:path";
import { IMAGE_VOLUMES_PATH } from "../../lib/contracts/definition-format";
import type { VolumeSpec } from "../../lib/contracts/task-spec";
import { allResourcesOf, type Template } from "../../client/stacks/template";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import {
  type DataLoss,
  dataLosses,
  type DataMount,
  lossText,
  missingVariablesText,
  recordedServices,
  type ServiceData,
} from "../../lib/contracts/data-losses";
import { databaseOf } from "../../lib/contracts/database-images";
import { refuseVersions, versionChanges } from "../../lib/contracts/database-versions";
import { plannedCommits } from "./planned-commits";
import { changesOf } from "./summary/changes";
import { type DataRecords, dataRecordsOf } from "./summary/data-records";
import type { Answers } from "./summary/declarations";
import { askMasters } from "./summary/masters";
import { stoppedBy } from "./summary/tasks";

/** Whether a deploy installs a task of a cluster. */
type IsDeployed = (task: string, cluster: string | undefined) => boolean;

/** @throws Error with the ways to go on, if the plan has a loss or a version of a database to which the user has not agreed */
export async function refuseLostData(
  planned: PlannedStack,
  isDeployed: IsDeployed = () => true,
): Promise<void> {
  const records = await completeRecords(planned, askMasters, isDeployed);
  try {
    refuseVersions(
      records.flatMap(({ cluster, before, after, known }) =>
        versionChanges(before, after, known).filter(({ service }) => isDeployed(service.task, cluster)),
      ),
    );
    const losses = lossesIn(records, isDeployed);
    if (losses.length > 0) throw new Error(lossText(losses));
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

/**
 * Compares the records before and after a plan.
 *
 * @throws Error if a deployed service without a record would lose the values of its secrets
 */
export async function lostData(
  planned: PlannedStack,
  ask = askMasters,
  isDeployed: IsDeployed = () => true,
): Promise<(DataLoss & { cluster?: string })[]> {
  return lossesIn(await completeRecords(planned, ask, isDeployed), isDeployed);
}

function lossesIn(
  records: readonly DataRecords[],
  isDeployed: IsDeployed,
): (DataLoss & { cluster?: string })[] {
  return records
    .flatMap(({ cluster, before, after, known }) =>
      dataLosses(before, after, known).map((loss) => ({ ...loss, cluster })),
    )
    .filter(({ task, cluster }) => isDeployed(task, cluster));
}

/** Asks the masters about deployed services without a record, such as those of another stack. */
async function completeRecords(
  planned: PlannedStack,
  ask: typeof askMasters,
  isDeployed: IsDeployed,
): Promise<DataRecords[]> {
  if (planned.plan === undefined) return [];
  const changes = changesOf(planned.plan, planned.template);
  const records = dataRecordsOf(changes);
  let answers: Answers | undefined;
  for (const { cluster, before, after } of records) {
    for (const change of changes.filter((one) => one.cluster === cluster && one.before !== undefined)) {
      const name = stoppedBy(change);
      if (name === undefined || before.some(({ task }) => task === name)) continue;
      const now = after.find(({ task }) => task === name);
      if (now === undefined && change.action !== "destroy") continue;
      answers ??= await ask(planned);
      const { spec: live, isJob } = answers.get(cluster)?.get(name) ?? {};
      if (live === undefined) continue;
      if (isDeployed(name, cluster)) refuseUnset(live, now);
      const data = { ...liveData(name, live, now, after), isJob };
      before.push({ ...data, database: databaseOf({ name: live.image ?? "" }, data) });
    }
  }
  return records;
}

/** The parts of a deployed spec that concern its data. */
export interface Deployed {
  readonly secrets?: Readonly<Record<string, unknown>>;
  readonly volumes?: readonly Omit<VolumeSpec, "resource">[];
  readonly container?: { readonly mounts?: readonly { readonly path: string }[] };
}

/** @throws Error if a live task has secrets whose values are missing now */
export function refuseUnset({ secrets = {} }: Deployed, now: ServiceData | undefined): void {
  const names = Object.keys(secrets).filter((name) => now?.unset?.includes(name));
  if (now !== undefined && names.length > 0)
    throw new Error(missingVariablesText(now.task, names.join(", ")));
}

/** A spec does not name its image's `VOLUME`. So it has those of its new version, or after a renaming perhaps those of any service. */
export function liveData(
  task: string,
  { volumes = [], container }: Deployed,
  now: ServiceData | undefined,
  all: readonly ServiceData[],
): ServiceData {
  const mounts = volumes.map(({ path, folder, subPath = "", isReadOnly = false }): DataMount => {
    return { path, kind: "volume", volume: basename(folder), folder: subPath, isReadOnly };
  });
  const store = mounts.find(({ path }) => path === IMAGE_VOLUMES_PATH);
  const alike = now === undefined ? all.filter(() => store !== undefined) : [now];
  const others = [...(container?.mounts ?? []).map(({ path }) => path), ...(now?.otherPaths ?? [])];
  return {
    task,
    mounts: mounts.filter((one) => one !== store),
    store: store && { ...store, path: "", kind: "image" },
    imagePaths: alike.flatMap(({ imagePaths }) => imagePaths),
    isUnread: alike.some(({ isUnread }) => isUnread),
    otherPaths: others.filter((path) => !mounts.some((one) => one.path === path)),
  };
}
