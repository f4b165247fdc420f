/**
 * Decides which services get a folder for their image's `VOLUME`. The agent finds the paths, so a service whose image is unread gets one
 * too. No blocker depends on a lookup: one that fails can add a folder, but never takes a service's own away.
 */
import { posix } from "node:path";
import type { DatabaseImage } from "../../contracts/database-images";
import { isKeepable } from "../../contracts/image-settings";
import {
  becauseOf,
  type Blocker,
  placementBlocker,
  replicaBlocker,
  storeFolder,
} from "../../workloads/image-volumes/store";
import { withUndeclaredData } from "../../workloads/image-volumes/undeclared-data";
import {
  databaseImageOf,
  type ImageUse,
  isCache,
  isIdle,
  knownVolumes,
} from "../../workloads/image-volumes/volume-contents";
import type { IVolume } from "../../task/volumes/volume";
import { ComposeMount } from "./compose-service-options";
import { borrowedMounts, type PlannedMount } from "./mounts";
import type { ComposeService, Properties } from "./service";
import type { ImageCatalog } from "../../task/images/lookup/image-catalog";
import { lookUpImages } from "../../task/images/lookup/image-sources";
import { dockerfileOf, type ServiceImages } from "./images";

/** Where a service keeps the volumes of its image. */
export interface PlannedImageVolumes {
  /** In the application's volume. Anonymous volumes are there too, so data stays if the file begins or ceases to list its path. */
  readonly folder: string;
  /** The folder that it would have without `dataFolders`. */
  readonly key?: string;
  /** The paths that are known at synth. */
  readonly paths: readonly string[];
  /** Paths at which the agent must add no volume. */
  readonly unkept: readonly string[];
  /** The one of `paths` that the image does not declare. */
  readonly undeclared?: string;
}

/** The parts of a service's plan that matter here. */
export interface MountedService {
  readonly service: ComposeService;
  readonly isJob: boolean;
  /** The properties that the file sets. */
  readonly properties: Properties;
  readonly mounts: readonly PlannedMount[];
  readonly imageVolumes?: PlannedImageVolumes;
  /** If it has no such folder, the paths of its image's `VOLUME` that need none. */
  readonly disposable?: readonly string[];
  /** The known paths of its image's `VOLUME`, whether it may have others, and the signs of a database. */
  readonly image?: DatabaseImage & { readonly paths: readonly string[]; readonly isUnread: boolean };
}

/** The application's volume: the user's, one that the cluster can add, or none. */
type Source = IVolume | "cluster" | "none";

/** An imported cluster adds one only for data that would be lost, and not for a cache. On AWS, the stack would need a provider for it. */
export type VolumeSource = Source | "imported";

/** Adds the folders, and the mounts by which `volumes_from` shares them. It reports each `VOLUME` that is not kept, or not known. */
export function withImageVolumes<Planned extends MountedService>(
  services: readonly Planned[],
  uses: ImageUses,
  given: VolumeSource,
): Planned[] {
  const hasData = () => services.some((one) => needsVolume(one, useOf(one, uses)));
  const source = given !== "imported" ? given : hasData() ? "cluster" : "none";
  const entries = services.flatMap(({ service }) => service.keys.volumes_from ?? []);
  const sharing = new Set(entries.map((entry) => entry.split(":")[0]));
  const done = new Map<Planned, { result: Planned; shared: PlannedMount[] }>();
  const plan = (planned: Planned): { result: Planned; shared: PlannedMount[] } => {
    const known = done.get(planned);
    if (known !== undefined) return known;
    // A circle is refused with the order of the services.
    done.set(planned, { result: planned, shared: [] });
    const offered = borrowedMounts(planned.service, (name) =>
      services.filter((one) => one.service.name === name).flatMap((one) => plan(one).shared),
    );
    const taken = takenPaths(planned);
    const borrowed = [...new Map(offered.map((one) => [one.path, one])).values()].filter(
      ({ path }) => !taken.has(path),
    );
    const mounted = { ...planned, mounts: [...planned.mounts, ...borrowed] };
    const use = useOf(mounted, uses);
    const imageVolumes = planOwn(mounted, use, source, sharing.has(planned.service.name));
    const { volumes, unread } = use.configuration;
    const image = {
      ...databaseImageOf(use),
      paths: volumes.filter(isKeepable),
      isUnread: unread !== undefined,
    };
    const disposable = imageVolumes ? undefined : disposablePaths(mounted, use);
    done.set(planned, {
      result: { ...mounted, imageVolumes, disposable, image },
      shared: [...borrowed, ...knownMounts(imageVolumes)],
    });
    return plan(planned);
  };
  return services.map((one) => plan(one).result);
}

/** The mounts that the agent is known to add. */
export function knownMounts(volumes: PlannedImageVolumes | undefined): PlannedMount[] {
  const { folder = "", paths = [] } = volumes ?? {};
  return paths.map((path) => ({ kind: ComposeMount.VOLUME, path, source: folder + path, isReadOnly: false }));
}

function useOf(planned: MountedService, uses: ImageUses): ImageUse {
  const { service, isJob } = planned;
  const servesHttps = service.keys.ports?.some(({ published }) => published === "443");
  return withUndeclaredData({ ...uses(service), isJob }, [...takenPaths(planned)], servesHttps);
}

function planOwn(
  planned: MountedService,
  use: ImageUse,
  source: Source,
  isShared: boolean,
): PlannedImageVolumes | undefined {
  const { service } = planned;
  const { keepImageVolumes: wish } = service.options;
  const [{ volumes, unread }, taken] = [use.configuration, takenPaths(planned)];
  const open = volumes.filter((path) => !taken.has(path) && isKeepable(path));
  if (!(wish ?? (open.length > 0 || unread !== undefined))) return undefined;
  const outside = open.filter((path) => !isInVolume(planned, path));
  const blocker = blockerOf(planned, source);
  if (blocker !== undefined) {
    reportLoss(planned, use, blocker);
    return undefined;
  }
  // The services of `volumes_from` share the mount around such a path, so its data stays there.
  const shares = isShared || Boolean(service.keys.volumes_from?.length);
  const paths = shares ? outside : open;
  if (unread !== undefined && isShared)
    service.warn([], `${notRead(unread)}, so volumes_from does not share it; list its path in volumes`);
  else if (unread !== undefined && !wish)
    service.warn(
      [],
      `${notRead(unread)}. Any data there is kept, so the service runs on the volume's agent and stops before updates. ` +
        "In your program, set keepImageVolumes to true to confirm that, or to false if the image has no such data",
    );
  if (paths.length > 0)
    service.report(
      "decided",
      [],
      `the image's VOLUME ${paths.join(", ")} is kept under the name of the service`,
    );
  const unkept = [...leftOut(planned), ...(shares ? open.filter((path) => isInVolume(planned, path)) : [])];
  return { folder: storeFolder(service.name), paths, unkept, undeclared: use.undeclared };
}

function notRead(cause: string): string {
  return `the image's VOLUME cannot be read (${cause})`;
}

/** The agent sees the mounts that are made, but not those that are left out. */
function disposablePaths(planned: MountedService, use: ImageUse): string[] {
  const made = [...planned.mounts, ...(planned.properties.tmpfs ?? [])].map(({ path }) => path);
  const known = knownVolumes(use).filter((path) => isIdle(use, path) || isCache(use, path));
  return [...new Set([...leftOut(planned), ...known])].filter((path) => !made.includes(path));
}

/** The known paths with data that no mount keeps. */
function openPaths(planned: MountedService, use: ImageUse): string[] {
  const taken = takenPaths(planned);
  return knownVolumes(use).filter(
    (path) => !taken.has(path) && !isInVolume(planned, path) && !isIdle(use, path),
  );
}

function needsVolume(planned: MountedService, use: ImageUse): boolean {
  const { keepImageVolumes: wish } = planned.service.options;
  return (
    planned.mounts.some(isOfVolume) || (wish ?? openPaths(planned, use).some((path) => !isCache(use, path)))
  );
}

function reportLoss(planned: MountedService, use: ImageUse, blocker: Blocker): void {
  const { service, isJob } = planned;
  const reason = becauseOf(blocker);
  if (service.options.keepImageVolumes)
    return service.refuse([], `keepImageVolumes cannot be true, ${reason}`);
  const { unread } = use.configuration;
  const open = openPaths(planned, use);
  const subject = `the image's VOLUME ${open.join(", ")}`;
  if (open.some((path) => !isCache(use, path)))
    service.refuse(
      [],
      `${subject} would lose its data ${isJob ? "after each run" : "at each restart"}, ${reason}`,
    );
  else if (open.length > 0)
    service.report("decided", [], `Redis counts as a cache that starts empty, because ${blocker.cause}`);
  else if (unread !== undefined)
    service.warn(
      [],
      `${notRead(unread)}. One that the file does not mount fails ${isJob ? "each run" : "the deploy"}, ${reason}`,
    );
}

function blockerOf(
  { service: { options }, properties, mounts }: MountedService,
  source: Source,
): Blocker | undefined {
  const advice = "give the application a volume";
  if (source === "none") return { cause: "its cluster is in another stack", fix: advice };
  const task = {
    ...options,
    spread: options.spread ?? properties.spread,
    updateStrategy: options.updateStrategy ?? properties.updateStrategy,
    replicas: options.autoscaling?.maxReplicas ?? options.replicas ?? properties.replicas ?? 1,
  };
  // The task itself refuses a place that does not fit.
  if (options.keepImageVolumes || mounts.some(isOfVolume)) return replicaBlocker(task);
  return (
    replicaBlocker(task) ?? placementBlocker(task, source === "cluster" ? undefined : source._place, advice)
  );
}

function isOfVolume({ kind }: PlannedMount): boolean {
  return kind !== ComposeMount.FILES && kind !== ComposeMount.NONE;
}

/** Whether a path lies within a mount that keeps what is written there. */
function isInVolume({ service, mounts }: MountedService, path: string): boolean {
  const own = (service.options.volumes ?? []).filter(({ readOnly }) => !readOnly);
  return [...own, ...mounts.filter((one) => isOfVolume(one) && !one.isReadOnly)].some((one) =>
    path.startsWith(`${one.path}/`),
  );
}

/** Mounts of the file that are left out, so that the task sees the image's files. A volume there would keep the first version of those. */
function leftOut({ service, mounts }: MountedService): string[] {
  const made = new Set(mounts.filter(isOfVolume).map(({ path }) => path));
  return (service.keys.volumes ?? [])
    .map(({ target }) => posix.resolve("/", target))
    .filter((path) => !made.has(path));
}

/** The paths for which the file or the user has chosen. */
export function takenPaths(planned: MountedService): Set<string> {
  const { service, properties, mounts } = planned;
  const { volumes = [], files = {}, tmpfs = properties.tmpfs ?? [] } = service.options;
  return new Set([
    ...[...mounts, ...volumes, ...tmpfs].map(({ path }) => path),
    ...Object.keys(files),
    ...leftOut(planned),
  ]);
}

/** Gives the image of a service, with its configuration. */
export type ImageUses = (service: ComposeService) => ImageUse;

/** Looks up the images of all services at once, and the base images of those with `build`. */
export function imageUses(
  services: readonly ComposeService[],
  images: ServiceImages,
  catalog: ImageCatalog,
): ImageUses {
  const sources = new Map(
    services.map((service) => {
      const builder = images.builderOf(service);
      // A service without an image is refused, and needs no warning.
      const name = service.keys.image || "scratch";
      return [service, service.options.image ?? (builder ? dockerfileOf(builder) : name)];
    }),
  );
  const imageOf = lookUpImages([...sources.values()], catalog);
  return (service) => ({ ...imageOf(sources.get(service)), words: service.words });
}
