/** The checks of the synth that read the table of exposure. */
import { visitorsOf, type Way } from "../../contracts/exposure";
import { routeKey } from "../../contracts/router";
import type { TaskRoute } from "../../task/properties/task-route";
import { type Guard, type Guarded, isClosed, type Loss, lostGuards, type Rivalled } from "./bypasses";
import type { RouteAccess } from "./ingress";
import { type FormerRule, guardsOf, type OwnProxy, requestsOf, type Surroundings } from "./ways";

/** A route, with the name and the construct path of its task. */
export interface DeclaredRoute {
  readonly route: TaskRoute;
  readonly taskName: string;
  readonly path: string;
}

/** All that the checks read. */
export interface Checked {
  readonly ways: readonly Way[];
  /** By their titles. */
  readonly routes: ReadonlyMap<string, DeclaredRoute>;
  readonly access?: RouteAccess;
  readonly services: Surroundings["services"];
}

/** The name by which `bypasses` gives up the guards of a Compose file's proxy. */
const PROXY = "proxy";

const WORDS: Readonly<Record<Guard, { readonly name: string; readonly property: string }>> = {
  password: { name: "the login", property: "a 'password'" },
  networks: { name: "the networks", property: "the same 'cidrs'" },
  limit: { name: "the rate limit", property: "'rateLimits'" },
  rules: { name: "what may be a login or a rule on addresses", property: "a 'password' or 'cidrs'" },
};

/** A way that begins with a route. Its `guards` are those of that route. */
interface RoutedWay extends Omit<Way, "requests">, Rivalled, DeclaredRoute {
  readonly title: string;
  /** Whether it comes from a Compose file, and not from the program. */
  readonly isFromFile: boolean;
}

/** Some guards, as `bypasses` and messages name them. */
interface Protected
  extends Rivalled, Partial<Pick<RoutedWay, "taskPort" | "proxy" | "route" | "isFromFile">> {
  readonly name: string;
  readonly owner: string;
}

/** An error message for each route that bypasses a guard without naming it. Published ports and host ports are always asked for by name. */
export function bypassProblems({ ways, routes, access, services }: Checked): string[] {
  const guardedBy = (route: TaskRoute): Guarded => ({
    requests: requestsOf(route),
    guards: guardsOf(route, access?.routeCidrs),
  });
  const byHost = Map.groupBy(
    [...routes.values()].map(({ route }) => guardedBy(route)),
    ({ requests }) => requests.host,
  );
  const routed = ways.flatMap(({ requests, ...way }): RoutedWay[] => {
    if (requests === undefined) return [];
    const title = routeKey(requests);
    const declared = routes.get(title) as DeclaredRoute;
    const isFromFile = services.get(declared.taskName)?.hasRoutesFromLabels === true;
    return [
      {
        ...way,
        ...declared,
        ...guardedBy(declared.route),
        rivals: byHost.get(requests.host) ?? [],
        title,
        isFromFile,
      },
    ];
  });
  const routedTasks = new Set(routed.map(({ taskName }) => taskName));
  const proxies = [...services].filter(([name]) => !routedTasks.has(name));
  const unrouted = Map.groupBy(
    proxies.flatMap(([name, { proxy }]) => proxyProtections(name, proxy)),
    ({ task }) => task,
  );
  return [...Map.groupBy(routed, ({ task }) => task)].flatMap(([task, own]) => {
    const guarded = [
      ...own.flatMap((way) => protections(way, services)),
      ...(unrouted.get(task) ?? []),
      ...formerProtections(services.get(task)?.formerRules ?? []),
    ];
    return own.flatMap((way) => problemOf(way, guarded) ?? []);
  });
}

function protections(way: RoutedWay, services: Checked["services"]): Protected[] {
  const own = { ...way, name: way.title, owner: `the route ${way.title}` };
  const guards = way.proxy && services.get(way.proxy)?.proxy?.guards;
  return guards
    ? [own, { ...way, guards, name: PROXY, owner: `the proxy ${way.proxy}`, isFromFile: true }]
    : [own];
}

/** A proxy without a route has its ports, or has lost them to the routers. Its guards count for all paths in either case. */
function proxyProtections(
  name: string,
  { upstreams = [], guards = {} }: Partial<OwnProxy> = {},
): (Protected & { task: string })[] {
  const common = {
    requests: { path: "" },
    guards,
    rivals: [],
    name: PROXY,
    owner: `the proxy ${name}`,
    isFromFile: true,
  };
  return upstreams.map(({ task, port }) => ({ ...common, task, taskPort: port }));
}

function formerProtections(rules: readonly FormerRule[]): Protected[] {
  const byHost = Map.groupBy(rules, ({ requests }) => requests.host);
  return rules.map((rule) => ({
    ...rule,
    rivals: byHost.get(rule.requests.host) ?? [],
    name: PROXY,
    owner: rule.origin,
  }));
}

function problemOf(way: RoutedWay, guarded: readonly Protected[]): string | undefined {
  const { route, path, task, taskPort, proxy } = way;
  const open = { ...way, namesNetworks: route.cidrs !== undefined };
  const found = guarded
    .filter(({ name, taskPort: port = taskPort }) => port === taskPort && !route.bypasses?.includes(name))
    // A proxy's own guards cover all ways through it, and two routes to one of its ports are compared there.
    .filter(
      (one) =>
        proxy === undefined || one.proxy !== proxy || (one.name !== PROXY && one.route?.port !== route.port),
    )
    // Routes from labels do what the file's proxy did, and its author has asked for each.
    .filter(({ isFromFile }) => !isFromFile || !way.isFromFile)
    .map((one) => ({ ...one, lost: lostGuards(one, open) }))
    .filter(({ lost }) => lost.length > 0);
  const [first] = found;
  if (first === undefined) return undefined;
  const through = proxy === undefined ? "" : ` through ${proxy}`;
  const named = (route.bypasses ?? []).filter((one) => guarded.some(({ name }) => name === one));
  const names = [...new Set([...named, ...found.map(({ name }) => name)])];
  const fix = way.isFromFile
    ? "give this service 'routes' of its own"
    : `${remedy(way, first.lost)}, or if it is meant to be open, give it bypasses: ${JSON.stringify(names)}`;
  return (
    `${path}: 'routes' must not bypass a guard, got ${way.title}, which reaches port ${taskPort} of "${task}"${through} without ` +
    `${inWords(first.lost, "name")} in ${first.owner}; ${fix}`
  );
}

/** A limit can name its path, but the other guards need a route for it. */
function remedy({ requests, title }: RoutedWay, lost: readonly Loss[]): string {
  const { path, pathMatch } = lost[0]?.paths ?? requests;
  const properties = inWords(lost, "property");
  if (path.replace(/\/$/, "") === requests.path.replace(/\/$/, "")) return `give ${title} ${properties}`;
  const match = pathMatch === undefined ? "" : ` and PathMatch.${pathMatch.toUpperCase()}`;
  return lost[0]?.guard === "limit"
    ? `give ${title} ${properties} for the path ${path}`
    : `add a route for that host with the path ${path}${match}, and with ${properties}`;
}

function inWords(lost: readonly Loss[], part: "name" | "property"): string {
  return new Intl.ListFormat("en").format(lost.map(({ guard }) => WORDS[guard][part]));
}

/** An error message if a route is public by default, although the program keeps a whole application private. */
export function unnamedAudienceProblems({ ways, routes, services }: Checked): string[] {
  const closed = ways.find(
    ({ kind, task }) => kind === "route" && isClosed({ cidrs: services.get(task)?.routeCidrs }),
  );
  const open = ways.find(
    (way) =>
      way.kind === "route" &&
      !way.guards.cidrs &&
      !way.guards.hasPassword &&
      visitorsOf(way).includes("0.0.0.0/0"),
  );
  if (closed === undefined || open?.requests === undefined) return [];
  const title = routeKey(open.requests);
  return [
    `${routes.get(title)?.path}: 'routes' must name their networks beside an application with 'routeCidrs', got none for ${title}, which ` +
      `everyone would reach, while "${closed.task}" is private; to keep all routes private, move 'routeCidrs' into the cluster's 'router'. ` +
      `To make this one public, give it cidrs: ["0.0.0.0/0"], or give its application those 'routeCidrs'`,
  ];
}

/** An error message if the stack has routes, while a task in any stack takes port 80 or 443 from the routers. */
export function rivalProblems({ routes, access }: Checked): string[] {
  const [first] = routes.values();
  if (first === undefined || access?.rival === undefined) return [];
  const { path, task, port } = access.rival;
  return [
    `${path}: 'publishedPorts' and 'portCidrs' must not open port ${port} on a cluster with routes, because no visitor would reach those, ` +
      `got the routes of the task "${first.taskName}"; give "${task}" a route in place of that port, or remove the routes of "${first.taskName}"`,
  ];
}
