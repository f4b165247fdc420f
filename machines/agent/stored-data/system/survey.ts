/** Finds all data that volumes have left on this agent. It follows no link that a task could have made. */
import * as fs from "node:fs";
import { posix } from "node:path";
import { textOrEmpty } from "../../../../lib/contracts/text-file";
import { liesIn } from "../../../../lib/contracts/upload-format";
import { ifReachable } from "../../../runtime/model/errors";
import { isReachable } from "../../../runtime/system/node-disk";
import { bytesOf, moved } from "../../copy/paths";
import { mountedIn, mountsOf, originOnAgent } from "../../copy/system/agent-sites";
import { isDataFolder } from "../../start/changed-data";
import { lacksData } from "../../uploads/system/upload-store";
import type { Kind, Request, Stored } from "../messages";

/** The folders of the agent. */
export interface Places {
  /** It has a folder for each cluster. */
  readonly volumes: string;
  /** The script `volumes` stores a file there for each volume that any stack has on this agent. It begins with the volume's folder. */
  readonly held: string;
}

/** By the end of a name: beside the volumes, and beside the data of one. */
const BESIDE_VOLUMES: Suffixes = [
  [/^old-\d{14}$/, "set-aside"],
  [/^moved-[\w-]+$/, "moved"],
  [/^incoming$/, "arriving"],
  [/^deleting-\w+$/, "half-deleted"],
];
const BESIDE_DATA: Suffixes = [
  [/^data\.before-[\w-]+$/, "before-restore"],
  [/^replaced-[\d-]+$/, "replaced"],
  [/^deleting-\w+$/, "half-deleted"],
];
type Suffixes = readonly (readonly [RegExp, Kind])[];

/** The folders in which a Compose application keeps those of its mounts. */
const GROUPS = ["volumes", "services", "folders", "host"];

/** All that the folder of a volume can have before a task has used it. */
const OF_UNUSED_VOLUME = /^(?:data|uploads|replaced|\.cdktf-mesos-.*)$/;

export function survey(places: Places, { cluster, mounts }: Request): Stored[] {
  const held = namesIn(places.held).map((name) => textOrEmpty(`${places.held}/${name}`).split(/\s/)[0] ?? "");
  const own = `${places.volumes}/${cluster}`;
  const isClaimed = (path: string) =>
    held.includes(path) || isReachable(`${places.held}/${posix.basename(path)}`);
  const found = namesIn(places.volumes)
    .map((name) => `${places.volumes}/${name}`)
    .flatMap((path) => (path === own ? namesIn(own).map((name) => `${own}/${name}`) : path))
    .flatMap((path) =>
      posix.dirname(path) === own && isClaimed(path) ? withParts(path, mounts) : leftover(path, own),
    );
  // Someone may have mounted a disk in a folder, or replaced a volume with a link.
  const anchors = [
    ...mountsOf("/proc/self").map(({ path }) => `/${path}`),
    ...held.flatMap((folder) => realPath(`${folder}/data`) ?? []),
  ];
  const isAnchor = ({ path }: Stored) => anchors.some((one) => liesIn(one, realPath(path) ?? path));
  return found.map((one) => (one.kind !== "volume" && isAnchor(one) ? { ...one, isMounted: true } : one));
}

function withParts(home: string, mounts: readonly string[]): Stored[] {
  const volume = posix.basename(home);
  const isDamaged =
    lacksData(home) || ifReachable(() => fs.lstatSync(`${home}/.cdktf-mesos-next`)) !== undefined;
  // The marks of client/cluster/volumes/old-data.ts.
  const isUnfinished = namesIn(home).some((name) => name.startsWith("unfinished-"));
  // A disk, and the task that fills volumes, mount the folder itself.
  const mounted = mountsWithin(home).filter((one) => one !== "");
  const stored = (name: string, kind: Kind, part: string): Stored => {
    const isMounted = mounted.some((one) => liesIn(one, bytesOf(part)) || liesIn(bytesOf(part), one));
    const awaiting = kind === "before-restore" && isUnfinished && { isAwaitingRestore: true };
    return { name, kind, path: posix.join(home, part), home, isMounted, isDamaged, ...awaiting };
  };
  const wanted = mounts.flatMap((path) => moved(path, `${home}/data`) ?? []);
  const isOfCompose = () =>
    namesIn(`${home}/data`)
      .filter(isDataFolder)
      .every((name) => GROUPS.includes(name));
  // Without any mount, only its layout tells a volume with folders from the files of one program.
  const isDivided = wanted.length === 0 ? isOfCompose() : !wanted.includes("");
  const folders = isDivided ? foldersIn(`${home}/data`, "", wanted) : [];
  return [
    stored(volume, "volume", ""),
    ...folders.map((folder) => stored(`${volume}/${folder}`, "folder", `data/${folder}`)),
    ...namesIn(home).flatMap((name) => {
      const kind = kindOf(name, BESIDE_DATA);
      return kind ? stored(`${volume}.${name.replace(/^data\./, "")}`, kind, name) : [];
    }),
  ];
}

/** Divides the data into the mounted folders and the others. A named volume of a Compose file stays whole. */
function foldersIn(data: string, outer: string, wanted: readonly string[]): string[] {
  return namesIn(posix.join(data, outer))
    .filter(isDataFolder)
    .flatMap((name) => {
      const folder = posix.join(outer, name);
      const isAround = GROUPS.includes(folder) || wanted.some((one) => liesIn(one, folder));
      const isDivided = isAround && outer !== "volumes" && !wanted.includes(folder);
      return isDivided && isFolder(`${data}/${folder}`) ? foldersIn(data, folder, wanted) : folder;
    });
}

/** An empty folder is no data. A removed disk leaves one. */
function leftover(path: string, own: string): Stored[] {
  const names = ifReachable(() => fs.readdirSync(path));
  if (names?.length === 0 || posix.basename(path).startsWith(".copy-")) return [];
  const [, volume, suffix] = /^([\w-]+)(?:\.(.+))?$/.exec(posix.basename(path)) ?? [];
  const isOurs = posix.dirname(path) === own && volume !== undefined && isFolder(path);
  const kind = isOurs
    ? suffix === undefined
      ? unheldKind(names ?? [])
      : kindOf(suffix, BESIDE_VOLUMES)
    : undefined;
  const facts = { path, isMounted: mountsWithin(path).length > 0, isDamaged: false };
  if (kind === undefined) return [{ ...facts, name: path, kind: "other", home: path }];
  return [{ ...facts, name: posix.basename(path), kind, home: `${own}/${volume}` }];
}

function unheldKind(names: readonly string[]): Kind | undefined {
  if (names.includes("arrived")) return "arriving";
  return names.includes("filled") || names.every((name) => OF_UNUSED_VOLUME.test(name))
    ? "removed"
    : undefined;
}

function kindOf(name: string, suffixes: Suffixes): Kind | undefined {
  return suffixes.find(([pattern]) => pattern.test(name))?.[1];
}

/** The paths in a folder that any process has mounted, with a character for each byte. */
function mountsWithin(folder: string): string[] {
  return isReachable(folder) ? mountedIn(originOnAgent(folder), () => true) : [];
}

function realPath(path: string): string | undefined {
  return ifReachable(() => bytesOf(fs.realpathSync(path)));
}

function isFolder(path: string): boolean {
  return ifReachable(() => fs.lstatSync(path))?.isDirectory() === true;
}

/** Nobody could type a name that is not UTF-8. It counts towards the size of its volume. */
function namesIn(folder: string): string[] {
  const names = isReachable(folder) ? fs.readdirSync(folder) : [];
  return names.filter((name) => name !== "lost+found" && !name.includes("\uFFFD")).sort();
}
