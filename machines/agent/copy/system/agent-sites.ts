import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { liesIn, lineage } from "../../../../lib/contracts/upload-format";
import { unless } from "../../../runtime/model/errors";
import { isReachable } from "../../../runtime/system/node-disk";
import { UPLOADED_GROUP } from "../../uploads/modes";
import { lacksData } from "../../uploads/system/upload-store";
import type { InContainer, InVolume } from "../messages";
import { type Mount, mountsIn, originOf } from "../mounts";
import { bytesOf, entryPath, joined, moved, lastComponent, quoted, resolved } from "../paths";
import { AgentTree, type Site } from "./tree";

/** A container or a volume. */
export interface AgentSite extends Site {
  readonly mounts: readonly Mount[];
  /** Whether a path outlasts its task. */
  isPersistent(path: string): boolean;
  /** Finds out which paths a running task can write to. */
  inUse(): (path: string) => boolean;
  /** @throws Error if these are no longer the files of the task or the volume */
  confirm(): void;
}

export interface VolumeSite extends AgentSite {
  readonly folder: string;
  /** Whether a task has mounted a folder or a part of it, even read-only. */
  isMounted(path: string): boolean;
}

export function containerSite({ finder: [program = "", ...finderArgs], volumes }: InContainer): AgentSite {
  const { status, stdout, stderr } = spawnSync(program, finderArgs, { encoding: "utf8" });
  if (status !== 0) throw new Error(stderr.trim().replace(/^[\w-]+: /, ""));
  // With its folder open, no other process can take the place of this one.
  const task = `/proc/self/fd/${fs.openSync(stdout.trim(), "r")}`;
  const { tree, confirm } = openRoot(`${task}/root`, "the task has ended during the copy; try again");
  const [mounts, facts] = [mountsOf(task), fs.readFileSync(`${task}/status`, "utf8")];
  const [uid = 0, gid = 0] = [/^Uid:\t\d+\t(\d+)/m, /^Gid:\t\d+\t(\d+)/m].map((id) =>
    Number(id.exec(facts)?.[1]),
  );
  const persistent = volumes.filter(isReachable).map(originOnAgent);
  return {
    tree,
    confirm,
    mounts,
    resolve: (typed, followsLast) => resolved(typed, (path) => tree.link(path), followsLast),
    shown: (path) => quoted(`/${path}`),
    barred: (path) =>
      mounts.some((mount) => mount.isOfKernel && liesIn(path, mount.path))
        ? "a part of the kernel"
        : undefined,
    // A server that starts as root, such as Apache, writes as the owner of its folders.
    ownerIn: (folder) => (uid === 0 ? folder : { uid, gid }),
    isPersistent: (path) => persistent.some((volume) => liesIn(originOf(path, mounts), volume)),
    inUse: () => () => true,
  };
}

export function volumeSite({ folder, mount, others, isOfImage }: InVolume): VolumeSite {
  if (lacksData(folder))
    throw new Error(
      `the volume ${lastComponent(folder)} has lost its data or its disk; see: npx cdktf-mesos status`,
    );
  const data = `${folder}/data`;
  fs.mkdirSync(data, { recursive: true });
  const { tree, confirm } = openRoot(data, "the volume was restored or moved during the copy; try again");
  const [at = "", subPath = "", ...covered] = [mount.path, mount.subPath, ...others].map((path) =>
    entryPath(bytesOf(path)),
  );
  const hidden = covered.flatMap((path) => moved(path, at, subPath) ?? []);
  const origin = originOnAgent(data);
  // `start/system/image-store.ts` marks each of its folders.
  const isMarked = (path: string) =>
    tree.type(joined(subPath, ".filled", createHash("md5").update(`/${path}\n`, "latin1").digest("hex"))) ===
    "file";
  return {
    tree,
    confirm,
    mounts: [{ path: "", origin, isWritable: true, isOfKernel: false }],
    resolve: (typed, followsLast) => {
      const found = resolved(typed, (path) => tree.link(moved(path, at, subPath) ?? ""), followsLast);
      const inVolume = moved(found, at, subPath);
      if (inVolume !== undefined && (!isOfImage || lineage(found).some(isMarked))) return inVolume;
      throw new Error(
        `the service does not run, and ${quoted(`/${found}`)} is outside its volume; start it first`,
      );
    },
    shown: (path) => quoted(`/${moved(path, subPath, at) ?? path}`),
    barred: (path) =>
      hidden.some((other) => liesIn(path, other))
        ? "in another mount, and needs a copy of its own while the service is stopped"
        : undefined,
    ownerIn: ({ uid, gid }) => ({ uid, gid: uid === 0 && gid === 0 ? UPLOADED_GROUP : gid }),
    isPersistent: () => true,
    folder,
    isMounted: (path) => mountedIn(origin, () => true).some((one) => liesIn(path, one) || liesIn(one, path)),
    inUse: () => {
      const mounted = mountedIn(origin, ({ isWritable }) => isWritable);
      return (path) => mounted.some((one) => liesIn(path, one));
    },
  };
}

function openRoot(root: string, gone: string): Pick<AgentSite, "tree" | "confirm"> {
  const descriptor = fs.openSync(root, fs.constants.O_DIRECTORY);
  const { dev, ino } = fs.fstatSync(descriptor);
  const confirm = () => {
    const now = unlessEnded(() => fs.statSync(root));
    if (now?.dev !== dev || now.ino !== ino) throw new Error(gone);
  };
  return { tree: new AgentTree(descriptor), confirm };
}

export function originOnAgent(folder: string): string {
  return originOf(bytesOf(fs.realpathSync(folder)).slice(1), mountsOf("/proc/self"));
}

/** The mounted paths of a volume. Unlike the launcher's list, it has those of jobs, and of tasks that are still ending. */
export function mountedIn(volume: string, counts: (mount: Mount) => boolean): string[] {
  const origins = new Set<string>();
  for (const id of fs.readdirSync("/proc").filter((name) => /^\d+$/.test(name)))
    for (const mount of unlessEnded(() => mountsOf(`/proc/${id}`)) ?? [])
      if (counts(mount)) origins.add(mount.origin);
  return [...origins].flatMap((one) => moved(one, volume) ?? []);
}

export function mountsOf(process: string): Mount[] {
  return mountsIn(fs.readFileSync(`${process}/mountinfo`, "latin1"));
}

function unlessEnded<Result>(call: () => Result): Result | undefined {
  return unless(["ENOENT", "ESRCH", "EINVAL", "EACCES"], call);
}
