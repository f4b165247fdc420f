/** The lines of HAProxy's configuration for routes whose tasks speak HTTP/2, as gRPC servers do. */
import { MAYBE_GRPC_HEADER } from "../../../lib/contracts/router";
import type { Route } from "../../runtime/router/routes";

/** Longer than the 60 seconds for which an application load balancer keeps idle connections. */
export const CLIENT_SEC = 75;

/** The default of a route's `responseTimeoutSec`. */
export const RESPONSE_SEC = 300;

/** A call of gRPC, but not of gRPC-Web. */
export const IS_GRPC = "{ req.hdr(content-type) -m reg ^application/grpc($|[+;]) }";

/**
 * How long a client may send nothing. That must not end a quiet stream before the route's own limit does, and before HAProxy 2.9 it can
 * only be set for all routes.
 */
export function clientSec(routes: readonly Route[]): number {
  const streaming = routes.filter(({ protocol }) => protocol === "http2");
  return Math.max(
    CLIENT_SEC,
    ...streaming.map(({ responseTimeoutSec = RESPONSE_SEC }) => responseTimeoutSec),
  );
}

/**
 * For a backend, after the rules that read the URL and before its servers.
 *
 * As with HTTP/1.1, each request gets a connection that ends with it. So a replica without connections is drained, no request meets a
 * connection that its server is closing, and a stream that nobody reads holds up no other.
 */
export function http2({ protocol }: Route): string[] {
  if (protocol !== "http2") return [];
  return [
    // ASP.NET refuses the scheme https on a connection without TLS.
    "  http-request set-uri http://%[req.hdr(host)]%[pathq] if { req.hdr(host) -m found }",
    `  http-error status 502 content-type text/plain hdr ${MAYBE_GRPC_HEADER} 1 string "The application gave no answer. It may serve only gRPC.\\n"`,
    "  default-server proto h2 max-reuse 0 pool-max-conn 0",
  ];
}
