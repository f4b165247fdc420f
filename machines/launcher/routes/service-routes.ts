/** The routes of services. `tasks/NAME.routes` has the line of one. It is no part of the definition, so other routes restart no task. */
import type { Upload } from "../../protocol/requests/deploys";
import type { ServiceRoutes } from "../../runtime/feed/route-tables";
import { parseJson } from "../../runtime/model/definition";
import { namesWith } from "../../runtime/model/paths";
import { idOf } from "../../runtime/router/encryption";
import { orderedRoutes, readRouterSettings, type Route } from "../../runtime/router/routes";
import type { Host } from "../../runtime/system/ports";
import { Failure, withNamedLock } from "../commands/command";
import { isDamaged } from "../model/damage";
import { type Installed, readServices } from "../model/declared";
import { routerSecret, writeShared } from "./router";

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

/** The routes in these lines, as the routers see them. */
export function routesIn({ files, paths }: Host, lines: readonly string[]): Route[] {
  const services = lines.map((line) => ({ task: "", copies: 0, routes: [], ...parseRouting(line) }));
  return orderedRoutes(services, readRouterSettings(files, paths.routerSettings));
}

/** The services with routes. Damaged ones are left out: routers keep those of a service that still has replicas. */
export function routedNames(host: Host): string[] {
  const names = namesWith(host.files.list(host.paths.tasks), ".routes");
  return names.filter((name) => !isDamaged(host, routesFile(host, name)));
}

export function routeLines(host: Host): string[] {
  return routedNames(host).flatMap((name) => host.files.read(routesFile(host, name))?.trimEnd() ?? []);
}

/**
 * The line for the routes of an upload, or undefined if it has none. Fails if they cannot work. It changes nothing.
 *
 * @param taken gives the lines of the routes that other services keep
 */
export async function prepareRoutes(
  host: Host,
  name: string,
  upload: Upload,
  taken: () => readonly string[],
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
  return acceptRoutes(host, name, upload, taken());
}

function otherServiceOnPort80(host: Host, name: string): string | undefined {
  const hasPort = ({ resources }: Installed): boolean =>
    resources.some(
      (one) =>
        one.type === "RANGES" && one.name === "ports" && one.ranges.range.some(({ begin }) => begin === 80),
    );
  return [...readServices(host).values()].find((one) => one.name !== name && one.installed.some(hasPort))
    ?.name;
}

/** The caller holds the lock of the service, so no other command uses the folder. */
async function acceptRoutes(
  host: Host,
  name: string,
  upload: Upload,
  taken: readonly string[],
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
      { input: `${taken.join("\n")}\n` },
    );
    const said = stderr.trimEnd();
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
export function shareRoutes(host: Host): Promise<void> {
  const { files, paths } = host;
  return withNamedLock(host, "routes", async () => {
    const secret = routerSecret(host);
    if (secret === undefined) return;
    const lines = routeLines(host);
    files.makeFolder(paths.routes, 0o755);
    // The launcher's process sees a change by this file.
    writeShared(host, "routes.id", `${idOf(secret, lines.join("\n"))}\n`);
    const ordered = routesIn(host, lines).filter(({ certificate }) => certificate === "automatic");
    writeShared(host, "names", [...new Set(ordered.map((route) => `${route.host}\n`))].sort().join(""));
  });
}

/** Removes what the launcher has left for the certificate controller and for its own commands. Its process must have stopped. */
export function uninstallRoutes({ files, paths }: Host): void {
  for (const name of ["lag", "names", "leads", "public/traffic-rules"])
    files.remove(`${paths.routes}/${name}`);
}
