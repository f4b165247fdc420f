/** Warns of all that the versions before `V10` read differently from Docker Compose. */
import type { Findings } from "../reading/findings";
import type { ReadProject } from "../reading/project";
import { entriesOf, find, isMapping, membersOf, type Path, plain, type Tree } from "../reading/tree";

const CORRECTION = "DefaultsVersion.V10 corrects that";

/**
 * Compares two readings of a project. Messages name keys, but no values.
 *
 * @param corrected its reading with `V10`
 */
export function reportReadingRisks(former: ReadProject, corrected: ReadProject, findings: Findings): void {
  const warn = ({ at }: Tree, path: Path, text: string) => findings.add("warning", at, path, text);
  const hasSameFiles = former.files.join() === corrected.files.join();
  if (hasSameFiles) {
    for (const [path, tree] of differences(former.tree, corrected.tree)) {
      const cause = tree.variables?.length ? `, because of the variable ${tree.variables.join(" or ")}` : "";
      warn(tree, path, `Docker Compose reads another value here${cause}; ${CORRECTION}`);
    }
  } else {
    const cause = corrected.lookup("COMPOSE_FILE") ? "the files in COMPOSE_FILE" : "compose.override.yml";
    warn(former.tree, [], `Docker Compose reads ${cause}, which is ignored here; ${CORRECTION}`);
  }
  for (const name of membersOf(find(former.tree, "services")).keys()) {
    const later = placesOf(corrected, name);
    for (const [target, { mount, place }] of placesOf(former, name)) {
      if (later.get(target)?.place === place || find(mount, "read_only")?.value) continue;
      warn(
        mount,
        ["services", name, "volumes"],
        "with DefaultsVersion.V10 this mount changes, and the service no longer finds the data that it has stored there; " +
          "before that step, write its present source or volume name into the last Compose file, without variables",
      );
    }
  }
}

/** The deepest keys whose values differ, each with one of its two values. */
function differences(one: Tree | undefined, other: Tree | undefined, path: Path = []): [Path, Tree][] {
  if (isMapping(one?.value) && isMapping(other?.value)) {
    const keys = [...new Set([...one.value.keys(), ...other.value.keys()])];
    return keys.flatMap((key) => differences(find(one, key), find(other, key), [...path, key]));
  }
  if (JSON.stringify(plain(one)) === JSON.stringify(plain(other))) return [];
  return [[path, (one?.variables?.length ? one : (other ?? one)) as Tree]];
}

/** The mounts of a service by their targets, each with all that decides about its folder in the volume. */
function placesOf(
  { tree, folder }: ReadProject,
  service: string,
): Map<unknown, { mount: Tree; place: string }> {
  const places = entriesOf(find(tree, "services", service, "volumes")).map((mount) => {
    const source = String(find(mount, "source")?.value ?? "");
    const place = JSON.stringify([
      find(tree, "volumes", source, "name")?.value || source,
      find(mount, "volume", "subpath")?.value,
      find(mount, "isRelative")?.value && folder,
    ]);
    return [find(mount, "target")?.value, { mount, place }] as const;
  });
  return new Map(places);
}
