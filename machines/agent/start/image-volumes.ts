/** Decides which folders of an image's `VOLUME` are kept, and where. */
import { posix } from "node:path";
import type { ContainerStart, ContainerMount, VolumeMount } from "../../../lib/contracts/container-spec";
import { IMAGE_VOLUMES_PATH } from "../../../lib/contracts/definition-format";
import { isKeepable, isTemporary } from "../../../lib/contracts/image-settings";
import { ConfigurationError } from "./image";

/** The image before anything hides it, and the agent's folders. */
export interface Site {
  /** A path in the image without links; undefined behind a loop. */
  resolve(path: string): string | undefined;
  /** Whether the image has something else than a folder there. */
  isFile(resolved: string): boolean;
  /** Whether Mesos has mounted a volume there, or around it. */
  isInMount(resolved: string): boolean;
  /** Whether a folder of the agent has anything in it. */
  hasData(folder: string): boolean;
  /** Whether the store has ever got this `VOLUME`. */
  isFilled(store: VolumeMount, path: string): boolean;
}

export interface ImageVolumePlan {
  /** The mount that names the folder which keeps them. */
  readonly store?: VolumeMount;
  readonly kept: readonly { readonly path: string; readonly resolved: string }[];
  /** The paths whose data ends with the task. */
  readonly lost: readonly string[];
  /** All mounts of the task, with one for each kept path in place of the store. */
  readonly volumes: readonly VolumeMount[];
  readonly mounts: readonly ContainerMount[];
}

/** Mesos needs its own files in these. */
const OF_MESOS = /^\/(|etc|mnt|mnt\/mesos(\/.*)?)$/;

/** @throws Error if a guarded task would lose data */
export function planImageVolumes(
  spec: ContainerStart,
  declared: readonly string[],
  site: Site,
): ImageVolumePlan {
  const { volumes = [], mounts = [], imageVolumes: { undeclared, unkept = [], isGuarded } = {} } = spec;
  const paths = [...declared, ...(undeclared === undefined ? [] : [undeclared])].filter(
    (one) => !unkept.includes(one),
  );
  const store = volumes.find(({ path }) => path === IMAGE_VOLUMES_PATH);
  const taken = paths.length === 0 ? new Map<string, undefined>() : mountedFolders(spec, site);
  const [kept, lost]: [{ path: string; resolved: string }[], string[]] = [[], []];
  for (const path of paths) {
    const resolved = site.resolve(path) ?? "/";
    if (taken.has(resolved) || !isKeepable(resolved)) continue;
    let outer = resolved;
    while (outer !== "/" && !taken.has(outer)) outer = posix.dirname(outer);
    const around = taken.get(outer);
    if (store === undefined || OF_MESOS.test(resolved) || site.isFile(resolved)) {
      if (around !== undefined || site.isInMount(resolved)) continue;
      // A mount around it is the task's own choice.
      if (isGuarded && outer === "/" && !isTemporary(path)) throw imageVolumeRefusal(path, store);
      lost.push(path);
      continue;
    }
    // The volume around it may have its data, which must not be hidden.
    const inner = around === undefined ? undefined : posix.join(around, posix.relative(outer, resolved));
    if (inner !== undefined && !site.isFilled(store, path) && site.hasData(inner)) continue;
    taken.set(resolved, undefined);
    kept.push({ path, resolved });
  }
  if (store === undefined) return { kept, lost, volumes, mounts };

  const outerFirst = <Mount extends { readonly path: string }>(all: readonly Mount[]): Mount[] =>
    all
      .filter(({ path }) => path !== IMAGE_VOLUMES_PATH)
      .map((mount) => ({ mount, length: (site.resolve(mount.path) ?? "").length }))
      .sort((a, b) => a.length - b.length)
      .map(({ mount }) => mount);
  const added = kept.map(({ path }) => ({
    path,
    folder: store.folder,
    subPath: posix.join(store.subPath, path),
  }));
  const hidden =
    mounts.length === 0 ? [] : kept.map(({ path }): ContainerMount => ({ kind: "volume", path }));
  return {
    store,
    kept,
    lost,
    volumes: outerFirst([...volumes, ...added]),
    mounts: outerFirst([...mounts, ...hidden]),
  };
}

/** The paths of all other mounts. That of a writable volume has its folder on the agent. */
function mountedFolders(
  { volumes = [], mounts = [] }: ContainerStart,
  site: Site,
): Map<string, string | undefined> {
  const taken = new Map<string, string | undefined>();
  const add = (path: string, folder?: string) => {
    const resolved = site.resolve(path);
    if (resolved !== undefined) taken.set(resolved, folder);
  };
  for (const { path, folder, subPath, isReadOnly } of volumes)
    add(path, isReadOnly ? undefined : folder + subPath);
  for (const { kind, path } of mounts) if (kind !== "volume") add(path);
  return taken;
}

function imageVolumeRefusal(path: string, store: VolumeMount | undefined): Error {
  const fix = store
    ? "it cannot be kept as a whole, so mount volumes at the folders with data"
    : "set keepImageVolumes to true, or mount a volume there";
  return new ConfigurationError(
    `the image's VOLUME '${path}' would lose its data at each restart; ${fix}. To go on without it, set keepImageVolumes to false`,
  );
}
