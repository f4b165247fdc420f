/**
 * Routes and published ports belong to a version. Until that is proven, they wait in `tasks/NAME.awaited-routes`, and the routers serve
 * the interim routes. Each master takes them by itself, so that needs no deploy. The caller holds the lock of the service.
 */
import { portKey, routeKey } from "../../../lib/contracts/router";
import type { ServiceRoutes } from "../../runtime/feed/route-tables";
import { namesWith } from "../../runtime/model/paths";
import { readRouterSettings } from "../../runtime/router/routes";
import type { Host } from "../../runtime/system/ports";
import { awaitedRoutesFile } from "../commands/services/service-files";
import { readService } from "../model/declared";
import { followRoutes } from "../traffic/rules-file";
import { interimRoutes } from "./interim";
import {
  installRoutes,
  parseRouting,
  readRouting,
  routedNames,
  routesFile,
  routingLine,
} from "./service-routes";

type Routes = Partial<ServiceRoutes>;

/** A version without routes has only `version`: the hash of its first replica. Without that, they are for any version. */
type Awaited = Routes & { readonly version?: string };

/** The services that have awaited routes, also for a version that was rolled back. */
export const awaitingRoutes = ({ files, paths }: Host): string[] =>
  namesWith(files.list(paths.tasks), ".awaited-routes");

/** The routes for which the wanted version waits. Those of a version that was rolled back wait for its return. */
export function awaitedRoutes(host: Host, name: string): Routes | undefined {
  const awaited: Awaited | undefined = readRouting(host, awaitedRoutesFile(host, name));
  if (awaited === undefined) return undefined;
  const { version, ...routes } = awaited;
  return version === undefined || version === wantedVersion(host, name) ? routes : undefined;
}

const wantedVersion = (host: Host, name: string): string | undefined =>
  readService(host, name).wanted[0]?.hash;

/** The routes that a service has once its wanted version is proven. */
export const wantedRoutes = (host: Host, name: string): Routes =>
  awaitedRoutes(host, name) ?? servedRoutes(host, name);

export const servedRoutes = (host: Host, name: string): Routes =>
  readRouting(host, routesFile(host, name)) ?? {};

const lineOf = (name: string, routes: Routes): string | undefined =>
  routes.routes && routingLine(name, routes);

/**
 * Gives a version its routes. They wait if another version may serve them, or another service does.
 *
 * @param version by default the wanted one. Call this before a new one is wanted, so that it never starts without its guards
 * @param replaces whether another version of this service may serve
 */
export async function offerRoutes(
  host: Host,
  name: string,
  line: string | undefined,
  version = wantedVersion(host, name),
  replaces = false,
): Promise<void> {
  const next: Routes = parseRouting(line) ?? {};
  const rivals = rivalsFor(host, name, next);
  const isSame = (line ?? "") === (host.files.read(routesFile(host, name))?.trimEnd() ?? "");
  await followRoutes(host, line);
  if (rivals.length === 0 && (!replaces || isSame)) {
    host.files.remove(awaitedRoutesFile(host, name));
    return installRoutes(host, name, line);
  }
  deferRoutes(host, name, { ...next, version });
  for (const one of [name, ...rivals])
    await serveInterim(host, one, servedRoutes(host, one), next, one === name);
}

function deferRoutes(host: Host, name: string, awaited: Awaited): void {
  host.files.write(awaitedRoutesFile(host, name), routingLine(name, awaited));
}

function serveInterim(host: Host, name: string, old: Routes, next: Routes, isOwn: boolean): Promise<void> {
  const settings = readRouterSettings(host.files, host.paths.routerSettings);
  return installRoutes(host, name, old.routes && lineOf(name, interimRoutes(old, next, settings, isOwn)));
}

/** Gives a proven version the routes for which it has waited, and takes them from other services in the same change. */
export async function takeRoutes(host: Host, name: string): Promise<void> {
  const next = awaitedRoutes(host, name);
  if (next === undefined) return;
  await followRoutes(host, lineOf(name, next));
  const taken = new Set(keysOf(next));
  for (const rival of rivalsFor(host, name, next)) {
    const left = only(servedRoutes(host, rival), (key) => !taken.has(key));
    host.files.write(routesFile(host, rival), `${routingLine(rival, left)}\n`);
  }
  await installRoutes(host, name, lineOf(name, next));
  host.files.remove(awaitedRoutesFile(host, name));
}

/**
 * Call it before a service returns to an earlier version. The guards that the wanted one has added stay, and its routes wait, because a
 * later deploy may repeat its update.
 *
 * @param old the routes of that version, if they are known
 */
export async function returnRoutes(host: Host, name: string, old: Routes | undefined): Promise<void> {
  if (old === undefined) return;
  const next = wantedRoutes(host, name);
  if (JSON.stringify(old) === JSON.stringify(next)) return;
  deferRoutes(host, name, { ...next, version: wantedVersion(host, name) });
  await followRoutes(host, lineOf(name, old));
  await serveInterim(host, name, old, next, true);
  // Another service may have taken one of them, and keep it. Either may then get its requests.
  for (const rival of rivalsFor(host, name, old))
    await serveInterim(host, name, servedRoutes(host, name), servedRoutes(host, rival), false);
}

/** The other services that serve one of these routes or ports. */
export function rivalsFor(host: Host, name: string, routes: Routes = {}): string[] {
  const own = new Set(keysOf(routes));
  if (own.size === 0) return [];
  return routedNames(host).filter(
    (other) => other !== name && keysOf(servedRoutes(host, other)).some((key) => own.has(key)),
  );
}

/** The lines with the routes that other services serve, and are not about to give up. */
export function takenRoutes(host: Host, except: readonly string[]): string[] {
  return routedNames(host)
    .filter((name) => !except.includes(name))
    .map((name) => {
      const served = servedRoutes(host, name);
      const retained = new Set(keysOf(awaitedRoutes(host, name) ?? served));
      const own = { ...served, routes: served.routes?.filter(({ isInterim }) => !isInterim) };
      return routingLine(
        name,
        only(own, (key) => retained.has(key)),
      );
    });
}

function only({ routes = [], ports, ...rest }: Routes, isRetained: (key: string) => boolean): Routes {
  return {
    ...rest,
    routes: routes.filter((one) => isRetained(routeKey(one))),
    ports: ports?.filter((one) => isRetained(portKey(one))),
  };
}

function keysOf({ routes = [], ports = [] }: Routes): string[] {
  return [...routes.map(routeKey), ...ports.map(portKey)];
}
