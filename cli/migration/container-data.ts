/** Decides which folders the migration copies out of containers, and into which volumes. */
import type { ImageVolumeRules } from "../../lib/contracts/container-spec";
import { contains, type DataFolder, type DataMount } from "../../lib/contracts/data-losses";
import { IMAGE_VOLUMES_PATH, imageVolumesFolder } from "../../lib/contracts/definition-format";
import { liesIn } from "../../lib/contracts/upload-format";
import { mountedPaths, settingIn } from "./definitions";
import type { Container, Facts, StoredTask } from "./facts";
import type { DeclaredTask } from "./program";

/** A folder of a container that the migration copies. */
export interface Copy {
  readonly container: Container;
  readonly path: string;
  /** Absent if the program has no place for it, so that the copy stays on the agent. */
  readonly to?: DataFolder;
  /** For the `VOLUME` of an image: the folder that keeps all of them, and those that this copy has. */
  readonly store?: { readonly folder: string; readonly paths: readonly string[] };
}

/** The copies, and the reasons why other data cannot be kept. */
export interface ContainerData {
  readonly copies: readonly Copy[];
  /** A token `TASK:PATH` for each `VOLUME` that the program gives up. */
  readonly disposed: readonly string[];
  readonly refusals: readonly string[];
}

/** No data that lasts is below these. */
const PASSING = ["/tmp", "/run", "/var/run", "/dev", "/proc", "/sys"];

/** Plans the copies, whether or not the containers have such folders. */
export function containerData(facts: Facts, declared: readonly DeclaredTask[]): ContainerData {
  const [copies, disposed, refusals]: [Copy[], string[], string[]] = [[], [], []];
  const used = facts.tasks.flatMap(foldersOf);
  for (const container of facts.containers) {
    const old = facts.tasks.find(({ name }) => name === container.name);
    const now = declared.find(({ name }) => name === container.name);
    if (old === undefined || old.isJob) continue;
    const volumes = ownVolumes(container, old, now);
    if (now === undefined) {
      if (container.host !== undefined)
        copies.push(...outermost(volumes).map((path) => ({ container, path })));
      continue;
    }
    const wanted = wantedCopies(container, old, now, volumes);
    const lose = (path: string, reason: string, fix: string) => {
      if (!volumes.some((one) => liesIn(one, path))) return;
      if (isGivenUp(now, path)) disposed.push(`${container.name}:${path}`);
      else refusals.push(`${container.name} would lose its data in ${path}, because ${reason}; ${fix}`);
    };
    const consent = (path: string) => `add "${container.name}:${path}" to its 'abandonedData'`;
    if (container.volumes === undefined && getsUnknownVolumes(old, now))
      refusals.push(
        `${container.name} would lose the data in any VOLUME of its image, because neither its agent nor a registry shows them; ` +
          `give each of these paths a volume, and ${consent("/")}`,
      );
    for (const copy of wanted) {
      const { path, to } = copy;
      const others = copies.flatMap((one) => (one.container === container ? [] : (one.to ?? [])));
      // The folder that keeps a task's VOLUME has nothing at a path that its image does not declare.
      const isUndeclared = path === rulesOf(now).undeclared;
      const taken = used.filter(({ folder }) => !isUndeclared || folder !== copy.store?.folder);
      if (now.data?.abandoned?.includes(`${container.name}:${path}`))
        disposed.push(`${container.name}:${path}`);
      else if (container.host === undefined) refusals.push(...outOfReach(now, path, volumes));
      else if ([...taken, ...others].some((other) => contains(to, other) || contains(other, to)))
        lose(
          path,
          `the volume ${to.volume} has other data there`,
          `give it a volume of its own, or ${consent(path)}`,
        );
      else copies.push(copy);
    }
    for (const path of volumes.filter((one) => !wanted.some((copy) => liesIn(one, copy.path))))
      if (!now.mounts.some((mount) => liesIn(path, mount.path)))
        lose(
          path,
          "no volume keeps this VOLUME of its image",
          "set 'keepImageVolumes: true' to keep it, or false to give it up",
        );
  }
  return { copies, disposed: [...new Set(disposed)], refusals: [...new Set(refusals)] };
}

/** The paths of the image's `VOLUME` whose data is only in the container. */
function ownVolumes({ volumes = [] }: Container, { definition }: StoredTask, now?: DeclaredTask): string[] {
  const mounted = mountedPaths(definition);
  const unkept = settingIn(definition, "UNKEPT_VOLUMES")?.split("\n") ?? [];
  // No release has kept a folder that the image does not declare.
  const undeclared = now && rulesOf(now).undeclared;
  if (undeclared !== undefined && !volumes.includes(undeclared)) unkept.push(undeclared);
  return [...new Set([...volumes, ...(now?.data?.imagePaths ?? [])])]
    .filter((path) => ![...PASSING, ...mounted].some((folder) => liesIn(path, folder)) && path !== "/")
    .filter((path) => !mounted.includes(IMAGE_VOLUMES_PATH) || unkept.includes(path))
    .filter((path) => !now?.data?.otherPaths.some((other) => liesIn(path, other)));
}

/** A copy for each folder that gets a mount. Each replaces its folder in the volume, so the outer ones there come first. */
function wantedCopies(
  container: Container,
  old: StoredTask,
  now: DeclaredTask,
  volumes: readonly string[],
): (Copy & { readonly to: DataFolder })[] {
  const mounted = mountedPaths(old.definition);
  const wasRetained = (path: string) =>
    mounted.some((folder) => liesIn(path, folder)) ||
    (mounted.includes(IMAGE_VOLUMES_PATH) && !volumes.includes(path) && container.volumes?.includes(path));
  const isNew = ({ path, kind, isReadOnly }: DataMount) =>
    !isReadOnly &&
    kind !== "file" &&
    !wasRetained(path) &&
    (volumes.includes(path) || !followsImage(now, path));
  const ofMounts = now.mounts
    .filter(isNew)
    .map(({ path, volume, folder }) => ({ container, path, to: { volume, folder } }));
  const { unkept = [] } = rulesOf(now);
  const open = volumes.filter(
    (path) =>
      !unkept.includes(path) &&
      !ofMounts.some((copy) => liesIn(path, copy.path)) &&
      !now.mounts.some((mount) => mount.path === path),
  );
  const store = now.data?.store;
  const ofStore = outermost(open).flatMap((path) => {
    if (store === undefined) return [];
    const folder = imageVolumesFolder(store.folder, container.replica);
    const paths = open.filter((one) => liesIn(one, path));
    return { container, path, to: { volume: store.volume, folder: folder + path }, store: { folder, paths } };
  });
  return [...ofMounts, ...ofStore].sort((one, other) => one.to.folder.length - other.to.folder.length);
}

/** A refusal for a container on an agent without a login. A new volume shows that its folder has data, whatever the image says. */
function outOfReach(
  { name, data, mounts }: DeclaredTask,
  path: string,
  volumes: readonly string[],
): string[] {
  const hasData = volumes.includes(path) || mounts.some((one) => one.path === path && one.kind === "volume");
  if (!hasData) return [];
  const consent = data === undefined ? "" : `, or add "${name}:${path}" to its 'abandonedData'`;
  return [
    `${name} would lose its data in ${path}, because it runs on an agent that AWS scales; save the data yourself, and then have AWS end that agent${consent}`,
  ];
}

/** Whether a task begins to keep the `VOLUME` of an image that the synth could not read. */
function getsUnknownVolumes(old: StoredTask, now: DeclaredTask): boolean {
  const isNew = now.data?.store !== undefined && !mountedPaths(old.definition).includes(IMAGE_VOLUMES_PATH);
  return isNew && now.data?.isUnread === true && !isGivenUp(now, "/");
}

/** Such a mount gets the code of each new image. A copy would count as changed by the task, and stay. */
function followsImage({ definition }: DeclaredTask, path: string): boolean {
  return (
    definition.container?.volumes?.some((one) => one.container_path === path && one.fill === "follow") ??
    false
  );
}

/** Whether the program declares data disposable. */
function isGivenUp({ name, data, definition }: DeclaredTask, path: string): boolean {
  if (data === undefined || data.abandoned?.includes(`${name}:${path}`)) return true;
  const { unkept = [] } = rulesOf({ definition });
  return [...unkept, ...(data.declined ?? [])].some((one) => one === "" || one === path);
}

function rulesOf({ definition }: Pick<DeclaredTask, "definition">): ImageVolumeRules {
  return definition.container_spec?.imageVolumes ?? {};
}

function outermost(paths: readonly string[]): string[] {
  return paths.filter((path) => !paths.some((other) => other !== path && liesIn(path, other)));
}

/** The folders of volumes in which a task has its data. Each mount names `…/VOLUME/data` on the agent. */
function foldersOf({ definition }: StoredTask): DataFolder[] {
  return (definition.container?.volumes ?? []).flatMap(({ host_path, sub_path: folder = "" }) => {
    const volume = host_path?.split("/").at(-2);
    return volume === undefined ? [] : { volume, folder };
  });
}
