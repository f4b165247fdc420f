import { PRIVATE_DOMAIN } from "../../contracts/host-names";
import type { RouteCertificate } from "./route-certificate";

/** How the `path` of a route is compared with that of a request. A final slash counts. */
export enum PathMatch {
  /** Every path that begins with these characters: `/api` also takes `/api-docs`. */
  PREFIX = "prefix",
  /** Only this path, with any query. */
  EXACT = "exact",
}

/** The protocol in which the routers send the requests of a route to its task, without TLS. */
export enum RouteProtocol {
  /** HTTP/1.1, with WebSockets. */
  HTTP1 = "http1",
  /** HTTP/2 (h2c), with streams in both directions and trailers. gRPC needs it. */
  HTTP2 = "http2",
}

/** A redirect for some URLs of a route. */
export interface RouteRedirect {
  /**
   * Regular expression that is searched for in the whole URL, like `^https://([^/]+)/old/(.*)`.
   *
   * It may have 512 characters and 9 groups, but no flags, lookarounds, and named or repeated groups.
   */
  readonly pattern: string;
  /** The new URL, in which `$1` to `$9` are the groups of the pattern, like `https://$1/new/$2`. */
  readonly location: string;
  /**
   * Whether browsers may remember it. The status is then 308 instead of 307.
   *
   * @default false
   */
  readonly permanent?: boolean;
}

/**
 * A limit on the requests of each client. Further ones get the status 429, with `Retry-After`.
 *
 * Each router counts by itself, so a client whose requests reach three agents may send three times as many.
 *
 * A router remembers 100,000 clients for each limit. It estimates a sliding window, so a client may briefly exceed its number. Wrong
 * passwords count, and requests that a limit refuses do not.
 *
 * CORS preflights do not count, but a client may send only ten times as many of them. One with a body or credentials counts as a request.
 */
export interface RouteRateLimit {
  /** Number of requests that a client may send in each period, from 1 to 1,000,000. It may send all at once. */
  readonly requests: number;
  /**
   * Length of the period in seconds, from 1 to 86,400.
   *
   * @default 60
   */
  readonly periodSec?: number;
  /**
   * Path within the route, like `/login`, as visitors request it. The limit also covers all below it, and other spellings.
   *
   * @default - all requests of the route
   */
  readonly path?: string;
  /**
   * Methods that count, like `["POST"]`, at most 20. `GET` includes `HEAD`, and `OPTIONS` includes CORS preflights.
   *
   * A request with a header like `X-HTTP-Method-Override` always counts. If your application reads the method from a form's field, add `POST`.
   *
   * @default - all
   */
  readonly methods?: string[];
}

/** A host name and a path at which the routers of the cluster pass HTTP and HTTPS requests on to a task. */
export interface TaskRoute {
  /**
   * Host name, like `notes.example.com`. `*.example.com` matches all names directly below `example.com` that have no route of their own.
   *
   * @default - every name and address that has no route of its own, without a certificate
   */
  readonly host?: string;
  /**
   * Path, like `/api`. The route takes it and everything below it, unless a longer one matches.
   *
   * With `password`, `cidrs` or `rateLimits`, it also covers other spellings, such as `/API`.
   *
   * @default "/"
   */
  readonly path?: string;
  /**
   * How `path` is compared.
   *
   * @default - by whole names: `/api` takes `/api` and `/api/users`, but not `/api-docs`
   */
  readonly pathMatch?: PathMatch;
  /**
   * Path that the task gets in place of `path`. With `path: "/api"` and `taskPath: "/"`, it gets `/api/users` as `/users`.
   *
   * @default - the task gets the whole path
   */
  readonly taskPath?: string;
  /**
   * Port at which the task serves HTTP.
   *
   * @default - the task's only port in `ports`
   */
  readonly port?: number;
  /**
   * Protocol that the task speaks at `port`. Visitors can use HTTP/1.1 and HTTP/2 with both.
   *
   * `RouteProtocol.HTTP2` cannot have a `healthPath`, because Mesos checks with HTTP/1.1, and does not work behind a `LoadBalancer`.
   *
   * @default RouteProtocol.HTTP1
   */
  readonly protocol?: RouteProtocol;
  /**
   * Path that a healthy replica answers with a status from 200 to 399. It becomes the task's `healthCheck`, and only replicas that pass it get
   * requests.
   *
   * @default - the task's `healthCheck`; without one, a replica is healthy if it accepts connections
   */
  readonly healthPath?: string;
  /**
   * URL to which requests are permanently redirected, like `https://example.com`. Their path and query are appended to it.
   *
   * The whole path is appended, including the route's own `path`. The synth refuses a redirect loop, but sees only the routes of its own
   * program.
   *
   * @default - requests go to the task
   */
  readonly redirectTo?: string;
  /**
   * Redirects for some of its URLs, at most 20. The first one that gives another URL applies.
   *
   * @default - none
   */
  readonly redirects?: RouteRedirect[];
  /**
   * Networks that may use the route, like `["203.0.113.0/24"]`, at most 1000. Others get the status 403.
   *
   * Add your IPv6 networks too if the routers serve IPv6, or are behind a proxy such as Cloudflare. `0.0.0.0/0` also admits all
   * IPv6 addresses, unless the list has an IPv6 network.
   *
   * @default - `routeCidrs` of the cluster's `router`, or else all that reach the routers
   */
  readonly cidrs?: string[];
  /**
   * Password for which browsers ask (basic authentication): a Terraform value, like that of an ephemeral variable.
   *
   * The task sees it in the header `Authorization`.
   *
   * @default - none
   */
  readonly password?: string;
  /**
   * User name that goes with `password`.
   *
   * @default "admin"
   */
  readonly user?: string;
  /**
   * Up to 100 lines `USER:HASH`, instead of `user` and `password`: a Terraform value, like that of an ephemeral variable.
   *
   * The hashes are those of the program `htpasswd`: bcrypt up to cost 12, MD5, SHA-1, SHA-256 or SHA-512.
   *
   * Other requests wait while a router hashes a wrong password, so keep bcrypt at the default cost of `htpasswd -B`.
   *
   * @default - none
   */
  readonly htpasswd?: string;
  /**
   * Other routes whose password, networks or limits this route may bypass, like `["blog.example.com/admin"]`. A route without a host is
   * `*`, and `"proxy"` stands for the guards that a Compose file's proxy has for this service.
   *
   * @default - none: the synth refuses a route by which a request reaches the same port and path without one of those guards
   */
  readonly bypasses?: string[];
  /**
   * Headers that are set in each request, at most 30 with 3,000 bytes in all. An empty value removes the header.
   *
   * A Terraform value stays out of the state, as a `password` does.
   *
   * The routers remove `Forwarded` and `Proxy`. Only a trusted proxy may send `X-Original-URI`, or `X-Forwarded-` with `Ssl`, `Prefix`,
   * `Server`, `Uri`, `Method` or `Tls-Client-Cert`. This property can set any of them.
   *
   * @default - only `X-Real-IP`, `X-Request-Id`, those that begin with `X-Forwarded-`, and with `taskPath` also `X-Original-URI`
   */
  readonly requestHeaders?: Record<string, string>;
  /**
   * Headers that are set in each answer, with the same rules as `requestHeaders`.
   *
   * @default - none
   */
  readonly responseHeaders?: Record<string, string>;
  /**
   * Whether the routers compress HTML, CSS, JavaScript, JSON and other text with gzip.
   *
   * @default false
   */
  readonly compress?: boolean;
  /**
   * HTML page that visitors get with the status 503 while no replica serves, and during maintenance, at most 12,000 bytes.
   *
   * @default - a short page of the router
   */
  readonly unavailablePage?: string;
  /**
   * Limits on the requests of each client, at most 3. A client is an IPv4 address or an IPv6 /64; behind a trusted proxy, the visitor's.
   *
   * @default - none
   */
  readonly rateLimits?: RouteRateLimit[];
  /**
   * Seconds in which the task must begin to answer, from 1 to 3,600. The visitor then gets the status 504. An answer that pauses for that
   * long is cut off.
   *
   * With `RouteProtocol.HTTP2`, a stream may be without messages for that long; pings do not count. The routers then also wait that long,
   * instead of 75 seconds, for a visitor of any route who stalls in the middle of a request.
   *
   * @default 300
   */
  readonly responseTimeoutSec?: number;
  /**
   * Whether its requests go into the log that the command `requests` searches, if the cluster has one.
   *
   * The log cuts a path at `?` or `;`, and after 200 characters. It shows `*` for a part that has `=`, `:` or `@`, or that has at least
   * 10 characters and does not consist of words and short numbers. A malformed request is logged before a route is chosen.
   *
   * @default true
   */
  readonly requestLog?: boolean;
  /**
   * Certificate for `host`. Once it is there, HTTP is redirected to HTTPS.
   *
   * All routes of a name need the same one.
   *
   * @default RouteCertificate.automatic()
   */
  readonly certificate?: RouteCertificate;
}

/** The host name of a route as the routers compare it. */
export function hostOf({ host }: TaskRoute): string | undefined {
  return host?.toLowerCase();
}

/** The path of a route as the routers compare it: empty for all paths, and with a final slash only if that counts. */
export function pathOf({ path = "/", pathMatch }: TaskRoute): string {
  const keepsSlash = pathMatch === PathMatch.EXACT || (pathMatch === PathMatch.PREFIX && path !== "/");
  return keepsSlash ? path : path.replace(/\/$/, "");
}

/** The parts of a checked `redirectTo`, as the routers compare them: the host in lower case, and the path without a final slash. */
export function redirectTarget(redirectTo: string): { host: string; port?: string; path: string } {
  const [, host = "", port, path = ""] = /^\w+:\/\/([^/:]+)(?::(\d+))?(.*)$/.exec(redirectTo) ?? [];
  return { host: host.toLowerCase(), port, path: pathOf({ path }) };
}

/** A route for people, like `notes.example.com/api`. No two routes of a cluster have the same. */
export function titleOf(route: TaskRoute): string {
  return `${hostOf(route) ?? "*"}${pathOf(route)}`;
}

const PRIVATE_NAME = new RegExp(`(?:^[^.]+|[.]\\d+|[.]${PRIVATE_DOMAIN})$`);

/** Whether Let's Encrypt issues certificates for names like that of a route. */
export function hasPublicName(route: TaskRoute): boolean {
  const host = hostOf(route);
  return host !== undefined && !PRIVATE_NAME.test(host);
}

/** The ports to which routes lead, sorted. */
export function routedPorts(routes: readonly TaskRoute[]): number[] {
  return [...new Set(routes.flatMap(({ port }) => port ?? []))].sort((one, other) => one - other);
}
