/**
 * A part of the stored format. In the name of a data folder, `${COMPOSE_PROJECT_NAME}` is the `name` of the same document, as it is written;
 * else the variable; else the name of the project's folder. Compose may give it another value.
 */
import type { Findings } from "./findings";
import { entriesOf, find, isList, mapMembers, type Path, type Tree, withMember } from "./tree";
import { statsOf } from "../../private/file-kind";

/**
 * Gives the volumes and mounts of a document their stored folders. A synth cannot know whether there is data in them.
 *
 * @param stored the same document, read with the stored name of the project
 */
export function withStoredFolders(document: Tree, stored: Tree, findings: Findings): Tree {
  const preserved = (now: Tree, before: Tree | undefined, path: Path, key: Path): Tree => {
    if (before === undefined || find(now, ...key)?.value === find(before, ...key)?.value) return now;
    findings.add(
      "warning",
      now.at,
      path,
      "COMPOSE_PROJECT_NAME has another value here than under Compose, so that no data moves; " +
        "that value may depend on the name of the file's folder, so write the name that cdktf-mesos compose prints, without the variable",
    );
    return before;
  };
  const named = mapMembers(document, "volumes", (volume, name) =>
    preserved(volume, find(stored, "volumes", name), ["volumes", name], ["name"]),
  );
  return mapMembers(named, "services", (service, name) => {
    const [mounts, path] = [find(service, "volumes"), ["services", name, "volumes"]];
    if (!isList(mounts?.value)) return service;
    const targetOf = (mount: Tree) => find(mount, "target")?.value;
    const byTarget = new Map(entriesOf(find(stored, ...path)).map((mount) => [targetOf(mount), mount]));
    const value = mounts.value.map((mount, index) => {
      const key = find(mount, "type")?.value === "bind" ? ["source"] : ["volume", "subpath"];
      return isUpload(mount) ? mount : preserved(mount, byTarget.get(targetOf(mount)), [...path, index], key);
    });
    return withMember(service, "volumes", { ...mounts, value });
  });
}

/** A file or a read-only folder of this computer has no data of a task. */
function isUpload(mount: Tree): boolean {
  const isBind = find(mount, "type")?.value === "bind";
  const stats = isBind ? statsOf(String(find(mount, "source")?.value)) : undefined;
  return stats !== undefined && (stats.isFile() || find(mount, "read_only")?.value === true);
}
