/** Gives a task its files, its folders in memory and a read-only root. */
import * as fs from "node:fs";
import { type FileData, type ContainerMount, tmpfsOptions } from "../../../../lib/contracts/container-spec";
import { SANDBOX_PARENT } from "../../../../lib/contracts/definition-format";
import { taskFiles } from "../container-record";
import type { User } from "../user";
import { mount, run } from "./programs";
import { kindOf, mountPoints, Place, Root } from "./root";

/** Call it in the sandbox, once the volumes are in place. */
export function mountEntries(
  root: Root,
  entries: readonly ContainerMount[],
  data: FileData | undefined,
  user: User,
): void {
  // Only this executor sees what is in it.
  const stage = `${process.cwd()}/.mounts`;
  const needsStage = entries.some(({ kind }) => kind !== "tmpfs");
  if (needsStage) {
    fs.mkdirSync(stage);
    mount("--types", "tmpfs", "--options", "mode=0700,nosuid,nodev", "files", stage);
  }
  if (entries.some((entry) => "name" in entry)) unpackFiles(root, data, stage);
  const stagedName = (entry: ContainerMount) =>
    "name" in entry ? entry.name : `volume-${entries.indexOf(entry)}`;
  for (const entry of entries.filter(({ kind }) => kind === "volume")) {
    const kind = kindOf(root.stat(entry.path)) ?? "folder";
    mount("--rbind", root.open(entry.path, kind), new Root(stage).open(stagedName(entry), kind));
  }

  for (const entry of entries) {
    if (entry.kind === "tmpfs") {
      const options = ["nosuid", "nodev", ...tmpfsOptions(entry)].join();
      mount("--types", "tmpfs", "--options", options, "tmpfs", root.open(entry.path, "folder"));
      continue;
    }
    const staged = `${stage}/${stagedName(entry)}`;
    if (entry.kind !== "volume" && entry.owner !== undefined)
      run([
        "chown",
        "--recursive",
        "--no-dereference",
        entry.owner.replace("user", `${user.uid}:${user.gid}`),
        staged,
      ]);
    const source = Place.at(staged);
    const target = root.open(entry.path, kindOf(source.stat()) ?? "folder");
    if (!target.isSame(source)) mount("--rbind", source, target);
    source.close();
  }
  if (!needsStage) return;
  // This makes all files read-only. It comes last, because one may lie in the folder of another.
  // With a source, mount does not repeat the old options, whose owner a user namespace would refuse.
  mount("--options", "remount,ro,nosuid,nodev", "files", stage);
  run(["umount", "--lazy", stage]);
  fs.rmdirSync(stage);
}

/** The agent keeps the task's definition in memory, in a file that only root can read. */
function unpackFiles(root: Root, data: FileData | undefined, stage: string): void {
  const container = root.folder.split("/provisioner/containers/").pop()?.split("/")[0];
  const content = data && taskFiles(fs.readFileSync(`/run/mesos/containers/${container}/config`), data);
  if (content === undefined)
    throw new Error(
      "the files of this task have not arrived from the master; run cdktf-mesos deploy --repair",
    );
  // With the time of the archive, browsers would keep old versions of files.
  run(["tar", "--extract", "--gzip", "--touch", "--numeric-owner", `--directory=${stage}`], content.archive);
  for (const [name, bytes] of content.files) fs.writeFileSync(`${stage}/${name}`, bytes);
}

/** Call it after all other changes to the root. */
export function protectRoot(root: Root, workingDirectory: string): void {
  // Mesos needs these folders, and would create them later.
  for (const path of ["/tmp", workingDirectory]) root.open(path, "folder");
  const points = mountPoints();
  const outside = (path: string) => root.folder + root.resolve(path);
  const sandbox = points.has(outside(SANDBOX_PARENT)) ? [] : [`${SANDBOX_PARENT}/mesos/sandbox`];
  const inner = ["/etc/hosts", "/etc/hostname", "/etc/resolv.conf", ...sandbox]
    .map(outside)
    .filter((path) => points.has(path));
  for (const path of [...inner, root.folder]) mount("--options", "remount,bind,ro", path);
}
