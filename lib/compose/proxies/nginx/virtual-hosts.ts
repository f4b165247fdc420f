/** Reads the variables of nginx-proxy and acme-companion: https://github.com/nginx-proxy/nginx-proxy/blob/main/docs/README.md */
import { RouteProtocol } from "../../../task/properties/task-route";
import type { ComposeService } from "../../planning/service";
import { Fatal } from "../../reading/findings";
import { membersOf } from "../../reading/tree";
import { readYaml } from "../../reading/yaml-file";
import { EVERYTHING, hostRank } from "../matches";
import type { ProxyRule, ReadProxy, Surroundings } from "../proxy-rule";
import { publicPorts, reaches } from "../recognition";
import {
  flattened,
  listOf,
  orRoutes,
  GuardRefusal,
  OWN_LOGIN,
  Refusal,
  type Setting,
  Settings,
  variablesOf,
} from "../settings";
import { hostFrom, pathFrom, portFrom } from "../values";
import { HostFiles } from "./host-files";

/** As many as a task may have routes. */
const MOST_LOCATIONS = 100;

/** A host and a path of a service. */
interface Location {
  readonly service: ComposeService;
  readonly variables: Settings;
  readonly origin: Setting;
  readonly host: string;
  readonly path: string;
  readonly port: number;
  readonly isGrpc: boolean;
  readonly taskPath?: string;
}

/** The settings of the proxy itself. */
interface Nginx {
  readonly around: Surroundings;
  /** Its variables. */
  readonly common: Settings;
  readonly files: HostFiles;
  hasCertificate(host: string): boolean;
}

/** The variable by which a service asks nginx-proxy for requests, if it has one. */
export function virtualHostOf(service: ComposeService): Setting | undefined {
  const variables = variablesOf(service);
  return variables.get("virtual_host_multiports") ?? variables.get("virtual_host");
}

/** @throws Refusal if the proxy's own settings cannot be read */
export function readNginxProxy(around: Surroundings): ReadProxy {
  const { proxy, services, takesRoutes, attempt } = around;
  const locations = services
    .filter(takesRoutes)
    .flatMap((one) => attempt(one, () => locationsOf(one, around)) ?? []);
  const all = services.map(variablesOf);
  const ordered = new Set(
    all
      .flatMap((one) => [...one.list("letsencrypt_host"), ...one.list("acme_host")])
      .map((host) => host.toLowerCase()),
  );
  const mounted = around.files
    .names("/etc/nginx/certs")
    .flatMap((path) => /([^/]+)\.crt$/.exec(path)?.[1] ?? []);
  const nginx: Nginx = {
    around,
    common: proxy ? variablesOf(proxy) : new Settings(),
    files: new HostFiles(around, new Set(locations.map(({ host }) => host))),
    hasCertificate: (host) => ordered.has(host) || mounted.some((name) => `.${host}`.endsWith(`.${name}`)),
  };
  const [email] = ["letsencrypt_email", "default_email"].flatMap((key) =>
    all.flatMap((one) => one.get(key) ?? []),
  );
  return { rules: groups(locations).flatMap((group) => rulesOf(group, nginx)), email };
}

/** @param group the locations of all services that have the same host and path */
function rulesOf(group: readonly Location[], nginx: Nginx): ProxyRule[] {
  const { around, common, files } = nginx;
  const location = group.length > 1 ? listener(group, around) : (group[0] as Location);
  const { service, variables, origin, host, path, port, taskPath } = location;
  const protocol = protocolOf(location, nginx);
  if (protocol === undefined) return [];
  const hasTls = protocol === "https";
  const internal = group
    .flatMap((one) => one.variables.get("network_access") ?? [])
    .find(({ value }) => value !== "external");
  const route = {
    port,
    ...(location.isGrpc && { protocol: RouteProtocol.HTTP2 }),
    taskPath,
    // Other routes go without it: gunicorn refuses a request if a proxy in between has changed only X-Forwarded-Proto.
    ...(hasTls && { requestHeaders: { "X-Forwarded-Ssl": "on" } }),
    ...(hasTls && strictTransport(variables.get("hsts") ?? common.get("hsts"))),
  };
  const routeFor = () => files.applyTo(route, host, path, internal);
  // Rules with the same origin count as one, but each location has an answer of its own.
  const rule = { service, origin: { ...origin }, hasTls, priority: path.length, routeFor };
  // nginx chooses the host first, so its other paths do not go to a wildcard or to the default host.
  const rest = { origin, hasTls, priority: 0, isSpare: true, routeFor: () => undefined };
  const hosts = host === common.get("default_host")?.value.toLowerCase() ? [host, undefined] : [host];
  return hosts.flatMap((name) => [
    { ...rule, rank: hostRank(name), match: { host: name, path } },
    { ...rest, rank: hostRank(name), match: { ...EVERYTHING, host: name } },
  ]);
}

/** The protocol by which everybody reaches a location, if there is one. */
function protocolOf({ service, variables, origin, host }: Location, nginx: Nginx): string | undefined {
  const [{ common }, { proxy, report }] = [nginx, nginx.around];
  const warn = (text: string) => report("warning", service, origin, text);
  const method = (variables.get("https_method") ?? common.get("https_method"))?.value;
  const isCertified = nginx.hasCertificate(host) || variables.get("cert_name") !== undefined;
  const hasTls = method === "nohttp" || (method !== "nohttps" && isCertified);
  if (hasTls && method === "noredirect")
    warn("HTTP is redirected to HTTPS in spite of HTTPS_METHOD; for HTTP alone, write nohttps");
  const [protocol, port] = hasTls ? ["https", 443] : ["http", 80];
  if (!proxy || publicPorts(proxy, Number(common.get(`${protocol}_port`)?.value ?? port)).length > 0)
    return protocol;
  warn(
    `gives no route, because the proxy does not publish its port for ${protocol} on all addresses; to open it, use the property routes`,
  );
  return undefined;
}

function strictTransport(setting: Setting | undefined): { responseHeaders?: Record<string, string> } {
  const value = setting?.value ?? "max-age=31536000";
  return value === "off" ? {} : { responseHeaders: { "Strict-Transport-Security": value } };
}

function groups(locations: readonly Location[]): Location[][] {
  const found = new Map<string, Location[]>();
  for (const one of locations) {
    const others = (found.get(one.host + one.path) ?? []).filter(({ service }) => service !== one.service);
    found.set(one.host + one.path, [...others, one]);
  }
  return [...found.values()];
}

/** An `env_file` often gives the variables to a database and to workers too. nginx then uses the service that answers. */
function listener(group: readonly Location[], { proxy, portsOf }: Surroundings): Location {
  const reached = group.filter(({ service }) => !proxy || reaches(proxy, service));
  const [only, second] = reached.filter(
    ({ service, port }) => reached.length === 1 || portsOf(service)?.includes(port),
  );
  if (only !== undefined && second === undefined) return only;
  const names = group.map(({ service }) => service.name).join(", ");
  throw new Refusal(
    (group[0] as Location).origin,
    `${names} have the same host and path, but a route has one target; give the others routes: []`,
  );
}

function locationsOf(service: ComposeService, around: Surroundings): Location[] {
  const [origin, variables] = [virtualHostOf(service), variablesOf(service)];
  if (origin === undefined) return [];
  const clients = around.labelsOf(service).find(/nginx-proxy\.ssl_verify_client$/);
  if (clients !== undefined && clients.value !== "off")
    throw new GuardRefusal(clients, `the cluster's router checks no client certificates; ${OWN_LOGIN}`);
  const own = new Settings(
    variables.all
      .filter(({ key }) => key.startsWith("VIRTUAL_"))
      .map((one) => ({ ...one, key: one.key.slice("VIRTUAL_".length) })),
  );
  const all = /ports$/i.test(origin.key)
    ? multiports(origin, around)
    : listOf(origin).map((host) => [host, own] as const);
  if (all.length > MOST_LOCATIONS)
    throw new Refusal(
      origin,
      `must have at most ${MOST_LOCATIONS} hosts and paths, got ${all.length}; use a wildcard`,
    );
  return all.map(([host, options]) => {
    const [path, port, dest, proto] = ["path", "port", "dest", "proto"].map((key) => options.get(key));
    if (proto !== undefined && !["http", "grpc"].includes(proto.value))
      throw new Refusal(
        proto,
        "the cluster's router sends only plain HTTP or gRPC; use a port that serves that, or put a web server in front of the service",
      );
    return {
      service,
      variables,
      origin,
      host: hostFrom(host, origin),
      path: path ? pathFrom(path.value, path) : "/",
      port: port ? portFrom(port) : defaultPort(service, origin, around),
      isGrpc: proto?.value === "grpc",
      taskPath: dest?.value ? pathFrom(dest.value, dest) : undefined,
    };
  });
}

function defaultPort(service: ComposeService, origin: Setting, { portsOf, report }: Surroundings): number {
  const ports = portsOf(service);
  if (ports === undefined)
    report(
      "warning",
      service,
      origin,
      "the ports of its image are not known, so the route uses 80; set VIRTUAL_PORT",
    );
  return ports?.length === 1 ? (ports[0] as number) : 80;
}

/** Each host in `VIRTUAL_HOST_MULTIPORTS` with the options of one of its paths. */
function multiports(origin: Setting, { files }: Surroundings): (readonly [string, Settings])[] {
  try {
    const hosts = membersOf(readYaml(origin.tree.at.file, origin.value, files.budget)[0]);
    if (hosts.size === 0) throw new Fatal("it is no mapping", origin.tree.at);
    return [...hosts].flatMap(([host, paths]) =>
      (membersOf(paths).size === 0 ? [["/", undefined] as const] : [...membersOf(paths)]).map(
        ([path, tree]) => {
          const options = [...flattened(tree), { key: "path", value: path }];
          return [host, new Settings(options.map(({ key, value }) => ({ ...origin, key, value })))] as const;
        },
      ),
    );
  } catch (error) {
    if (!(error instanceof Fatal)) throw error;
    throw orRoutes(origin, "must be a mapping of hosts in YAML or JSON; correct it");
  }
}
