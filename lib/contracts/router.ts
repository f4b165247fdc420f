/** Paths and limits of the routers. */

/** Path at which every router answers the health checks of a load balancer. */
export const ROUTER_HEALTH_PATH = "/.well-known/cdktf-mesos/health";

/** Every router answers here, whatever a route's `cidrs` are. A request for its health would make it expect a load balancer. */
export const STATE_PATH = "/.well-known/cdktf-mesos/state";

/** Header of each answer at `STATE_PATH`, with the id of the router's replicas. */
export const REPLICAS_HEADER = "x-replicas";

/** Header with the id of the router's configuration. It is missing while the router closes. */
export const CONFIGURATION_HEADER = "x-configuration";

/** Header that distinguishes a router's 404 from an application's. */
export const NO_ROUTE_HEADER = "x-no-route";

/** Header of a router's 502 on a route for HTTP/2. Some gRPC servers drop every request that is not gRPC. */
export const MAYBE_GRPC_HEADER = "x-maybe-grpc";

/** The most proxies in a row that a router passes over to find the client. */
export const MOST_PROXIES = 8;

/** The most rate limits of a route. HAProxy has three counters for each request. */
export const MOST_LIMITS = 3;

/** A client may send this many times more CORS preflights than a limit allows requests. */
export const PREFLIGHT_FACTOR = 10;

/** Headers by which applications let a request stand for another method. */
export const METHOD_HEADERS = ["x-http-method-override", "x-http-method", "x-method-override"];

/** A browser's preflight has none of these headers. */
export const NOT_IN_PREFLIGHTS = ["authorization", "cookie", ...METHOD_HEADERS];

/** The monitoring and `status` warn this many days before a certificate expires. */
export const CERTIFICATE_DAYS = 14;

/** A name without a certificate, as `router-status` reports it. */
export interface Uncertified {
  readonly host: string;
  readonly reason: string;
  /** Undefined if the last order has failed. */
  readonly awaits?: "routers" | "order";
}

/** A user with a password hash that the routers accept. A higher cost of bcrypt would stall HAProxy. */
export const HTPASSWD_LINE =
  /^[!-9;-~]{1,64}:(?:\$(?:apr1|1)\$[./A-Za-z\d]{1,8}\$[./A-Za-z\d]{22}|\$2[aby]\$(?:0[4-9]|1[0-2])\$[./A-Za-z\d]{53}|\$[56]\$[./A-Za-z\d]{1,16}\$[./A-Za-z\d]{43,86}|\{SHA\}[+/A-Za-z\d]{27}=)$/;

/** Identifies a route on its cluster, like `shop.example.com/admin`, or `*` without a host. */
export function routeKey({
  host = "*",
  path = "",
}: {
  readonly host?: string;
  readonly path?: string;
}): string {
  return host + path;
}

/** Identifies a published port on its cluster, like `tcp 5432`. */
export function portKey({ protocol, port }: { readonly protocol: string; readonly port: number }): string {
  return `${protocol} ${port}`;
}
