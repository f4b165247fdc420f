/** The guard against a deploy after which a task would lack its data, or could not read it. Our plans and the provisioners call it. */
import { basename } from "node:path";
import { IMAGE_VOLUMES_PATH } from "../../lib/contracts/definition-format";
import {
  dataLosses,
  type DataLoss,
  type DataMount,
  knownServices,
  lossText,
  missingVariablesText,
  type ServiceData,
} from "../../lib/contracts/data-losses";
import { databaseOf } from "../../lib/contracts/database-images";
import {
  refuseVersions,
  type VersionChange,
  versionChanges,
  versionWarnings,
} from "../../machines/protocol/database-versions";
import { isManifestOf, latestManifests, type Manifest } from "../../lib/contracts/manifest-format";
import type { ParamsOf, RequestName, ResultOf } from "../../machines/protocol/requests";
import type { Owner } from "../../lib/contracts/owner";
import type { VolumeSpec } from "../../lib/contracts/task-spec";

/** Sends a request to all masters of a cluster, and returns the results of those that have one. */
export type QueryAll = <Name extends RequestName>(
  request: Name,
  params: ParamsOf<Name>,
) => Promise<ResultOf<Name>[]>;

/** The entries of a stack's services and jobs on one cluster. */
export interface DataRecords {
  readonly before: readonly ServiceData[];
  readonly after: readonly ServiceData[];
  /** Those of earlier deploys, the oldest first. */
  readonly earlier: readonly ServiceData[];
}

/** Whether a deploy installs a task. */
export type IsDeployed = (task: string) => boolean;

const namesOf = (all: readonly ServiceData[]): string[] => all.map(({ task }) => task);
const volumesOf = ({ mounts, store }: ServiceData) =>
  [...mounts, ...(store ? [store] : [])].map(({ volume }) => volume);

/**
 * Completes the records of a state with what the masters know: removed tasks, those that another stack runs, and those of a lost state.
 *
 * @throws Error if a running task that the state lacks would lose the values of its secrets
 */
export async function withManifests(
  { before, after, earlier }: DataRecords,
  stack: Omit<Owner, "id">,
  query: QueryAll,
  isDeployed: IsDeployed = () => true,
): Promise<DataRecords> {
  const [recorded, declared] = [new Set(namesOf(before)), new Set(namesOf(after))];
  const added = after.filter(({ task }) => !recorded.has(task));
  const [manifests, declarations] = await Promise.all([
    query("manifests", {}).then((all) => latestManifests(all.flat())),
    added.length === 0 ? [] : query("declarations", {}),
  ]);
  const live = new Map(declarations.flat().map((one) => [one.name, one]));
  const own = manifests.filter((one) => isManifestOf(one, { ...stack, id: "" }, [...recorded, ...declared]));
  const mounted = new Set(after.flatMap(volumesOf));
  // An unrelated project may have used the same name.
  const isSameTask = (one: ServiceData, owner: Owner) =>
    owner.project === stack.project ||
    live.get(one.task)?.owners?.some((claim) => claim.stack === owner.stack) ||
    volumesOf(one).some((volume) => mounted.has(volume));
  const ofOthers = manifests.flatMap(({ owner, services }) =>
    services.filter((one) => declared.has(one.task) && isSameTask(one, owner)),
  );
  const inManifests = knownServices([...ofOthers, ...own.flatMap(({ services }) => services)]);
  const running = inManifests.filter(
    ({ task }) => live.has(task) && !recorded.has(task) && (declared.has(task) || before.length === 0),
  );
  for (const now of added) {
    const { spec, isJob } = live.get(now.task) ?? {};
    if (spec === undefined) continue;
    if (isDeployed(now.task)) refuseUnset(spec, now);
    if (running.some(({ task }) => task === now.task)) continue;
    const data = { ...liveData(now.task, spec, now), isJob };
    running.push({ ...data, database: databaseOf({ name: spec.image ?? "" }, data) });
  }
  return { before: [...before, ...running], after, earlier: [...earlier, ...inManifests] };
}

/** The losses and the other versions of databases, as far as the user has not agreed to them. */
export function evaluateData({ before, after, earlier }: DataRecords, isDeployed: IsDeployed = () => true) {
  const known = knownServices([...earlier, ...before]);
  return {
    losses: dataLosses(before, after, known).filter(({ task }) => isDeployed(task)),
    versions: versionChanges(before, after, known).filter(({ service }) => isDeployed(service.task)),
  };
}

/**
 * @returns the warnings
 * @throws Error with the ways to go on, if data would be lost or unreadable
 */
export function refuseDataLoss(losses: readonly DataLoss[], versions: readonly VersionChange[]): string[] {
  refuseVersions(versions);
  if (losses.length > 0) throw new Error(lossText(losses));
  return versionWarnings(versions);
}

/**
 * The next manifest of a stack.
 *
 * @param entries those that it adds to the last one, the oldest first
 */
export function nextManifest(
  all: readonly Manifest[],
  owner: Owner,
  entries: readonly ServiceData[],
): Manifest {
  const own = latestManifests(all).filter((one) => isManifestOf(one, owner, namesOf(entries)));
  return {
    owner,
    serial: Math.max(0, ...all.map(({ serial }) => serial)) + 1,
    services: knownServices([...own.flatMap(({ services }) => services), ...entries]),
  };
}

/** The parts of a deployed spec that concern its data. */
export interface Deployed {
  readonly secrets?: Readonly<Record<string, unknown>>;
  readonly volumes?: readonly Omit<VolumeSpec, "resource">[];
  readonly container?: { readonly mounts?: readonly { readonly path: string }[] };
}

/** @throws Error if a live task has secrets whose values are missing now */
export function refuseUnset({ secrets = {} }: Deployed, now: ServiceData): void {
  const names = Object.keys(secrets).filter((name) => now.unset?.includes(name));
  if (names.length > 0) throw new Error(missingVariablesText(now.task, names.join(", ")));
}

/** A spec does not name its image's `VOLUME`. So it has those of its new version. */
export function liveData(task: string, { volumes = [], container }: Deployed, now: ServiceData): ServiceData {
  const mounts = volumes.map(({ path, folder, subPath = "", isReadOnly = false }): DataMount => {
    return { path, kind: "volume", volume: basename(folder), folder: subPath, isReadOnly };
  });
  const store = mounts.find(({ path }) => path === IMAGE_VOLUMES_PATH);
  const others = [...(container?.mounts ?? []).map(({ path }) => path), ...(now.otherPaths ?? [])];
  return {
    task,
    mounts: mounts.filter((one) => one !== store),
    store: store && { ...store, path: "", kind: "image" },
    imagePaths: now.imagePaths,
    isUnread: Boolean(now.isUnread),
    otherPaths: others.filter((path) => !mounts.some((one) => one.path === path)),
  };
}
