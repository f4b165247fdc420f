/** Adds the defaults of services at the same moments as Compose. Each then counts as written, and wins in a later merge. */
import type { Findings } from "./findings";
import {
  derived,
  entriesOf,
  find,
  isMapping,
  lastOfEach,
  mapMembers,
  mapServices,
  membersOf,
  type Tree,
  withMember,
} from "./tree";

/** @param isBase whether it is a file for `extends`, whose dependencies need no condition */
export function afterDocument(project: Tree, isBase = false): Tree {
  const defaults = { required: true, ...(isBase && { condition: "service_started" }) };
  return mapServices(project, (service) => {
    const complete = mapMembers(service, "depends_on", (one) => withDefaults(one, defaults));
    // From now on, Compose holds these as mappings.
    return ["depends_on", "networks", "build"].reduce((result, key) => {
      const member = find(result, key);
      return member ? withMember(result, key, { ...member, isListed: false }) : result;
    }, complete);
  });
}

/** @param folder of the project, or of an included one */
export function afterLastFile(project: Tree, folder: string): Tree {
  return mapServices(project, (service) => {
    const build = find(service, "build");
    return build ? withMember(service, "build", withDefaults(build, { context: folder })) : service;
  });
}

/** Compose normalizes the paths of `env_file` in a file that is included or extended. */
export function withoutSpellings(project: Tree): Tree {
  return mapServices(project, (service) => {
    const files = find(service, "env_file");
    const entries = entriesOf(files).map((entry) => withMember(entry, "spelling", undefined));
    const value = lastOfEach(entries, (entry) => find(entry, "path")?.value);
    return files ? withMember(service, "env_file", { ...files, value }) : service;
  });
}

/** Compose refuses an incomplete dependency, limit or restart policy, even if a later file completes it. */
export function noteIncomplete(project: Tree, findings: Findings): void {
  for (const [name, service] of membersOf(find(project, "services"))) {
    const lacks = (key: string, needed: string) =>
      [...membersOf(find(service, key)).values()].some((one) => isMapping(one.value) && !find(one, needed));
    const policy = [...membersOf(find(service, "deploy", "restart_policy")).values()];
    if (
      policy.some(({ value }) => value === null) ||
      lacks("depends_on", "condition") ||
      lacks("ulimits", "soft") ||
      lacks("ulimits", "hard")
    )
      findings.noteDifference("missing-values", ["services", name]);
  }
}

/** Gives limits their long form. It refuses and leaves out the dependencies and limits that no file has completed. */
export function afterAllFiles(project: Tree, findings: Findings): Tree {
  return mapServices(project, (service, name) => {
    const needing = (tree: Tree, key: string, needed: string, example: string) =>
      mapMembers(tree, key, (one, member) => {
        if (find(one, needed) !== undefined) return one;
        const text = `must have a valid "${needed}"; write ${needed}: ${example}`;
        findings.add("refused", one.at, ["services", name, key, member], text);
        return undefined;
      });
    const long = mapMembers(service, "ulimits", (one) =>
      isMapping(one.value) ? one : derived(one, { soft: one.value, hard: one.value }),
    );
    return needing(needing(long, "ulimits", "soft", "1024"), "depends_on", "condition", "service_started");
  });
}

/** A mapping that has these members, unless it has its own. */
export function withDefaults(tree: Tree, defaults: object): Tree {
  const members = membersOf(derived({ at: tree.at, value: null }, defaults));
  return { ...tree, value: new Map([...members, ...membersOf(tree)]) };
}
