/** Finds the data that services would no longer see after a deploy, and writes the error message. */
import { parsed } from "./attempt";
import { INSTEAD } from "./condition-marks";

/** A folder in a volume. */
export interface DataFolder {
  readonly volume: string;
  /** Empty for the whole volume. */
  readonly folder: string;
}

/** Such a folder at a path of a container. */
export interface DataMount extends DataFolder {
  readonly path: string;
  /** `image` is a `VOLUME` of the image, and `file` a bind of a single file. */
  readonly kind: "volume" | "image" | "bind" | "file";
  readonly isReadOnly?: boolean;
  /** The key for it in `dataFolders`. Absent if the program has chosen the mount. */
  readonly key?: string;
  /** The key that it would have without the other volumes of its Compose file, if that is another. */
  readonly usualKey?: string;
}

/** A database server, and the mounted folders with its data. */
export interface Database {
  readonly program: string;
  /** The part of its version that decides the format of the data. Absent if it is not known. */
  readonly version?: string;
  readonly folders: readonly DataFolder[];
  /** Whether its image converts the data of earlier versions. */
  readonly isConverter?: boolean;
  /** Whether it is PostgreSQL 18 or later with its default `PGDATA`, and with a mount at the path that these versions expect. */
  readonly isAtHome?: boolean;
}

/** Where a service or a job keeps its data. The state and the masters have lists of these, so it is a stored format. */
export interface ServiceData {
  readonly task: string;
  /** The name of its Compose application. */
  readonly application?: string;
  readonly isJob?: boolean;
  /** Whether it is a `MesosTask` or a `MesosJob`, and no Compose service. */
  readonly isTask?: boolean;
  readonly mounts: readonly DataMount[];
  /** The folder that keeps each `VOLUME` of its image. Its path is empty. */
  readonly store?: DataMount;
  /** The known paths of its image's `VOLUME`, whether they are mounted or not. */
  readonly imagePaths: readonly string[];
  /** Whether its image may have other ones. */
  readonly isUnread?: boolean;
  /** The paths of all other mounts, and of those that are left out. */
  readonly otherPaths: readonly string[];
  /** The paths at which a property says that nothing is kept. An empty one stands for `store`. */
  readonly declined?: readonly string[];
  /** Its `abandonedData`, or that of its application. */
  readonly abandoned?: readonly string[];
  /** Its variables that are empty or left out, because neither `.env` nor the shell has their values. */
  readonly unset?: readonly string[];
  readonly database?: Database;
  /** Only `knownServices` adds this: the last known version on each folder that it has ever had. */
  readonly writtenDatabases?: readonly Database[];
}

/** Data that a service would no longer find. */
export interface DataLoss extends Pick<ServiceData, "task" | "application" | "isTask" | "isJob"> {
  /** The service before the deploy. The inherited members describe it afterwards. */
  readonly formerTask: string;
  readonly formerApplication?: string;
  /** Empty for the unknown paths of an image's `VOLUME`. */
  readonly path: string;
  /** Absent if the data is in the container. */
  readonly from?: DataFolder;
  /** The folder that the service would get instead. */
  readonly to?: DataFolder;
  /** Whether the data is that of an image's `VOLUME`, and of no mount. */
  readonly isOfImage?: boolean;
  /** Whether there is data only if the image, which could not be read, has a `VOLUME`. */
  readonly isUncertain: boolean;
  /** The entry of `dataFolders` that keeps it, if there is one. */
  readonly entry?: readonly [key: string, folder: string];
  /** The key of another volume that gets its folder, and must make way for that entry. */
  readonly rival?: string;
  /** Whether its Compose file makes its volume the same as another one. */
  readonly isJoined?: boolean;
  /** A mount that takes its folder away from this path, or brings it here. */
  readonly move?: MountMove;
}

/** A writable folder that a service gets at another path. */
export interface MountMove {
  readonly task: string;
  readonly was: DataMount;
  readonly is: DataMount;
  /** The folder of the image's `VOLUME` that may have been at the new path. */
  readonly hidden?: DataFolder;
}

/** Key of the list of services in the input of the record. */
export const RECORD_KEY = "compose_data";

/** A list of services in the input of a record; empty for any other resource. */
export function recordedServices(input: unknown, list = "services"): ServiceData[] {
  const text = (input as Record<string, unknown> | null | undefined)?.[RECORD_KEY];
  return (typeof text === "string" && parsed<Partial<Record<string, ServiceData[]>>>(text)?.[list]) || [];
}

/**
 * The last entry of each service, with the databases that it has had.
 *
 * @param entries the oldest first
 */
export function knownServices(entries: readonly ServiceData[]): ServiceData[] {
  const latest = new Map<string, ServiceData>();
  for (const one of entries) latest.set(one.task, withWrittenDatabases(one, latest.get(one.task)));
  return [...latest.values()];
}

function withWrittenDatabases(service: ServiceData, earlier: ServiceData | undefined): ServiceData {
  const { database, writtenDatabases: written = earlier?.writtenDatabases } = service;
  if (database?.version === undefined) return { ...service, writtenDatabases: written };
  const others = written?.filter((one) => !sharesData(one, database)) ?? [];
  return { ...service, writtenDatabases: [...others, database] };
}

/**
 * The value for `RECORD_KEY`: JSON in which Terraform finds no template, and no character to normalize. The order does not change it.
 *
 * @param copies the stack's `CopyPolicy`
 */
export function recordText(services: Iterable<ServiceData>, copies?: object): string {
  const sorted = [...services].sort((a, b) => (a.task < b.task ? -1 : 1));
  return JSON.stringify({ services: sorted, copies }).replace(
    /[$%#]|[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/**
 * The losses to which the user has not agreed. A service that is only removed has none: its data waits for its return. But a new service
 * with a mount at the same path counts as its new name.
 *
 * @param known from `knownServices`, for a service that returns
 */
export function dataLosses(
  before: readonly ServiceData[],
  after: readonly ServiceData[],
  known: readonly ServiceData[] = [],
): DataLoss[] {
  const added = after.filter(({ task }) => !before.some((old) => old.task === task));
  const losses = before.flatMap((old) => {
    const same = after.find(({ task }) => task === old.task);
    if (same !== undefined) return lossesOf(withImageOf(old, same), same, before, after);
    const isContinued = ({ path, from }: DataLoss) =>
      added.some((one) => isSame(from, folderAt(mountAt(one, path), path)));
    return successorsOf(old, added)
      .flatMap((one) => lossesOf(old, one, before, after))
      .filter((loss) => loss.to !== undefined && !isContinued(loss));
  });
  for (const old of known) {
    const now = added.find(({ task }) => task === old.task);
    if (now) losses.push(...lossesOf(old, now, before, after).filter((loss) => isWaiting(loss, before)));
  }
  // One folder cannot take the place of two, or the reverse.
  const isAmbiguous = ({ entry, application }: DataLoss) =>
    losses
      .filter((other) => other.application === application)
      .some(({ entry: other }) => other && (other[0] === entry?.[0]) !== (other[1] === entry?.[1]));
  return losses.map((loss) => (isAmbiguous(loss) ? { ...loss, entry: undefined } : loss));
}

/** The new services that may be a removed one under another name: those of its own application, if there are any. */
function successorsOf(old: ServiceData, added: readonly ServiceData[]): ServiceData[] {
  const alike = added.filter((one) => dataPaths(one).some((path) => dataPaths(old).includes(path)));
  // Records of earlier formats name no application, but it begins the name of each task.
  const closeness = ({ application }: ServiceData) =>
    application && old.task.startsWith(`${application}-`) ? application.length : 0;
  const closest = Math.max(...alike.map(closeness));
  return alike.filter((one) => closeness(one) === closest);
}

/** The image of a task that has declared its `VOLUME` disposable was not looked up, so it counts as the same as the new one. */
function withImageOf(old: ServiceData, { imagePaths, isUnread }: ServiceData): ServiceData {
  return old.isTask && old.declined?.includes("") ? { ...old, imagePaths, isUnread } : old;
}

/** Whether a removed service's data still exists, and no other service has taken it over. */
function isWaiting({ from }: DataLoss, services: readonly ServiceData[]): boolean {
  const used = services.flatMap((one) => mountsOf(one).concat(one.store ?? []));
  return from !== undefined && !used.some((one) => !one.isReadOnly && contains(one, from));
}

function lossesOf(
  old: ServiceData,
  now: ServiceData,
  before: readonly ServiceData[],
  after: readonly ServiceData[],
): DataLoss[] {
  // A new mount may hide a part of an old one.
  const hiding = now.mounts.filter(({ kind, isReadOnly }) => !isReadOnly && kind !== "file");
  const paths = new Set([...dataPaths(old), ...hiding.map(({ path }) => path)]);
  const moves = movesOf(old, now);
  const losses = [...paths].flatMap((path): DataLoss[] => {
    const [was, is] = [mountAt(old, path), mountAt(now, path)];
    const [from, to] = [folderAt(was, path), folderAt(is, path)];
    if (was?.isReadOnly || isSame(from, to)) return [];
    if (now.declined?.some((one) => one === path || (one === "" && was?.kind === "image" && !is))) return [];
    if (was === undefined ? !mayMoveOut(old, path, is) : isHarmless(was, path, now, after)) return [];
    const move = moves.find((one) => one.was === was) ?? moves.find((one) => one.is === is);
    if (move !== undefined && isPlainMove(move, path, old, now)) return [];
    const isOfImage = (was?.kind ?? "image") === "image";
    const isUncertain = isOfImage && !old.imagePaths.includes(path);
    // The user returns to a folder that was given up, so the newer one is hardly wanted.
    const isReturn = to !== undefined && old.abandoned?.includes(dataFolderName(to));
    const entry = was && is && !isReturn ? entryFor(was, is, path, before, after) : undefined;
    const { task, application, isTask, isJob } = now;
    const naming = from && is?.usualKey === from.folder ? afterRenaming(from, is, after) : {};
    const service = {
      task,
      formerTask: old.task,
      formerApplication: old.application,
      application,
      isTask,
      isJob,
    };
    return [{ ...service, path, from, to, isOfImage, isUncertain, entry, move, ...naming }];
  });
  // With a mount, the user has said where the container has its data.
  return losses
    .filter((loss) => loss.from !== undefined || loss.path !== "" || !losses.some(isMovable))
    .filter((loss) => !now.abandoned?.includes(consentFor(loss)));
}

/** The mounts that services get at other paths. */
export function mountMoves(before: readonly ServiceData[], after: readonly ServiceData[]): MountMove[] {
  return after.flatMap((now) => before.flatMap((old) => (old.task === now.task ? movesOf(old, now) : [])));
}

function movesOf(old: ServiceData, now: ServiceData): MountMove[] {
  const only = (own: ServiceData, other: ServiceData) =>
    own.mounts.filter(
      (one) => !one.isReadOnly && !other.mounts.some((same) => same.path === one.path && isSame(same, one)),
    );
  const added = only(now, old);
  return only(old, now).flatMap((was) => {
    const is = added.find((one) => isSame(one, was));
    if (is === undefined) return [];
    const below = mountAt(old, is.path);
    return {
      task: now.task,
      was,
      is,
      hidden: below?.kind === "image" ? folderAt(below, is.path) : undefined,
    };
  });
}

/** Describes a move, after the name of its folder. */
export function moveText({ task, was, is, hidden }: MountMove): string {
  const rest =
    hidden === undefined ? "" : `. Any files that were at ${is.path} stay in ${dataFolderName(hidden)}`;
  return `moves from ${was.path} to ${is.path} in ${task}, and its data stays${rest}`;
}

/** Whether a move hides no other data at this path, and leaves no program that we know without its own. */
function isPlainMove({ was, is }: MountMove, path: string, old: ServiceData, now: ServiceData): boolean {
  // Beside a mount at the earlier path, such an image refuses to start, or reaches that mount through a link.
  if (
    now.database?.isAtHome &&
    was.path === `${is.path}/data` &&
    now.database.folders.some((one) => isSame(one, is))
  )
    return path === was.path || (path === is.path && !old.mounts.some((one) => one.path === path));
  if (now.database?.folders.some((one) => isSame(one, is)) || now.imagePaths.includes(path)) return false;
  return mountAt(old, path) === was && mountAt(now, path) === is;
}

/** The advice for a volume that has left its usual folder, because of the name of another one. */
function afterRenaming(from: DataFolder, is: DataMount, after: readonly ServiceData[]): Partial<DataLoss> {
  const mounts = after.flatMap(mountsOf);
  if (mounts.some((one) => isSame(one, is) && one.usualKey === undefined))
    return { entry: undefined, isJoined: true };
  const rival = mounts.find((one) => isSame(one, from))?.key;
  return is.key === undefined ? {} : { entry: [is.key, from.folder], rival };
}

/** Whether a container may have the data of a `VOLUME` at a path that now gets a mount. */
function mayMoveOut(old: ServiceData, path: string, mount: DataMount | undefined): boolean {
  if (old.isJob || mount === undefined || mount.isReadOnly || old.otherPaths.includes(path)) return false;
  return old.imagePaths.includes(path) || (old.isUnread === true && mount.kind !== "bind");
}

/** Whether data stays in use, although a path no longer leads to its folder. */
function isHarmless(was: DataMount, path: string, now: ServiceData, after: readonly ServiceData[]): boolean {
  const is = mountAt(now, path);
  if (path === "") return is === undefined && !now.isUnread && openImagePaths(now).length === 0;
  // With `:ro`, a file of settings travels with its task.
  if (was.kind === "file" && now.otherPaths.includes(path)) return true;
  // An agent leaves a new `VOLUME` in the mount around it if that has files there.
  if (is?.kind === "image" && was.kind !== "image" && was.path !== path)
    return now.mounts.some((one) => one.path === was.path);
  if ((is !== undefined && is !== now.store) || now.imagePaths.includes(path)) return false;
  return after.flatMap(mountsOf).some((one) => !one.isReadOnly && contains(one, was));
}

/** There is none if it would take a folder from another mount, or let two uploads or databases share one. */
function entryFor(
  was: DataMount,
  is: DataMount,
  path: string,
  before: readonly ServiceData[],
  after: readonly ServiceData[],
): DataLoss["entry"] {
  const [from, to] = [folderAt(was, path) as DataFolder, folderAt(is, path) as DataFolder];
  if (is.key === undefined || from.volume !== to.volume || from.folder === "") return undefined;
  const isUpload = ({ kind }: DataMount) => kind === "bind" || kind === "file";
  const isTaken = (one: DataMount) => (isUpload(one) && isUpload(is) ? contains : isSame)(one, from);
  if (after.flatMap(mountsOf).some(isTaken)) return undefined;
  const has = (service?: ServiceData) =>
    service !== undefined && mountsOf(service).some((one) => isSame(one, to));
  // A removed service leaves its folder. But if it has a new name, it is among the new ones.
  const stays = ({ task }: ServiceData) =>
    after.some((one) => one.task === task || (has(one) && !before.some((old) => old.task === one.task)));
  if (before.some((one) => has(one) && stays(one))) return undefined;
  if (is.kind !== "image") return is.path === path ? [is.key, from.folder] : undefined;
  if (was.kind !== "image") return undefined;
  return [is.key, from.folder.slice(0, from.folder.length - path.length)];
}

/** The paths of a `VOLUME` at which nothing else is mounted. */
function openImagePaths({ imagePaths, mounts, otherPaths }: ServiceData): string[] {
  return imagePaths.filter((path) => !otherPaths.includes(path) && !mounts.some((one) => one.path === path));
}

function dataPaths(service: ServiceData): string[] {
  const writable = service.mounts.filter(({ isReadOnly }) => !isReadOnly).map(({ path }) => path);
  return [...writable, ...openImagePaths(service), ...(service.isUnread ? [""] : [])];
}

/** The mounts of a service, with those that the agent is known to add. */
export function mountsOf(service: ServiceData): DataMount[] {
  const { mounts, store } = service;
  const ofImage = openImagePaths(service).flatMap((path) =>
    store === undefined ? [] : { ...store, path, folder: store.folder + path },
  );
  return [...mounts, ...ofImage];
}

/** The innermost mount with a path. An image that could not be read may have a `VOLUME` anywhere else. */
export function mountAt(service: ServiceData, path: string): DataMount | undefined {
  if (service.otherPaths.includes(path)) return undefined;
  const [mount] = mountsOf(service)
    .filter((one) => `${path}/`.startsWith(`${one.path}/`))
    .sort((a, b) => b.path.length - a.path.length);
  return mount ?? (service.isUnread || path === "" ? service.store : undefined);
}

function folderAt(mount: DataMount | undefined, path: string): DataFolder | undefined {
  if (mount === undefined) return undefined;
  return { volume: mount.volume, folder: (mount.folder + path.slice(mount.path.length)).replace(/^\//, "") };
}

/** Its name in messages, in `abandonedData` and in the command `volumes`. */
export function dataFolderName({ volume, folder }: DataFolder): string {
  return folder === "" ? volume : `${volume}/${folder}`;
}

function isSame(one: DataFolder | undefined, other: DataFolder | undefined): boolean {
  return one !== undefined && other !== undefined && dataFolderName(one) === dataFolderName(other);
}

/** Whether `outer` equals or contains `inner`. */
export function contains(outer: DataFolder, inner: DataFolder): boolean {
  return `${dataFolderName(inner)}/`.startsWith(`${dataFolderName(outer)}/`);
}

/** Whether one of two folders equals or contains the other. */
export function overlaps(one: DataFolder, other: DataFolder): boolean {
  return contains(one, other) || contains(other, one);
}

/** Whether two databases have data in the same place. */
export function sharesData(one: Database, other: Database): boolean {
  return one.folders.some((folder) => other.folders.some((second) => overlaps(folder, second)));
}

/** Whether the command `move-data` can copy the data out of its container. */
export function isMovable({ from, path }: DataLoss): boolean {
  return from === undefined && path !== "";
}

/** Whether a `MesosTask` gets another volume at a path. `move-data` copies that data too, through the running container. */
export function getsOtherVolume({ isTask, isJob, path, from, to }: DataLoss): boolean {
  if (!isTask || isJob || path === "") return false;
  return from !== undefined && to !== undefined && from.volume !== to.volume;
}

function consentFor({ from, formerTask, path }: DataLoss): string {
  return from === undefined ? `${formerTask}:${path || "/"}` : dataFolderName(from);
}

/** The message that refuses a deploy with these losses. */
export function lossText(all: readonly DataLoss[]): string {
  // `move-data` refuses all other losses, so they must be settled first.
  const isMove = all.every(isMovable);
  const losses = all.filter((loss) => isMovable(loss) === isMove);
  const owners = [...new Set(losses.map(ownerOf))];
  const move = `To keep the data, run this instead of the deploy:\n  ${INSTEAD.moveData}`;
  return [
    ...owners.flatMap((owner) =>
      adviceFor(
        owner,
        losses.filter((loss) => ownerOf(loss) === owner),
      ),
    ),
    ...(isMove ? [move] : []),
  ].join("\n");
}

/** The construct whose properties settle a loss. */
export function ownerOf({ task, application, isTask, isJob }: DataLoss | ServiceData): string {
  return isTask ? `the ${isJob ? "job" : "task"} ${task}` : `the ComposeApplication ${application}`;
}

function adviceFor(owner: string, losses: readonly DataLoss[]): string[] {
  const list = (items: readonly string[]) => [...new Set(items)].join(", ");
  const entries = losses
    .flatMap(({ entry, rival }) =>
      entry === undefined ? [] : rival ? [entry, [rival, `${rival}-2`]] : [entry],
    )
    .map((entry) => entry.map((one) => JSON.stringify(one)).join(": "));
  // The new service may be another program, which must not get that folder.
  const renamings = losses
    .filter(({ task, formerTask, entry }) => entry !== undefined && task !== formerTask)
    .map(({ task, formerTask }) => `${task} is the new name of ${formerTask}`);
  const purpose = renamings.length > 0 ? `If ${list(renamings)}` : "To keep the data";
  // A volume of the program's own may be deleted with its mount.
  const isRetained = ({ from, isTask, isOfImage }: DataLoss) => from !== undefined && (!isTask || isOfImage);
  const stays = losses.every(isRetained) ? ", which stays in the volume" : "";
  const advice = `${purpose}, add this to ${owner}:\n  dataFolders: { ${list(entries)} }`;
  return [
    ...new Set(losses.map(lossLine)),
    ...(entries.length > 0 ? [advice] : []),
    `To continue without the data${stays}, add this to ${owner}:`,
    `  abandonedData: [${list(losses.map((loss) => JSON.stringify(consentFor(loss))))}]`,
  ];
}

function lossLine(loss: DataLoss): string {
  const { task, formerTask, isTask, path, from, to, isOfImage, isUncertain, entry } = loss;
  const data = task === formerTask ? "its data" : `the data of ${formerTask}`;
  const doubt = isUncertain ? `, if its image, which could not be read, has a VOLUME${path && " there"}` : "";
  const line = `${task} would no longer find ${data}${path && ` at ${path}`}${doubt}.`;
  if (loss.rival !== undefined)
    return `${line} Its volume and another one are two in Docker, and that folder goes to the other. If the data is this one's, keep it: the other then starts empty.`;
  if (loss.isJoined)
    return `${line} Its volume has the same name in Docker as another one, so both get ${to?.folder}. To keep them apart, give it another name, and plan again.`;
  if (loss.move !== undefined && entry === undefined && from !== undefined) {
    const { was, is } = loss.move;
    const advice = isUncertain
      ? "If it has none, you give up nothing by continuing."
      : "To keep the data, undo that change.";
    return `${line} ${dataFolderName(is)} moves from ${was.path} to ${is.path}, and its data stays in the volume. ${advice}`;
  }
  if (entry !== undefined && to !== undefined)
    return `${to.folder}/`.startsWith(`${entry[0]}/`)
      ? line
      : `${line} 'dataFolders' gives it ${to.folder} instead.`;
  if (isMovable(loss)) return `${line} That data is only in its container, and would be deleted.`;
  if (getsOtherVolume(loss))
    return `${line} To copy the data into the new volume, run: npx cdktf-mesos move-data --with-edits`;
  if (isTask && isOfImage && to === undefined)
    return `${line} To keep the data, undo that change, or set keepImageVolumes to true.`;
  if (from === undefined) return `${line} To keep the data, give the path of each VOLUME a named volume.`;
  if (!isTask && loss.formerApplication !== undefined && loss.formerApplication !== loss.application)
    return `${line} To keep the data, undo that change, or set applicationName: "${loss.formerApplication}".`;
  if (to !== undefined && to.volume !== from.volume)
    return `${line} To keep the data, undo that change, or go on using the volume ${from.volume}.`;
  return `${line} To keep the data, undo that change.${task === formerTask ? "" : " Rename one service at a time."}`;
}

/** The message that refuses a deploy without the values of some variables. */
export function missingVariablesText(subject: string, names: string): string {
  return (
    `${subject}: the last deploy had values for these, which are missing now:\n  ${names}\n` +
    "Restore .env, or give them values in your shell, where an empty secret counts as missing. To continue without them, deploy once with empty values, such as NAME= in .env, " +
    "or with an empty env_file."
  );
}
