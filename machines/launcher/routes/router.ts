/** The router on this master, which the stack with the cluster installs. Its `lib/router.sh` describes the files that masters share. */
import type { Agent } from "../../runtime/model/view";
import { encrypt, idOf } from "../../runtime/router/encryption";
import { readRouterSettings } from "../../runtime/router/routes";
import type { Store } from "../../runtime/system/ports";
import { hasFormat } from "../model/format";

/** Mesos serves the shared files, and need not run as root. */
const READABLE = 0o644;

/** Undefined if the cluster has no router. */
export function routerSecret({ files, paths }: Store): string | undefined {
  if (!files.exists(`${paths.router}/lib/router.sh`)) return undefined;
  return files.read(`${paths.routerSettings}/secret`)?.replace(/\n+$/, "");
}

/** The agents that have a router: all with the present format, but for those that AWS scales. */
export function routersAmong({ files, paths }: Store, agents: readonly Agent[]): Agent[] {
  const { scaledGroups = [] } = readRouterSettings(files, paths.routerSettings);
  return agents.filter((agent) => hasFormat(agent) && !scaledGroups.some((one) => one in agent.resources));
}

/** Offers a text to the other masters. */
export function share({ files, paths }: Store, secret: string, name: string, text: string): void {
  files.makeFolder(`${paths.routes}/public`, 0o755);
  files.write(`${paths.routes}/public/${name}`, encrypt(secret, text), READABLE);
  files.write(`${paths.routes}/${name}.id`, `${idOf(secret, text)}\n`, READABLE);
}

/** Writes a file below the shared folder, unless it has this text already. */
export function writeShared({ files, paths }: Store, name: string, text: string): void {
  const file = `${paths.routes}/${name}`;
  if (files.read(file) !== text) files.write(file, text, READABLE);
}

export function readShared({ files, paths }: Store, name: string): string | undefined {
  return files.read(`${paths.routes}/${name}`);
}
