import { attempt } from "../../../lib/contracts/attempt";
import { environmentHosts } from "../../../lib/contracts/host-names";
import {
  disguisePatterns,
  DOT_SEGMENT,
  isGuarded,
  routePattern,
} from "../../../machines/protocol/guarded-paths";
import type { DeclaredRoute } from "../../../machines/runtime/feed/route-tables";

/** A route as `machines/runtime/router/routes.ts` describes it, with its task. */
export interface Route extends Omit<DeclaredRoute, "host" | "certificate"> {
  readonly task: string;
  readonly host?: string | null;
  readonly certificate?: string;
}

/** Address and port of a replica. */
export type Target = readonly [address: string, port: number];

/** Reads lines `SERVICE JSON`, and returns their routes in the order in which the router tries them. */
export function parseRoutes(text: string): Route[] {
  const routes = [...text.matchAll(/^(\S+) (.+)$/gm)].flatMap(([, task = "", json = ""]) =>
    (JSON.parse(json) as { routes: Route[] }).routes.map((route) => ({ ...route, task })),
  );
  const key = ({ host }: Route) => (host ? `${host.startsWith("*") ? 1 : 0}${host}` : "2");
  return routes.sort((one, other) => {
    if (key(one) === key(other)) return other.path.length - one.path.length;
    return key(one) < key(other) ? -1 : 1;
  });
}

/** The route of a request, by its header `Host` and its URL. */
export function findRoute(routes: readonly Route[], header: string, url: string): Route | undefined {
  const requested = decodedPath(url);
  return routesOfHost(routes, header).find((route) => takes(route, requested));
}

/** Whether an application could read the path as that of a guarded route. HAProxy answers such a request with 400. */
export function isAmbiguous(routes: readonly Route[], header: string, url: string): boolean {
  const own = routesOfHost(routes, header);
  const hasPath = ({ path, rateLimits }: Route) => path !== "" || rateLimits?.some((limit) => limit.path);
  const guarded = own.filter(
    (route) => isGuarded(route) && own.some((one) => one.host === route.host && hasPath(one)),
  );
  if (guarded.length === 0) return false;
  if (/^[^?]*(?:%(?![\da-f]{2})|%00|#)/i.test(url)) return true;
  return [DOT_SEGMENT, ...guarded.flatMap(disguisePatterns)].some((pattern) =>
    matches(pattern, decodedPath(url)),
  );
}

/** For the patterns of `guarded-paths.ts`. */
export function matches(pattern: string, path: string): boolean {
  return new RegExp(pattern, "i").test(path);
}

/** The path of a URL, as routes and limits see it. */
export function decodedPath(url: string): string {
  const sent = url.replace(/\?.*/, "");
  return (attempt(() => decodeURIComponent(sent)) ?? sent).replace(/\/+/g, "/");
}

function routesOfHost(routes: readonly Route[], header: string): Route[] {
  const name = header.toLowerCase().replace(/\.?(:.*)?$/, "");
  const names = [name, name.replace(/^[^.]+/, "*")];
  const own = routes.filter(({ host }) => !host || names.includes(host));
  const end = own.findIndex(
    ({ host, environments }) =>
      environments && new RegExp(environmentHosts(environments, Boolean(host))).test(name),
  );
  return end < 0 ? own : own.slice(0, end);
}

function takes(route: Route, requested: string): boolean {
  const { path, pathMatch } = route;
  if (isGuarded(route)) return matches(routePattern(route), requested);
  return (
    requested === path ||
    (pathMatch !== "exact" && requested.startsWith(pathMatch === "prefix" ? path : `${path}/`))
  );
}

/**
 * The replicas that may get the requests of a route. While an update changes the only port of a task, each replica gets them at its own.
 *
 * @param replicas lines `SERVICE ADDRESS PORTS REPLICA`
 */
export function targetsOf({ task, port }: Route, routes: readonly Route[], replicas: string): Target[] {
  if (port === undefined) return [];
  return [...replicas.matchAll(/^(\S+) (\S+) (\S+) \S+$/gm)].flatMap(
    ([, service, address = "", list = ""]): Target[] => {
      const [first = 0, ...others] = list
        .replace(/,[a-z]+\/\d+/g, "")
        .split(",")
        .map(Number);
      if (service !== task) return [];
      if ([first, ...others].includes(port)) return [[address, port]];
      const isRouted = routes.some((route) => route.task === task && route.port === first);
      return others.length > 0 || first === 0 || isRouted ? [] : [[address, first]];
    },
  );
}

/** A replica of the route's canary, for its share of the requests. @param replicas has lines `SERVICE:PORT tries PERCENT,TARGET,…` */
export function drawnCanary({ task, port }: Route, replicas: string): Target[] {
  const line = new RegExp(`^${task}:${port} tries (.*)$`, "m").exec(replicas)?.[1];
  const [percent, ...targets] = line?.split(",") ?? [];
  const [address, own] = targets[Math.floor(Math.random() * targets.length)]?.split(":") ?? [];
  return address !== undefined && Math.random() * 100 < Number(percent) ? [[address, Number(own)]] : [];
}
