/** Keeps the data in the `VOLUME` of the image of a `MesosTask` or a `MesosJob`. A Compose application plans that itself, by the same rules. */
import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import type { ServiceData } from "../../contracts/data-losses";
import {
  type DatabaseImage,
  databaseOf,
  OLD_POSTGRES_PATH,
  oldMountProblem,
} from "../../contracts/database-images";
import { PropertyError, ValidationError } from "../../errors";
import { isUnitTest } from "../../private/unit-test";
import { TaskRegistry } from "../../deployment/task-registry";
import { readDockerfile } from "../../task/images/dockerfile";
import { type ImageSource, lookUpImages, nameOfSource } from "../../task/images/lookup/image-sources";
import { ImageCatalog } from "../../task/images/lookup/image-catalog";
import { ImageFolder } from "../../task/images/task-image";
import type { MesosTaskProps } from "../../task/properties/mesos-task-props";
import type { CompleteTask } from "../../task/properties/task-rules";
import type { TaskVolume } from "../../task/properties/task-volume";
import { UpdateStrategy } from "../../task/properties/update-strategy";
import { IMAGE_VOLUMES, Volumes } from "../../task/volumes/volumes";
import { DataRecord, programMounts, volumeNameOf } from "./data-record";
import {
  becauseOf,
  type Blocker,
  placementBlocker,
  replicaBlocker,
  storeFolder,
  storeMount,
  storeRules,
} from "./store";
import { withUndeclaredData } from "./undeclared-data";
import { databaseImageOf, type ImageUse, isCache, isIdle, knownVolumes } from "./volume-contents";
import { invalid, shown } from "../../private/value-checks";

/**
 * Adds the folder for its image's `VOLUME` to a task that needs one, and the agent's check for any that the synth does not know. An
 * image that cannot be read gets no folder, which would tie every stateless service to one agent.
 *
 * @param given its properties without their defaults
 * @throws ValidationError if it would lose such data, or `dataFolders` does not fit
 */
export function withImageVolumes(
  scope: Construct,
  task: CompleteTask,
  given: MesosTaskProps,
  isJob?: true,
): CompleteTask {
  if (task.keepImageVolumes === false) {
    if (task.isPlainMesos) return task;
    const name = nameOfSource(sourceOf(given));
    record(scope, task, undefined, { isJob, imagePaths: [], declined: [""] }, { name });
    return task;
  }
  const use = withUndeclaredData({ ...imageUse(scope, given), isJob }, mountedPaths(task));
  const known = knownVolumes(use).filter((path) => !isWrongGuess(task, use, path));
  const unmounted = known.filter((path) => !isMounted(task, path));
  const idle = unmounted.filter((path) => isIdle(use, path));
  const open = unmounted.filter((path) => !idle.includes(path));
  const isOnlyCache = !task.keepImageVolumes && open.every((path) => isCache(use, path));
  const blocker = blockerOf(task, given, isOnlyCache);
  if (blocker !== undefined && !isOnlyCache) throw dataLossRefusal(scope, task, use, open, blocker);
  if (blocker !== undefined && open.length > 0)
    Annotations.of(scope).addInfo(
      `Redis counts as a cache that starts empty, because ${blocker.cause}; to confirm that, set keepImageVolumes to false`,
    );
  if (task.isPlainMesos) {
    if (isUnknown(use)) refuseUnknownImage(scope, task, use);
    return task;
  }
  const store =
    blocker === undefined && (task.keepImageVolumes || open.length > 0) ? storeOf(scope, task) : undefined;
  const unkept =
    store === undefined ? unmounted : [...idle, ...known.filter((path) => isInVolume(task, path))];
  const imagePaths = known.filter((path) => !unkept.includes(path));
  record(scope, task, store, { isJob, imagePaths, isUnread: store && isUnknown(use) }, databaseImageOf(use));
  return {
    ...task,
    // With a read-only root, it can write to no other folder.
    container: { ...task.container, imageVolumes: storeRules(unkept, !task.readOnlyRoot, use.undeclared) },
    ...(store && {
      volumes: [...task.volumes, store],
      updateStrategy: given.updateStrategy ?? UpdateStrategy.STOP_FIRST,
    }),
  };
}

function sourceOf({ cluster, image }: MesosTaskProps): ImageSource {
  const folder = ImageFolder.of(image);
  const dockerfile = folder && TaskRegistry.of(cluster).folderImages?.dockerfileOf(folder);
  return folder ? readDockerfile(dockerfile ?? "", folder.options) : image;
}

function imageUse(scope: Construct, props: MesosTaskProps): ImageUse {
  const { shellCommand, command, args = [] } = props;
  const source = sourceOf(props);
  const catalog = ImageCatalog.ofProject(scope);
  const use = lookUpImages([source], catalog)(source);
  catalog.save();
  return { ...use, words: shellCommand === undefined ? (command ?? args) : [shellCommand] };
}

/** Whether the image may have a `VOLUME` of which nothing is known. */
function isUnknown(use: ImageUse): boolean {
  const { unread, volumes } = use.configuration;
  return unread !== undefined && knownVolumes(use).every((path) => volumes.includes(path));
}

/** A tag may not show the version of PostgreSQL, but a volume at the path of those up to 17 does. */
function isWrongGuess({ volumes }: CompleteTask, { configuration }: ImageUse, path: string): boolean {
  return !configuration.volumes.includes(path) && volumes.some((one) => one.path === `${path}/data`);
}

/** The agent would give such a path a folder too, so the volume around it and its backups would lack that data. */
function isInVolume({ volumes }: CompleteTask, path: string): boolean {
  return volumes.some((one) => !one.readOnly && path.startsWith(`${one.path}/`));
}

/** A mount is the user's choice for all that lies in it. */
function isMounted(task: CompleteTask, path: string): boolean {
  return mountedPaths(task).some((outer) => `${path}/`.startsWith(`${outer}/`));
}

function mountedPaths(task: CompleteTask): string[] {
  return [...task.volumes.map((one) => one.path), ...otherPathsOf(task)];
}

function otherPathsOf({ tmpfs = [], files = {} }: CompleteTask): string[] {
  return [...tmpfs.map(({ path }) => path), ...Object.keys(files)];
}

function blockerOf(
  task: CompleteTask,
  { updateStrategy }: MesosTaskProps,
  isOnlyCache: boolean,
): Blocker | undefined {
  if (task.isPlainMesos) return { cause: "a plain Mesos has no volumes" };
  const volumes = Volumes.ofCreated(task.cluster);
  if (volumes === undefined)
    return {
      cause: "its cluster is in another stack",
      fix: "mount a Volume there",
    };
  const place = volumes.placeOfImageVolumes;
  const advice = `add the volume "${IMAGE_VOLUMES}" before the task`;
  if (place === undefined)
    return { cause: "its cluster has no fixed agent for volumes", fix: `${advice}, on an agent that stays` };
  // All replicas would have to share one agent.
  if (isOnlyCache && task.replicas > 1) return { cause: "it has several replicas" };
  return (
    replicaBlocker({ ...task, updateStrategy }) ??
    placementBlocker(task, place, `mount a volume there, or ${advice},`)
  );
}

function dataLossRefusal(
  scope: Construct,
  task: CompleteTask,
  { isJob }: ImageUse,
  paths: readonly string[],
  blocker: Blocker,
): ValidationError {
  return new ValidationError(
    scope,
    task.keepImageVolumes
      ? `'keepImageVolumes' must be possible, got true; it is not, ${becauseOf(blocker)}`
      : `'volumes' must keep the image's VOLUME ${paths.join(", ")}, got no mount there; each ${isJob ? "run" : "restart"} would lose its data, ${becauseOf(blocker)}`,
    task.keepImageVolumes ? "keepImageVolumes" : "volumes",
  );
}

/** The agents of a plain Mesos check nothing. A unit test looks nothing up, and deploys nothing. */
function refuseUnknownImage(scope: Construct, { image }: CompleteTask, { configuration }: ImageUse): void {
  // eslint-disable-next-line no-restricted-properties -- test runners name themselves there
  if (isUnitTest(scope, process.env)) return;
  throw new PropertyError(
    scope,
    "image",
    `must be readable on a plain Mesos, which loses the data of any VOLUME, got ${shown(image)} (${configuration.unread}); ` +
      "log in to its registry, or set keepImageVolumes to false if it has no data to keep",
  );
}

function storeOf(
  scope: Construct,
  { cluster, taskName, replicas, dataFolders = {} }: CompleteTask,
): TaskVolume {
  const key = storeFolder(taskName);
  const other = Object.keys(dataFolders).find((one) => one !== key);
  if (other !== undefined)
    throw invalid(scope, "dataFolders", `have only the key "${key}"`, other, "change it to that");
  return storeMount((Volumes.of(cluster) as Volumes).imageVolumes(), dataFolders[key] ?? key, replicas);
}

/** Also a task without the folder has an entry, by which a deploy sees that it has lost that or another mount. */
function record(
  scope: Construct,
  task: CompleteTask,
  mount: TaskVolume | undefined,
  image: Pick<ServiceData, "isJob" | "imagePaths" | "isUnread" | "declined">,
  program: DatabaseImage,
): void {
  const { services } = DataRecord.of(TaskRegistry.of(task.cluster));
  const key = storeFolder(task.taskName);
  const store = mount && {
    path: "",
    kind: "image" as const,
    volume: volumeNameOf(mount.volume),
    folder: mount.subPath ?? "",
    key,
  };
  const rival = [...services.values()].find(
    (one) =>
      store &&
      one.task !== task.taskName &&
      one.store?.volume === store.volume &&
      one.store.folder === store.folder,
  );
  if (rival !== undefined)
    throw new ValidationError(
      scope,
      `'dataFolders' must give each task a folder of its own, got "${store?.folder}" for ${rival.task} too; ` +
        `give the newer task another one, as in { "${key}": "${key}-2" }`,
    );
  const data: ServiceData = {
    task: task.taskName,
    isTask: true,
    mounts: programMounts(task.volumes),
    store,
    ...image,
    otherPaths: otherPathsOf(task),
    abandoned: task.abandonedData,
  };
  const server = { ...program, postgresPath: task.environment?.PGDATA };
  services.set(task.taskName, { ...data, database: databaseOf(server, data) });
  const problem = !image.isJob && mountedPaths(task).includes(OLD_POSTGRES_PATH) && oldMountProblem(server);
  if (problem) Annotations.of(scope).addWarning(problem.text);
}
