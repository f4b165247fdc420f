/** Keeps data in its folder where `${COMPOSE_PROJECT_NAME}` names that folder, and had another value before `V10`. */
import { statsOf } from "../../private/file-stats";
import type { Findings } from "./findings";
import { mapMembers } from "./map-members";
import { entriesOf, find, isList, type Path, type Tree, withMember } from "./tree";

/**
 * Gives the volumes and mounts of a document their former folders. A synth cannot know whether an earlier version has stored data there.
 *
 * @param former the same document, read with the former name of the project
 */
export function withKeptFolders(document: Tree, former: Tree, findings: Findings): Tree {
  const kept = (now: Tree, before: Tree | undefined, path: Path, key: Path): Tree => {
    if (before === undefined || find(now, ...key)?.value === find(before, ...key)?.value) return now;
    findings.add(
      "warning",
      now.at,
      path,
      "COMPOSE_PROJECT_NAME keeps the value here that it has before DefaultsVersion.V10, so that no data moves; " +
        "that value may depend on the name of the file's folder, so write the name that cdktf-mesos compose prints, without the variable",
    );
    return before;
  };
  const named = mapMembers(document, "volumes", (volume, name) =>
    kept(volume, find(former, "volumes", name), ["volumes", name], ["name"]),
  );
  return mapMembers(named, "services", (service, name) => {
    const [mounts, path] = [find(service, "volumes"), ["services", name, "volumes"]];
    if (!isList(mounts?.value)) return service;
    const targetOf = (mount: Tree) => find(mount, "target")?.value;
    const earlier = new Map(entriesOf(find(former, ...path)).map((mount) => [targetOf(mount), mount]));
    const value = mounts.value.map((mount, index) => {
      const key = find(mount, "type")?.value === "bind" ? ["source"] : ["volume", "subpath"];
      return isUpload(mount) ? mount : kept(mount, earlier.get(targetOf(mount)), [...path, index], key);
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
