/** The routes of services. `tasks/NAME.routes` has the line of one. It is no part of the definition, so other routes restart no task. */
import type { Upload } from "../../../lib/contracts/requests/deploys";
import type { ServiceRoutes } from "../../runtime/feed/route-tables";
import { parseJson } from "../../runtime/model/definition";
import { parseTaskId } from "../../runtime/model/ids";
import { idOf } from "../../runtime/router/encryption";
import type { Host } from "../../runtime/system/ports";
import { Failure } from "../commands/command";
import { isDamaged } from "../model/damage";
import { queryRoutes, routerSecret, writeShared } from "./router";

const LOCK_SEC = 900;

export function routesFile({ paths }: Host, name: string): string {
  return `${paths.tasks}/${name}.routes`;
}

/** Undefined if the line is missing or damaged. */
export function parseRouting(line = ""): Partial<ServiceRoutes> | undefined {
  return parseJson(line.slice(line.indexOf(" ") + 1));
}

export const readRouting = ({ files }: Host, file: string) => parseRouting(files.read(file));

export const routingLine = (name: string, routing: Partial<ServiceRoutes>): string =>
  `${name} ${JSON.stringify(routing)}`;

/** The routes of all services, or of all but some. Damaged ones are left out: routers keep those of a service that still has replicas. */
export function routeLines({ files, paths }: Host, except: readonly string[] = []): string[] {
  const names = files
    .list(paths.tasks)
    .filter(
      (one) =>
        one.endsWith(".routes") &&
        !except.includes(one.slice(0, -".routes".length)) &&
        !isDamaged({ files }, `${paths.tasks}/${one}`),
    );
  return names.flatMap((name) => files.read(`${paths.tasks}/${name}`)?.trimEnd() ?? []);
}

/**
 * The line for the routes of an upload, or undefined if it has none. Fails if they cannot work. It changes nothing.
 *
 * @param leaving services whose routes it may take
 */
export async function prepareRoutes(
  host: Host,
  name: string,
  upload: Upload,
  leaving: readonly string[] = [],
): Promise<string | undefined> {
  if (upload.spec.routing === undefined) return undefined;
  if (routerSecret(host) === undefined)
    throw new Failure(
      `${name} has routes, but this cluster has no router; set 'router' of the cluster, and deploy its stack first`,
    );
  const other = otherServiceOnPort80(host, name);
  if (other !== undefined)
    throw new Failure(
      `${name} has routes, but the task ${other} has port 80 in 'hostPorts'; give it a route instead`,
    );
  return acceptRoutes(host, name, upload, leaving);
}

function otherServiceOnPort80({ files, paths }: Host, name: string): string | undefined {
  for (const file of files.list(paths.tasks).filter((one) => one.endsWith(".json"))) {
    const service = parseTaskId(file.slice(0, -".json".length))?.service;
    if (service !== name && files.read(`${paths.tasks}/${file}`)?.includes('{"begin":80,"end":80}'))
      return service;
  }
  return undefined;
}

/** The caller holds the lock of the service, so no other command uses the folder. */
async function acceptRoutes(
  host: Host,
  name: string,
  upload: Upload,
  leaving: readonly string[],
): Promise<string> {
  const { files, paths, processes } = host;
  const { replicas, routing } = upload.spec;
  const folder = `${paths.run}/${name}.routes-upload`;
  files.makeFolder(paths.run, 0o755);
  files.makeFolder(folder, 0o700);
  try {
    files.write(`${folder}/routes`, JSON.stringify({ copies: replicas, ...routing, secretsHash: undefined }));
    files.write(`${folder}/secrets`, JSON.stringify(upload.secrets ?? {}));
    const { code, stdout, stderr } = await processes.run(
      `${paths.router}/bin/accept-routes`,
      [name, `${folder}/routes`, `${folder}/secrets`],
      { input: `${routeLines(host, [name, ...leaving]).join("\n")}\n` },
    );
    const said = stderr.trimEnd().replace(/^accept-routes: /, "");
    if (code !== 0) throw new Failure(said || `${name}: the router's accept-routes exits with ${code}`);
    if (said !== "") host.log(said);
    return stdout.trimEnd();
  } finally {
    files.remove(folder);
  }
}

/** Gives a service these routes, or none, and offers the result to the routers. */
export async function installRoutes(host: Host, name: string, line?: string): Promise<void> {
  const { files } = host;
  const file = routesFile(host, name);
  if (line === undefined && !files.exists(file)) return;
  if (line === undefined) files.remove(file);
  else files.write(file, `${line}\n`);
  await shareRoutes(host);
}

/** Offers the routes of all services to the routers, and lists the names that need a certificate. */
export async function shareRoutes(host: Host): Promise<void> {
  const { files, paths } = host;
  files.makeFolder(paths.run, 0o755);
  const release = await files.lock(`${paths.run}/routes.lock`, LOCK_SEC);
  if (release === undefined) throw new Failure("another change of routes has been running for 15 minutes");
  try {
    const secret = routerSecret(host);
    if (secret === undefined) return;
    const routes = routeLines(host).join("\n");
    files.makeFolder(paths.routes, 0o755);
    // The launcher's process sees a change by this file.
    writeShared(host, "routes.id", `${idOf(secret, routes)}\n`);
    const names = await queryRoutes(host, routes, 'map(select(.certificate == "automatic").host) | unique[]');
    writeShared(host, "names", names.map((name) => `${name}\n`).join(""));
  } finally {
    release();
  }
}

/** Removes what the launcher has left for the keeper of certificates and for its own commands. Its process must have stopped. */
export function uninstallRoutes({ files, paths }: Host): void {
  for (const name of ["lag", "names", "leads"]) files.remove(`${paths.routes}/${name}`);
}
