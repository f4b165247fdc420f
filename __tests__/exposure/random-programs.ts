/** Random programs, and the requests that tell their ways apart. */
import * as fc from "fast-check";
import { PathMatch, type TaskRoute } from "../../lib";
import { type Requests, visitorsOf, type Way } from "../../lib/contracts/exposure";
import { contains } from "../../lib/contracts/networks";
import { titleOf } from "../../lib/task/properties/task-route";
import { app, escaped, file, traefik } from "../compose/proxies/proxied";
import { PASSWORD, type Program } from "./programs";

export const CLIENTS = ["192.0.2.17", "192.0.2.33", "192.0.2.65", "2001:db8:1::17", "2001:db8:1::65"];
const [OFFICE, HOME, OFFICE_6] = ["192.0.2.16/28", "192.0.2.33/32", "2001:db8:1::10/124"];

/** The user `admin` with `PASSWORD`. */
export const USERS = "admin:{SHA}vZbS1SYfP9ZmANZh4IvMdxmGh+Q=";

export const TASK_PORTS = [3000, 4000];
export const OUTER_PORTS = [8000, 8001, 8002, 31000];
export const HOST_PORT = 31000;

export const HOSTS = ["a.lan", "b.lan", "x.c.lan", "staging.lan", "192.0.2.1"];
export const PATHS = ["", "/api", "/admin", "/api/admin"].flatMap((start) =>
  [
    "/",
    "/x",
    "/admin",
    "/ADMIN/x",
    "/admin/login",
    "/administrator",
    "/login",
    "/api",
    "/api/x",
    "/apiadmin",
  ].map((rest) => start + rest),
);

const sometimes = <Value>(value: fc.Arbitrary<Value>, inEvery: number): fc.Arbitrary<Value | undefined> =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: inEvery - 1 }, { arbitrary: value, weight: 1 });
const ipv4 = fc.constantFrom<string[]>([OFFICE], [OFFICE, HOME], ["0.0.0.0/0"]);
const networks = fc.oneof(ipv4, fc.constantFrom<string[]>([OFFICE, OFFICE_6], ["0.0.0.0/0", "::/0"]));

function routes(hosts: readonly (string | undefined)[]): fc.Arbitrary<TaskRoute[]> {
  const route = fc
    .record({
      host: fc.constantFrom(...hosts),
      path: fc.constantFrom("/", "/", "/admin", "/api", "/api/admin"),
      pathMatch: sometimes(fc.constantFrom(PathMatch.PREFIX, PathMatch.EXACT), 4),
      taskPath: sometimes(fc.constantFrom("/", "/admin"), 6),
      port: fc.constantFrom(3000, ...TASK_PORTS),
      password: sometimes(fc.constant(PASSWORD), 3),
      cidrs: sometimes(networks, 3),
      limited: sometimes(fc.constantFrom("", "/login"), 4),
    })
    .map(({ limited, ...rest }): TaskRoute => {
      const path =
        limited && rest.pathMatch !== PathMatch.EXACT ? rest.path.replace(/\/$/, "") + limited : undefined;
      return {
        ...rest,
        rateLimits: limited === undefined ? undefined : [{ path, requests: 1, periodSec: 3600 }],
      };
    });
  return fc.uniqueArray(route, { selector: titleOf, minLength: 1, maxLength: 4 });
}

const MIDDLEWARES = [
  `middlewares.login.basicauth.users=${escaped(USERS)}`,
  `middlewares.office.ipallowlist.sourcerange=${OFFICE}`,
];

const compose = fc
  .record({
    guard: sometimes(fc.constantFrom("login", "office"), 2),
    path: fc.constantFrom("", " && PathPrefix(`/admin`)"),
    portCidrs: fc.option(ipv4, { nil: undefined }),
    own: sometimes(routes(["b.lan"]), 3),
  })
  .map(({ guard, path, portCidrs, own }): Program["compose"] => {
    const labels = [
      "routers.a.rule=Host(`b.lan`)" + path,
      "services.a.loadbalancer.server.port=3000",
      ...MIDDLEWARES,
    ];
    const web = {
      ...app(...labels, ...(guard ? [`routers.a.middlewares=${guard}`] : [])),
      ports: ["8001:3000", "8002:4000"],
    };
    return { yaml: file({ proxy: traefik(), web }), portCidrs, services: { web: { routes: own } } };
  });

/** The routes of a single task, on a cluster that everyone reaches. */
export const routedProgram: fc.Arbitrary<Program> = fc
  .record({ own: routes([undefined, "a.lan", "*.c.lan"]), routeCidrs: sometimes(networks, 4) })
  .map(({ own, routeCidrs }) => ({
    router: { cidrs: ["0.0.0.0/0", "::/0"], routeCidrs },
    tasks: { api: { routes: own } },
  }));

/** A whole cluster, with the programs of production and staging. */
export const clusterPrograms: fc.Arbitrary<Record<"production" | "staging", Program>> = fc
  .record({
    router: fc.record({ cidrs: networks, routeCidrs: sometimes(networks, 3) }),
    firewall: fc.constantFrom(true, true, true, false),
    open: sometimes(ipv4, 2),
    published: sometimes(ipv4, 2),
    own: routes([undefined, "a.lan", "*.c.lan"]),
    staged: routes(["staging.lan"]),
    compose,
  })
  .map(({ open, published, own, staged, compose: application, ...rest }) => {
    const cluster = { ...rest, open: open && { [HOST_PORT]: open } };
    const api = {
      routes: own,
      publishedPorts: published && [{ port: 8000, taskPort: 3000, cidrs: published }],
    };
    return {
      production: { ...cluster, tasks: { api, direct: { hostPorts: [HOST_PORT] } }, compose: application },
      staging: { ...cluster, tasks: { api: { routes: staged } } },
    };
  });

/** Whether the table lets a client use a way. */
export function admits(way: Pick<Way, "ingress" | "guards">, client: string): boolean {
  return visitorsOf(way).some((network) => contains(network, client));
}

/** A way that is a route. */
export type RouteWay = Way & { readonly requests: Requests };

/** The way that a request takes, by the rules in the manual. */
export function wayFor(ways: readonly Way[], host: string, path: string): RouteWay | undefined {
  const hosts = [host, host.replace(/^[^.]+/, "*"), undefined];
  const rank = ({ requests }: RouteWay): number => 1000 * hosts.indexOf(requests.host) - requests.path.length;
  return ways
    .filter((way): way is RouteWay => way.kind === "route" && hosts.includes(way.requests?.host))
    .filter((way) => takes(way, path))
    .sort((one, other) => rank(one) - rank(other))[0];
}

function takes({ requests: { path: own, pathMatch }, guards }: RouteWay, path: string): boolean {
  const isGuarded = Object.keys(guards).length > 0;
  const asked = isGuarded ? path.toLowerCase() : path;
  if (pathMatch === "exact") return asked === own || (isGuarded && asked === `${own}/`);
  return pathMatch === "prefix" ? asked.startsWith(own) : `${asked}/`.startsWith(`${own}/`);
}

/** The path that the task gets. */
export function pathAtTask({ path: own, taskPath }: Requests, path: string): string {
  if (taskPath === undefined) return path;
  return taskPath + path.slice(own.length).replace(taskPath.endsWith("/") ? /^\// : /^/, "");
}

/** Whether a limit of a way counts a request. */
export function isLimited({ guards }: Way, asked: string): boolean {
  return guards.limits?.some(({ path = "" }) => `${asked.toLowerCase()}/`.startsWith(`${path}/`)) === true;
}
