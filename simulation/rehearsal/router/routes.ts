import { attempt } from "../../../lib/contracts/attempt";
import { environmentHosts } from "../../../lib/contracts/host-names";
import type { RouteSpec } from "../../../lib/contracts/task-spec";

/** A route as `machines/runtime/router/routes.ts` describes it, with its task. */
export interface Route extends Pick<RouteSpec, "rateLimits" | "responseTimeoutSec" | "requestLog"> {
  readonly task: string;
  readonly environments?: readonly string[];
  readonly host?: string | null;
  readonly path: string;
  readonly port?: number;
  readonly redirectTo?: string;
  readonly cidrs?: readonly string[];
  /** SHA-256 of the credentials of basic authentication. */
  readonly login?: string;
  readonly users?: readonly (readonly [name: string, hash: string])[];
  readonly certificate?: string;
  readonly page?: string;
  readonly pathMatch?: "prefix" | "exact";
  readonly taskPath?: string;
  readonly redirects?: readonly { pattern: string; location: string; permanent?: boolean }[];
  readonly requestHeaders?: Readonly<Record<string, string>>;
  readonly responseHeaders?: Readonly<Record<string, string>>;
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
  const asked = decodedPath(url);
  return routesOfHost(routes, header).find((route) => takes(route, asked));
}

/** Whether an application could read the path as that of a guarded route. HAProxy answers such a request with 400. */
export function isAmbiguous(routes: readonly Route[], header: string, url: string): boolean {
  const own = routesOfHost(routes, header);
  const hasPath = ({ path, rateLimits }: Route) => path !== "" || rateLimits?.some((limit) => limit.path);
  return (
    /\/\.\.?(?:[/;]|$)|\\|;.*\//.test(decodedPath(url)) &&
    own.some((route) => isGuarded(route) && own.some((one) => one.host === route.host && hasPath(one)))
  );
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

function isGuarded({ cidrs, login, rateLimits }: Route): boolean {
  return (cidrs ?? login ?? rateLimits) !== undefined;
}

/** A guarded route ignores the case of a path, a final slash, and what follows a semicolon. */
function takes(route: Route, decoded: string): boolean {
  const isLenient = isGuarded(route);
  const [path, asked] = isLenient
    ? [route.path.toLowerCase(), decoded.toLowerCase().replace(/;.*/, "")]
    : [route.path, decoded];
  if (route.pathMatch === "exact") return asked === path || (isLenient && asked === `${path}/`);
  return asked === path || asked.startsWith(route.pathMatch === "prefix" ? path : `${path}/`);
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
