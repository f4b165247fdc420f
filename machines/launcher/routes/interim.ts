/**
 * The routes of a service while its new version is unproven, and after that has failed: the old ones, with the guards of both versions.
 * So a stricter guard applies at once, and nothing opens early.
 */
import { admittedBy, NOBODY } from "../../../lib/contracts/exposure";
import { isGuarded } from "../../protocol/guarded-paths";
import { commonNetworks, containedIn } from "../../../lib/contracts/networks";
import { covers, matchingHosts, toTask } from "../../../lib/contracts/route-paths";
import { MOST_LIMITS, portKey, routeKey } from "../../../lib/contracts/router";
import type { DeclaredPort, DeclaredRoute, ServiceRoutes } from "../../runtime/feed/route-tables";
import { networksOf, type RouterSettings } from "../../runtime/router/routes";

type Routes = Partial<ServiceRoutes>;

/** @param isOwn whether the old routes lead to the new replicas too. Those of another service do not */
export function interimRoutes(old: Routes, next: Routes, settings: RouterSettings, isOwn: boolean): Routes {
  const [before = [], after = []] = [old.routes, next.routes];
  const [oldAt, nextAt] = [routesAt(before), routesAt(after)];
  const isClosed = (route: DeclaredRoute) => isGuarded({ ...route, cidrs: networksOf(route, settings) });
  const successorOf = (route: DeclaredRoute): DeclaredRoute | undefined => {
    const taker = nextAt(route.host).find((one) => covers(one, route));
    if (taker !== undefined || !isOwn || route.port === undefined) return taker;
    // The new version lacks this route, but its replicas get the requests: at the same port, or else at another one.
    const samePort = after.filter(({ port }) => port === route.port);
    const ways = samePort.length > 0 ? samePort : after.filter(({ port }) => port !== undefined);
    return ways.every(isClosed) ? ways[0] : undefined;
  };
  const routes = new Map(before.map((one) => [routeKey(one), guarded(one, successorOf(one), settings)]));

  // A new route may guard only a part of an old one. The other parts of its host then need routes too, or it would take them.
  for (const host of new Set(after.map((one) => one.host))) {
    const parts = [...nextAt(host), ...oldAt(host)].flatMap((paths) => {
      const [from, to] = [oldAt, nextAt].map((at) => at(host).find((one) => covers(one, paths)));
      if (from === undefined || routes.has(routeKey({ host, path: paths.path }))) return [];
      const part = partOf(from, host, paths);
      return { part, strict: guarded(part, to, settings) };
    });
    if (parts.some(({ part, strict }) => part !== strict))
      for (const { strict } of parts.toReversed()) routes.set(routeKey(strict), strict);
  }
  return {
    ...old,
    copies: isOwn ? Math.max(old.copies ?? 0, next.copies ?? 0) : old.copies,
    routes: withCertificates([...routes.values()], after),
    ports: old.ports?.map((port) => guardedPort(port, next.ports ?? [], isOwn)),
  };
}

/** Gives the routes that may take the requests for a host, in the order in which the routers try them. */
function routesAt(routes: readonly DeclaredRoute[]): (host?: string) => DeclaredRoute[] {
  const byHost = Map.groupBy(
    routes.toSorted((one, other) => other.path.length - one.path.length),
    ({ host }) => host,
  );
  return (host) => matchingHosts(host).flatMap((one) => byHost.get(one) ?? []);
}

function partOf(route: DeclaredRoute, host: string | undefined, paths: DeclaredRoute): DeclaredRoute {
  const { path, pathMatch } = paths;
  const taskPath = route.taskPath && (toTask(route, paths).path || "/");
  return { ...route, host, path, pathMatch, taskPath, isInterim: true };
}

/** The route itself, unless the other one has a guard that it lacks. A changed password counts as such. */
function guarded(
  route: DeclaredRoute,
  next: DeclaredRoute | undefined,
  settings: RouterSettings,
): DeclaredRoute {
  if (next === undefined) return route;
  const changes: { -readonly [Key in keyof DeclaredRoute]?: DeclaredRoute[Key] } = {};
  const [own, other] = [admittedBy(networksOf(route, settings)), admittedBy(networksOf(next, settings))];
  if (!own.every(containedIn(other))) changes.cidrs = both(own, other);
  if (next.login !== undefined && next.login !== route.login) {
    // The certificate is for another name, and browsers must not send the password in clear text.
    if (next.host !== route.host && next.certificate !== "none") changes.cidrs = [NOBODY];
    else Object.assign(changes, { login: next.login, users: next.users });
  }
  const limits = [...(route.rateLimits ?? []), ...(next.rateLimits ?? [])];
  const distinct = [...new Map(limits.map((one) => [JSON.stringify(one), one])).values()];
  if (distinct.length > (route.rateLimits?.length ?? 0)) changes.rateLimits = distinct.slice(0, MOST_LIMITS);
  if (next.environments?.some((name) => !route.environments?.includes(name)) && route.host === next.host)
    changes.environments = [...new Set([...(route.environments ?? []), ...next.environments])];
  if (changes.cidrs !== undefined) changes.hasDefaultCidrs = undefined;
  return Object.keys(changes).length === 0 ? route : { ...route, ...changes };
}

/** Without an IPv6 network beside it, `0.0.0.0/0` would admit all of IPv6. */
function both(one: readonly string[], other: readonly string[]): string[] {
  const common = commonNetworks(one, other);
  if (common.length === 0) return [NOBODY];
  return admittedBy(common) === common ? common : [...common, "::/128"];
}

/** A new certificate applies at once, because a new password may need it. All routes of a host must have the same. */
function withCertificates(routes: readonly DeclaredRoute[], next: readonly DeclaredRoute[]): DeclaredRoute[] {
  const certified = new Map(next.filter((one) => one.certificate !== "none").map((one) => [one.host, one]));
  return routes.map((route) => {
    const { certificate, pem, pemId, isPublic } = certified.get(route.host) ?? route;
    return { ...route, certificate, pem, pemId, isPublic };
  });
}

/** A port that the new version lacks may lead to any of its other ports. */
function guardedPort(port: DeclaredPort, next: readonly DeclaredPort[], isOwn: boolean): DeclaredPort {
  const same = next.filter((one) => portKey(one) === portKey(port));
  const ways = same.length > 0 || !isOwn ? same : next.filter(({ protocol }) => protocol === port.protocol);
  if (ways.length === 0) return port;
  const cidrs = commonNetworks(
    port.cidrs,
    ways.flatMap((one) => one.cidrs),
  );
  return { ...port, cidrs: cidrs.length > 0 ? cidrs : [NOBODY] };
}
