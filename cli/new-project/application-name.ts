/** Proposes the names in a new project. It has them in its `main.ts`, so a change here renames nothing that is live. */
import * as os from "node:os";
import * as path from "node:path";

/** Words in the names of folders that say how an application runs, and not which one it is. */
const GENERIC = new Set([
  ..."docker dockerfiles compose container containers devcontainer podman".split(" "),
  ..."deploy deployment deployments infra infrastructure ops devops hosting install contrib".split(" "),
  ..."dev development local prod production staging".split(" "),
]);

/** Longest name of a cluster. */
const MAX_NAME_LENGTH = 32;

/** Derives the name of the stack and the cluster from a folder, so that AWS accepts it. */
export function projectName(folder: string): string {
  const name = path
    .basename(folder)
    .toLowerCase()
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .replace(/[^a-z0-9]+/g, "-")
    // AWS reserves this prefix
    .replace(/^(?:[^a-z]|sg(?:-|$))+/, "");
  return name.slice(0, MAX_NAME_LENGTH).replace(/-$/, "") || "app";
}

/** The same for a Compose application, whose name must still fit with `-data`. */
export function applicationName(folder: string): string {
  return projectName(folder)
    .slice(0, MAX_NAME_LENGTH - "-data".length)
    .replace(/-$/, "");
}

/** `blog-deploy` for `blog/deploy`. On one server, two projects with the same names would count as clones, and remove each other's services. */
export function hostClusterName(folder: string): string {
  const name = projectName(folder);
  const isCommon = isGeneric(folder) || /^(?:cluster|mesos|cdktf|cdktf-mesos|terraform|server)$/.test(name);
  return isCommon ? projectName(`${nameFromFolder(path.dirname(folder))}-${name}`) : name;
}

/** The name of the nearest folder that is not generic: `shop` for `shop/deploy/docker`. It looks no further than the home folder. */
export function nameFromFolder(folder: string): string {
  for (let at = folder; at !== os.homedir() && at !== path.dirname(at); at = path.dirname(at))
    if (!isGeneric(at)) return applicationName(at);
  return "app";
}

/** Whether a folder has a name like `docker`, `docker-compose` or `.devcontainer`. */
export function isGeneric(folder: string): boolean {
  return applicationName(folder)
    .split("-")
    .every((word) => GENERIC.has(word));
}
