/** Fills the empty volumes of a task from its image, as Docker does. It runs in the sandbox of a task of its own. */
import * as fs from "node:fs";
import { posix } from "node:path";
import { ifPresent } from "../../../../lib/contracts/existence";
import {
  CHANGED_DATA,
  exitCodeOf,
  type FilledMount,
  type FillRequest,
  type MountProblem,
} from "../../../../lib/contracts/fill-request";
import { ifReachable, unless } from "../../../runtime/model/errors";
import { isReachable } from "../../../runtime/system/node-disk";
import { changeOf, forgetMark, markData } from "./data-marks";
import { completeCopy, isUntouched, md5, moveUnlessThere } from "./filling";
import { followImage } from "./followed-files";
import { lock, run, say } from "./programs";
import { Place, Root } from "./root";

/** Files in the folder of a volume, beside its `data`. The script `volume-data` writes the last two. */
const [FILLED, IDENTITY, DATABASES] = ["filled", ".cdktf-mesos-identity", ".cdktf-mesos-databases"];

/** @returns the exit code */
export function fillVolumes(request: FillRequest): number {
  const sandbox = process.cwd();
  const image = new Root(`${sandbox}/image`);
  const { guard } = request;
  const all = request.mounts.map((mount, index) => ({ volume: `${sandbox}/volume-${index + 1}`, mount }));
  const guarded = all.filter(({ mount }) => mount.isGuarded);
  const changes = guard?.action === "check" ? guarded.flatMap((one) => changeOf(one, guard) ?? []) : [];
  for (const change of changes) say(`since the new image has started, ${change}`);
  if (changes.length > 0) return CHANGED_DATA;
  for (const [index, { volume, mount }] of all.entries()) {
    const problem = prepare(volume, mount, image, request);
    if (problem !== undefined) return exitCodeOf(index, problem);
  }
  if (guard) for (const one of guarded) (guard.action === "mark" ? markData : forgetMark)(one, guard);
  return 0;
}

function prepare(
  volume: string,
  mount: FilledMount,
  image: Root,
  request: FillRequest,
): MountProblem | undefined {
  const { subPath, fill, mustExist, replaces } = mount;
  const [data, mark] = [new Root(`${volume}/data`), `${volume}/${FILLED}`];
  noteFreshStart(volume, subPath);
  const path = ifReachable(() => image.resolve(mount.path));
  if (path === undefined || (!request.followsLinks && path !== posix.resolve(mount.path))) return "path";
  const found = ifReachable(() => fs.statSync(`${data.folder}/${subPath}`));
  if (fill === "never" && found?.isFile()) {
    if (image.stat(path)?.isDirectory()) return "path";
    fs.appendFileSync(mark, "");
    return undefined;
  }
  if (!mayBeFolder(image, path) || path === "/") return "path";
  // The mark tells a new volume from one that has lost its data.
  if (isReachable(mark) && !isReachable(data.folder)) return "lost";
  fs.mkdirSync(data.folder, { recursive: true });
  if (subPath !== "" && !found?.isDirectory() && (mustExist || (replaces && hostHasFiles(replaces)))) {
    // The command cp needs the folder above its target.
    if (subPath.includes("/")) data.walk(subPath.replace(/^(host\/~(?=\/)|[^/]+).*/s, "$1"), "folder", true);
    return "subPath";
  }
  const folder = data.walk(subPath, "folder", true);
  if (folder === undefined) return "subPath";

  // From here on, "." is that folder, even if another task swaps it for a link.
  process.chdir(folder.path);
  const source = image.folder + path;
  if (fill === "follow") locked(volume, () => follow(source, data, mount, request.image));
  else if (fill !== "never") fillOnce(folder, source, volume, mount);
  if (!isReachable(mark)) {
    run(["sync", "--file-system", volume]);
    fs.writeFileSync(mark, "");
  }
  return undefined;
}

/** Docker would mount these files, so a task must not start empty beside them. The user whose home was meant is not known. */
function hostHasFiles(path: string): boolean {
  const homes = () => [
    "/root",
    ...(ifPresent(() => fs.readdirSync("/home")) ?? []).map((name) => `/home/${name}`),
  ];
  const paths = /^~(?:\/|$)/.test(path) ? homes().map((home) => home + path.slice(1)) : [path];
  return paths.some((one) => fs.existsSync(one) && hasFiles(fs.realpathSync(one, "buffer")));
}

function mayBeFolder(image: Root, path: string): boolean {
  return path === "/" || (image.stat(path)?.isDirectory() ?? mayBeFolder(image, posix.dirname(path)));
}

function isEmpty(folder: string): boolean {
  const listing = fs.opendirSync(folder);
  const first = listing.readSync();
  listing.closeSync();
  return first === null;
}

/** Backups take this lock too. */
function locked(volume: string, work: () => void): void {
  const descriptor = fs.openSync(volume, "r");
  lock(descriptor);
  work();
  fs.closeSync(descriptor);
}

/** Moves a complete copy in, and replaces nothing. After a power cut, the next start moves the rest. */
function fillOnce(folder: Place, source: string, volume: string, { subPath, fill }: FilledMount): void {
  const ready = `${volume}/ready-${md5(subPath)}`;
  // Another task's folder does not change hands for no files.
  const isUnfilled = () =>
    isReachable(source) && isEmpty(".") && (fill === "own" || isUntouched(folder) || !isEmpty(source));
  if (!isUnfilled() && !isReachable(ready)) return;
  locked(volume, () => {
    if (!isReachable(ready)) {
      if (!isUnfilled()) return;
      fs.renameSync(completeCopy(source, volume), ready);
    }
    const copy = Place.at(ready);
    for (const name of fs.readdirSync(ready, "buffer")) moveUnlessThere(copy, folder, name);
    if (!isEmpty(ready)) run(["find", ready, "-mindepth", "1", "-delete"]);
    // the owner and the mode
    run(["cp", "--archive", `${ready}/.`, "."]);
    fs.rmdirSync(ready);
  });
}

/** The record is a part of the data, so that a restore brings back both. */
function follow(source: string, data: Root, { subPath, except = [] }: FilledMount, image: string): void {
  const records = new Root(fs.realpathSync(data.folder)).open("/.image-files", "folder");
  // Services with different images may share a folder.
  const name = posix.basename(image).replace(/[:@].*/s, "");
  followImage(source, `${records.path}/${md5(`${subPath} ${name}`)}`, image, except);
}

/** A volume that is new, or was wiped, loses its identity, so that its backups never replace those of the earlier data. */
function noteFreshStart(volume: string, subPath: string): void {
  const data = `${volume}/data`;
  const isWiped = () => isReachable(data) && (isEmpty(data) || hasLostDatabase(volume, subPath));
  if (isReachable(`${volume}/${FILLED}`) && !isWiped()) return;
  // A task must also start on a full disk.
  unless(["ENOENT", "ENOSPC", "EDQUOT"], () => {
    fs.writeFileSync(`${volume}/${IDENTITY}`, "");
    fs.unlinkSync(`${volume}/${DATABASES}`);
  });
}

/** Whether the backups have a database in a folder that now has no files. Other folders, such as a queue, may be empty at any time. */
function hasLostDatabase(volume: string, subPath: string): boolean {
  const listed = ifPresent(() => fs.readFileSync(`${volume}/${DATABASES}`, "utf8")) ?? "";
  const start = subPath === "" ? "./" : `./${subPath}/`;
  return (
    listed.split("\n").some((line) => line.startsWith(start)) &&
    !hasFiles(Buffer.from(`${volume}/data/${subPath}`))
  );
}

/** It leaves out the marks of `image-store.ts`. */
function hasFiles(path: Buffer): boolean {
  const stat = ifReachable(() => fs.lstatSync(path));
  if (!stat?.isDirectory()) return stat !== undefined;
  const names = ifReachable(() => fs.readdirSync(path, "buffer")) ?? [];
  return names.some(
    (name) => name.toString() !== ".filled" && hasFiles(Buffer.concat([path, Buffer.from("/"), name])),
  );
}
