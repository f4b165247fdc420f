/** Proposes the name of a Compose application. A project has it in its `main.ts`, so a change here renames no live application. */
import * as os from "node:os";
import * as path from "node:path";
import { applicationName } from "./template-files";

/** Words in the names of folders that say how an application runs, and not which one it is. */
const GENERIC = new Set([
  ..."docker dockerfiles compose container containers devcontainer podman".split(" "),
  ..."deploy deployment deployments infra infrastructure ops devops hosting install contrib".split(" "),
  ..."dev development local prod production staging".split(" "),
]);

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
