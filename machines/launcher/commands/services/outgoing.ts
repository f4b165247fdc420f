/**
 * A service that a deploy removes while it adds another one may only have been renamed. It is then outgoing: it serves until that deploy
 * has succeeded, or until its room is needed. `outgoing/NAME` marks it, for as long as no stack claims it again.
 */
import type { Owner } from "../../../../lib/contracts/requests/deploys";
import { parseJson } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import { readService } from "../../model/declared";
import { installRoutes, routesFile } from "../../routes/service-routes";
import { changing, type Context } from "../command";
import { isOwn, leftBy, readClaims } from "../owners";
import { awaitedRoutesFile, awaitingRoutes, outgoingFile, outgoingFolder, wantedFile } from "./service-files";
import { stopServices } from "./stop-service";

/** The part of a service's line of routes that another one may take over. */
interface Served {
  readonly routes?: readonly { readonly host?: string; readonly path?: string }[];
  readonly ports?: readonly { readonly protocol: string; readonly port: number }[];
}

export function outgoingServices(host: Host): string[] {
  return host.files.list(outgoingFolder(host)).filter((name) => leftBy(host, name) !== undefined);
}

/**
 * Whether a service that leaves its stack should go on serving. One with a volume or a port of its agent would be in the way.
 *
 * @param declared the services that the stack has now
 */
export async function mayLinger(
  context: Context,
  name: string,
  declared: readonly string[],
): Promise<boolean> {
  if (declared.every((one) => context.files.exists(wantedFile(context, `${one}-1`)))) return false;
  const { installed, isPaused } = readService(context, name);
  const isFixed = installed.some(
    ({ hasVolumes, resources }) => hasVolumes || resources.some((one) => one.name === "ports"),
  );
  if (installed.length === 0 || isPaused || isFixed) return false;
  return (await context.launcher.view(context.periods.VIEW_SEC, name)).tasks.some(
    ({ isHealthy }) => isHealthy,
  );
}

export function markOutgoing(host: Host, name: string): void {
  host.files.makeFolder(outgoingFolder(host), 0o700);
  host.files.write(outgoingFile(host, name), "yes\n");
}

/** Stops and removes the outgoing services of a stack, or those of all. */
export async function endOutgoing(context: Context, owner?: Owner): Promise<void> {
  const isMeant = (name: string): boolean =>
    outgoingServices(context).includes(name) &&
    (owner === undefined || readClaims(context, name).some((claim) => isOwn(owner, claim)));
  const end = (name: string): Promise<void> =>
    changing(context, name, async () => (isMeant(name) ? stopServices(context, [name]) : undefined));
  for (const heir of heirsOf(context, outgoingServices(context).filter(isMeant)))
    await takeRoutes(context, heir);
  await Promise.all(outgoingServices(context).map(end));
}

/** The services that wait for the routes of only these outgoing ones. If their deploy has failed, no step would give them those. */
export function heirsOf(host: Host, ending: readonly string[]): string[] {
  return awaitingRoutes(host).filter((name) => {
    const rivals = rivalsFor(host, name, host.files.read(awaitedRoutesFile(host, name)) ?? "");
    return rivals.length > 0 && rivals.every((rival) => ending.includes(rival));
  });
}

/** Gives a service its routes, unless an outgoing one still serves one of them. */
export async function offerRoutes(host: Host, name: string, line: string | undefined): Promise<void> {
  if (line !== undefined && rivalsFor(host, name, line).length > 0)
    return host.files.write(awaitedRoutesFile(host, name), line);
  host.files.remove(awaitedRoutesFile(host, name));
  await installRoutes(host, name, line);
}

/** Moves the routes for which a service has waited, in one change. */
export function takeRoutes(host: Host, name: string): Promise<void> {
  return changing(host, name, async () => {
    const line = host.files.read(awaitedRoutesFile(host, name));
    if (line === undefined) return;
    const taken = keysOf(servedBy(line));
    for (const rival of rivalsFor(host, name, line)) {
      const { routes = [], ports, ...rest } = servedBy(host.files.read(routesFile(host, rival)));
      const left = {
        routes: routes.filter((one) => !taken.includes(routeKey(one))),
        ports: ports?.filter((one) => !taken.includes(portKey(one))),
      };
      host.files.write(routesFile(host, rival), `${rival} ${JSON.stringify({ ...rest, ...left })}\n`);
    }
    await installRoutes(host, name, line);
    host.files.remove(awaitedRoutesFile(host, name));
  });
}

function rivalsFor(host: Host, name: string, line: string): string[] {
  const own = keysOf(servedBy(line));
  return outgoingServices(host).filter(
    (other) =>
      other !== name &&
      keysOf(servedBy(host.files.read(routesFile(host, other)))).some((key) => own.includes(key)),
  );
}

function servedBy(line = ""): Served {
  return parseJson<Served>(line.slice(line.indexOf(" ") + 1)) ?? {};
}

const routeKey = ({ host = "*", path = "" }: { host?: string; path?: string }): string => `${host}${path}`;
const portKey = ({ protocol, port }: { protocol: string; port: number }): string => `${protocol} ${port}`;

function keysOf({ routes = [], ports = [] }: Served): string[] {
  return [...routes.map(routeKey), ...ports.map(portKey)];
}
