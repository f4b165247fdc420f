import { Token } from "cdktf";
import { NOBODY, UNKNOWN_NETWORKS } from "../../contracts/exposure";
import type { RouteSpec, Routing } from "../../contracts/task-spec";
import { forwardings } from "../properties/published-port";
import { hasPublicName, hostOf, pathOf, RouteProtocol, type TaskRoute } from "../properties/task-route";
import { TaskSecret } from "../properties/task-secret";
import type { TaskSettings } from "../properties/task-rules";

/** Whether the routers serve a task. */
export function isRouted(spec: TaskSettings): boolean {
  return spec.routes.length + forwardings(spec).length > 0;
}

/** The facts about a task's routes that come from beyond the task. */
export interface RoutingContext {
  /** The other environments of the program, if the task is production's. */
  readonly environments?: readonly string[];
  /** The `router.routeCidrs` of a cluster in another stack, which may not be deployed yet. */
  readonly routeCidrs?: readonly string[];
  /** The tasks to which it passes requests, if it is a proxy. */
  readonly upstreams?: readonly string[];
}

/** The routes and published ports of a task without secrets; undefined if it has none. */
export function routingOf(
  spec: TaskSettings,
  { environments, routeCidrs, upstreams = [] }: RoutingContext = {},
): Routing | undefined {
  if (!isRouted(spec)) return undefined;
  const { routes } = spec;
  const ports = forwardings(spec);
  return {
    routes: routes.map((route) => ({
      host: hostOf(route),
      path: pathOf(route),
      port: route.port,
      redirectTo: route.redirectTo?.replace(/\/$/, ""),
      cidrs: route.cidrs ?? routeCidrs?.map((one) => (one === UNKNOWN_NETWORKS ? NOBODY : one)),
      hasDefaultCidrs: routeCidrs && route.cidrs === undefined ? true : undefined,
      user: (route.password ?? route.htpasswd) === undefined ? undefined : (route.user ?? "admin"),
      page: route.unavailablePage,
      certificate: route.certificate?._kind ?? "automatic",
      chain: route.certificate?._chain,
      isPublic: hasPublicName(route),
      rateLimits: limitsOf(route),
      responseTimeoutSec: route.responseTimeoutSec,
      protocol: route.protocol === RouteProtocol.HTTP2 ? "http2" : undefined,
      requestLog: route.requestLog === false ? false : undefined,
      environments: (route.host ?? "*").startsWith("*") ? environments?.toSorted() : undefined,
      ...extensions(route),
    })),
    ...(ports.length > 0 && { ports }),
    ...(upstreams.length > 0 && { upstreams }),
  };
}

function limitsOf({ rateLimits = [] }: TaskRoute): RouteSpec["rateLimits"] {
  if (rateLimits.length === 0) return undefined;
  return rateLimits.map(({ requests, periodSec = 60, path, methods }) => ({
    requests,
    periodSec,
    path: pathOf({ path }) || undefined,
    methods: methods && [...new Set(methods.flatMap((one) => (one === "GET" ? [one, "HEAD"] : one)))],
  }));
}

function extensions(route: TaskRoute): Partial<RouteSpec> {
  const withoutSecrets = (headers?: Record<string, string>) =>
    headers &&
    Object.fromEntries(
      Object.entries(headers).map(([name, value]) => [name, Token.isUnresolved(value) ? null : value]),
    );
  const fields = {
    pathMatch: route.pathMatch,
    taskPath: route.taskPath,
    redirects: route.redirects,
    requestHeaders: withoutSecrets(route.requestHeaders),
    responseHeaders: withoutSecrets(route.responseHeaders),
    compress: route.compress ? true : undefined,
    hasHashes: route.htpasswd === undefined ? undefined : true,
  } as const;
  return Object.values(fields).some((value) => value !== undefined) ? { ...fields, isExtended: true } : {};
}

/** The secrets of a task's routes. They are uploaded with its other secrets, under names that no variable can have. */
export function routeSecrets({ routes }: TaskSettings): Record<string, TaskSecret> {
  const entries = routes.flatMap((route, index) => {
    const headers = (["requestHeaders", "responseHeaders"] as const).flatMap((kind) =>
      Object.entries(route[kind] ?? {})
        .filter(([, value]) => Token.isUnresolved(value))
        .map(([name, value]) => [`${kind}-${name}`, value] as const),
    );
    const others = { password: route.password ?? route.htpasswd, key: route.certificate?._privateKey };
    return [...Object.entries(others), ...headers].flatMap(([part, value]) =>
      value === undefined ? [] : [[`route-${index + 1}-${part}`, TaskSecret.fromTerraform(value)] as const],
    );
  });
  return Object.fromEntries(entries);
}
