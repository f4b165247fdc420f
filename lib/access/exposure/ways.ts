/** Makes the table of exposure. */
import type { Guards, Ingress, Requests, Way } from "../../contracts/exposure";
import type { Forwarding } from "../../contracts/summary-format";
import { forwardings } from "../../task/properties/published-port";
import { hostOf, pathOf, type TaskRoute } from "../../task/properties/task-route";
import type { TaskSettings } from "../../task/properties/task-rules";
import type { RouteAccess } from "./ingress";

/** A task that passes requests on to others, such as the nginx of a Compose file. */
export interface OwnProxy {
  readonly upstreams: readonly { readonly task: string; readonly port: number }[];
  /** Those in its own settings. */
  readonly guards: Guards;
}

/** A rule of a proxy whose place the routers have taken. */
export interface FormerRule {
  readonly requests: Requests;
  readonly guards: Guards;
  /** Absent if it is not known. */
  readonly taskPort?: number;
  /** The name of its label or variable. */
  readonly origin: string;
}

/** The facts about a task that only its Compose file has. */
export interface FileService {
  readonly proxy?: OwnProxy;
  readonly hasRoutesFromLabels: boolean;
  /** The `routeCidrs` of its application. */
  readonly routeCidrs?: readonly string[];
  /** The rules that routes of its own replace. */
  readonly formerRules: readonly FormerRule[];
}

/** All that the ways to a stack's tasks depend on, apart from the tasks. */
export interface Surroundings {
  /** Unknown with `MesosCluster.fromAttributes`. */
  readonly routes?: RouteAccess;
  /** By the names of their tasks. */
  readonly services: ReadonlyMap<string, FileService>;
  publishedPort(port: Forwarding): Ingress[];
  /** Undefined if the firewall is in another stack. */
  hostPort(port: number): Ingress[] | undefined;
}

type Task = Pick<TaskSettings, "taskName" | "routes" | "publishedPorts" | "hostPorts">;

/** Each way from outside to a port of these tasks. */
export function waysTo(tasks: readonly Task[], around: Surroundings): Way[] {
  const direct = tasks.flatMap((task) => directWays(task, around));
  return [...direct, ...direct.flatMap((way) => proxyWays(way, around.services.get(way.task)?.proxy))];
}

function directWays(
  { taskName: task, routes, publishedPorts, hostPorts }: Task,
  around: Surroundings,
): Way[] {
  const common = { task, protocol: "tcp", guards: {} };
  return [
    ...routes.flatMap((route): Way[] => {
      // A redirect reaches no task.
      if (route.port === undefined) return [];
      const [requests, guards] = [requestsOf(route), guardsOf(route, around.routes?.routeCidrs)];
      return [
        { kind: "route", ...common, taskPort: route.port, requests, ingress: around.routes?.ingress, guards },
      ];
    }),
    ...forwardings({ publishedPorts }).map((published): Way => {
      const { protocol, port, taskPort } = published;
      return {
        kind: "published port",
        ...common,
        protocol,
        taskPort,
        port,
        ingress: around.publishedPort(published),
      };
    }),
    ...hostPorts.map((port): Way => ({
      kind: "host port",
      ...common,
      taskPort: port,
      port,
      ingress: around.hostPort(port),
    })),
  ];
}

/** We do not know which paths a proxy passes to which task, so each of its ways counts for all of them. */
function proxyWays(entry: Way, proxy: OwnProxy | undefined): Way[] {
  if (proxy === undefined || entry.protocol !== "tcp") return [];
  const guards = { ...proxy.guards, ...entry.guards };
  return proxy.upstreams.map(({ task, port }) => ({
    ...entry,
    kind: "proxy",
    proxy: entry.task,
    task,
    taskPort: port,
    guards,
  }));
}

/** The requests that a route takes. */
export function requestsOf(route: TaskRoute): Requests {
  return { host: hostOf(route), path: pathOf(route), pathMatch: route.pathMatch, taskPath: route.taskPath };
}

/** @param routeCidrs the networks of routes that name none */
export function guardsOf(route: TaskRoute, routeCidrs?: readonly string[]): Guards {
  const { password, htpasswd, cidrs = routeCidrs, rateLimits = [] } = route;
  return {
    ...((password ?? htpasswd) !== undefined && { hasPassword: true }),
    ...(cidrs && { cidrs }),
    ...(rateLimits.length > 0 && {
      limits: rateLimits.map(({ path, methods }) => ({ path: pathOf({ path }) || undefined, methods })),
    }),
  };
}
