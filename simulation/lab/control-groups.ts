import * as fs from "node:fs";
import * as path from "node:path";
import { succeeds } from "../../lib/contracts/attempt";
import { eventually } from "../aws/account/eventually";

const REMOVAL_TIMEOUT_MS = 30_000;

/**
 * Roots of the hierarchies in which a machine's systemd keeps its control groups: that of version 2, and the one of version 1 in
 * which systemd tracks its services.
 *
 * @param mounts content of `/proc/self/mounts`
 */
export function hierarchies(mounts: string): string[] {
  return mounts
    .split("\n")
    .map((line) => line.split(" "))
    .filter(([, , type, options = ""]) => type === "cgroup2" || /(?:^|,)name=systemd(?:,|$)/.test(options))
    .map(([, directory]) => directory as string);
}

/** Directories of the control group with this name, one in each hierarchy of this host. */
export function controlGroups(name: string): string[] {
  return hierarchies(fs.readFileSync("/proc/self/mounts", "utf8")).map((root) => path.join(root, name));
}

/** The same, and one for memory if the host has that controller in version 1. */
export function withMemoryGroup(name: string): string[] {
  const read = (file: string) => fs.readFileSync(`/proc/self/${file}`, "utf8");
  // Below our own, so that a limit on this process holds for its machines too.
  const own = ownMemoryGroup(read("mountinfo"), read("cgroup"));
  return [...controlGroups(name), ...(own === undefined ? [] : [path.join(own, name)])];
}

/** Directory of a process's memory group of version 1, from its files `mountinfo` and `cgroup`; undefined if it has none. */
export function ownMemoryGroup(mountinfo: string, cgroup: string): string | undefined {
  const [, root, directory] = /^(?:\S+ ){3}(\S+) (\S+) .* - cgroup \S+ \S*\bmemory\b/m.exec(mountinfo) ?? [];
  const [, group] = /^\d+:memory:(.*)$/m.exec(cgroup) ?? [];
  return root && directory && group && path.join(directory, path.relative(root, group));
}

/** Process ids in a group and its subgroups. */
export function processesOf(group: string): number[] {
  return groupsBelow(group).flatMap((directory) =>
    processList(path.join(directory, "cgroup.procs"))
      .split("\n")
      .filter((pid) => pid !== "")
      .map(Number),
  );
}

/** Content of a file with process ids; empty if the machine has just removed the group. */
function processList(file: string): string {
  try {
    return fs.readFileSync(file, "utf8");
  } catch (error) {
    if (["ENOENT", "ENODEV"].includes(String((error as NodeJS.ErrnoException).code))) return "";
    throw error;
  }
}

/**
 * Removes a group and its subgroups, whose processes must have been killed before.
 *
 * @throws Error when a process is still in one after half a minute
 */
export async function removeGroups(group: string): Promise<void> {
  if (await eventually(() => isRemoved(group), REMOVAL_TIMEOUT_MS)) return;
  throw new Error(
    `lab: group ${JSON.stringify(group)} must be empty, got processes ${processesOf(group).join(", ")}; end them`,
  );
}

/** Tries to remove a group. The kernel allows that only some moments after the last process has ended. */
function isRemoved(group: string): boolean {
  return succeeds(() =>
    groupsBelow(group)
      .reverse()
      .forEach((directory) => fs.rmdirSync(directory)),
  );
}

/** A group and its subgroups, parents first; empty if there is no such group. */
function groupsBelow(group: string): string[] {
  let entries: fs.Dirent[];
  try {
    entries = fs.readdirSync(group, { withFileTypes: true });
  } catch (error) {
    // A machine that shuts down removes its groups at any moment.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
  const below = entries
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => groupsBelow(path.join(group, name)));
  return [group, ...below];
}
