/** The routes and published ports of services. The router's scripts read the same lines with its `lib/routes.jq`. */
import type { DeclaredRoute, ServiceRoutes } from "../feed/route-tables";
import type { Rows } from "../feed/table";
import { parseJson } from "../model/definition";
import type { Files } from "../system/ports";

/** The router's `settings.json`. */
export interface RouterSettings {
  /** Whether a load balancer ends HTTPS. */
  readonly behindHttps?: boolean;
  readonly trustedProxies?: readonly string[];
  /** On masters: the published TCP ports that a load balancer or a trusted proxy may be in front of. */
  readonly proxiedPorts?: readonly number[];
  /** The networks of Cloudflare or a load balancer. Visitors may be in them too, so only one address of a request counts as such a proxy. */
  readonly edgeProxies?: readonly string[];
  /** The only IPv4 networks that get routes. By default, the firewall decides. */
  readonly ipv4Cidrs?: readonly string[];
  /** The only IPv6 networks that get routes. Without one, the router listens only on IPv4. Values from Terraform may turn out to be IPv4. */
  readonly ipv6Cidrs?: readonly string[];
  /** The networks of routes that name none. */
  readonly defaultCidrs?: readonly string[];
  /** Another authority gets other keys, so no certificate of a test server stays in use. */
  readonly acmeServer?: string;
  readonly keyVersion?: string;
  /** The port to which a load balancer sends what it gets at port 53. */
  readonly dnsPort?: number;
  readonly acmeEmail?: string;
  readonly dnsProvider?: string;
  /** The resources of the groups that AWS scales, which have no router. */
  readonly scaledGroups?: readonly string[];
  readonly networkBalancer?: boolean;
  readonly sharedAddress?: string;
  readonly requestLog?: boolean;
  readonly requestLogDays?: number;
  readonly requestLogMiB?: number;
}

export type Service = ServiceRoutes & { readonly task: string };

/** Its `certificate` is the kind that it gets with the settings of the cluster. */
export type Route = DeclaredRoute & Pick<Service, "task" | "copies">;

/** Empty without a router. @param folder as `Paths.routerSettings` */
export function readRouterSettings(files: Files, folder: string): RouterSettings {
  return parseJson<RouterSettings>(files.read(`${folder}/settings.json`)) ?? {};
}

/** Reads lines `SERVICE JSON`. */
export function parseServices(text: string): Service[] {
  return (text.match(/[^\n]+/g) ?? []).map((line) => {
    const task = line.split(" ", 1)[0] as string;
    try {
      // A reviver makes the parser several times slower.
      const reviver = line.includes("null") ? (_: string, value: unknown) => value ?? undefined : undefined;
      return { ...JSON.parse(line.slice(task.length), reviver), task };
    } catch {
      // The parser's message quotes the line, which may have a private key.
      throw new Error(`the routes of ${task} are not valid JSON`);
    }
  });
}

/** A master that was replaced has no routes until the next deploy. So a service keeps those that it had, as long as it has replicas. */
export function preservedRoutes(
  published: Rows<string>,
  earlier: Rows<string>,
  replicas: Rows<string>,
): Rows<string> {
  return new Map([...[...earlier].filter(([service]) => replicas.has(service)), ...published]);
}

/** The rows as a file. They are sorted, so the order in which they came causes no reload. */
export function textOfRows(rows: Rows<string>): string {
  return [...rows.keys()]
    .sort()
    .map((key) => `${rows.get(key)}\n`)
    .join("");
}

/** All routes, in the order in which the router tries them. */
export function orderedRoutes(services: readonly Service[], settings: RouterSettings): Route[] {
  const routes = services.flatMap(({ task, copies, routes: own }) =>
    own.map((route) => ({
      ...route,
      task,
      copies,
      cidrs: networksOf(route, settings),
      certificate: certificateOf(route, settings),
    })),
  );
  const rank = ({ host }: Route) => (host === undefined ? "2" : `${host.startsWith("*") ? 1 : 0}${host}`);
  return routes.sort((one, other) => {
    if (one.host === other.host) return other.path.length - one.path.length;
    return rank(one) < rank(other) ? -1 : 1;
  });
}

/** The only networks whose visitors pass a route, if it has any. */
export function networksOf(route: DeclaredRoute, { defaultCidrs }: RouterSettings): DeclaredRoute["cidrs"] {
  return route.hasDefaultCidrs ? (defaultCidrs ?? route.cidrs) : (route.cidrs ?? defaultCidrs);
}

function certificateOf(route: DeclaredRoute, settings: RouterSettings): Route["certificate"] {
  if (settings.behindHttps || route.host === undefined) return "none";
  const canBeOrdered = route.isPublic || settings.acmeServer !== undefined;
  return route.certificate === "automatic" && !canBeOrdered ? "none" : route.certificate;
}

/** `copies.lua` reads the task and the port from it. The index is that in `orderedRoutes`. */
export function backendName({ task, port = 0 }: Route, index: number): string {
  return `${task}:${port}:${index}`;
}
