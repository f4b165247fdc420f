/**
 * The configuration of HAProxy: https://docs.haproxy.org/2.6/configuration.html. It also works with 2.4, which Ubuntu 22.04 has.
 *
 * The synth has checked all values. Free text must be `quoted`.
 */
import { environmentHosts } from "../../../lib/contracts/host-names";
import { disguisePatterns, DOT_SEGMENT, isGuarded, routePattern } from "../../protocol/guarded-paths";
import { backendName, type Route } from "../../runtime/router/routes";
import { changes, quoted, userCheck, userList } from "./haproxy-changes";
import { acl, type ClientSettings, networkCheck, proxies, strangers } from "./haproxy-clients";
import { CLIENT_SEC, clientSec, http2, RESPONSE_SEC } from "./haproxy-http2";
import {
  ACME_CHALLENGE,
  admission,
  limits,
  limitTables,
  logging,
  maintenance,
  CLIENT_MARKS,
} from "./haproxy-traffic";
import { HEALTH_PATH, type RouterPaths, STATE_PATH, UNANSWERED_PATH } from "./paths";
import {
  CONFIGURATION_HEADER,
  NO_ROUTE_HEADER,
  REPLICAS_HEADER,
  routeKey,
} from "../../../lib/contracts/router";

/** All that a configuration depends on, apart from the routes. */
export interface ProxySettings extends ClientSettings {
  /** HAProxy answers with it at `STATE_PATH`. */
  readonly id: string;
  readonly paths: RouterPaths;
  readonly requestLog?: boolean;
  /** Of the account with which the masters order certificates. */
  readonly thumbprint: string;
  /** The hosts that have a certificate. */
  readonly certified: ReadonlySet<string | undefined>;
}

const NAME_REPLICAS = `hdr ${REPLICAS_HEADER} %[var(proc.replicas)]`;

/** CGI would turn the header `Proxy` into the variable `HTTP_PROXY`: https://httpoxy.org */
const FORWARDED = `  http-request del-header Forwarded
  http-request del-header Proxy
  http-request set-header X-Forwarded-For %[var(txn.client)]
  http-request set-header X-Real-IP %[var(txn.client)]
  http-request set-header X-Forwarded-Proto %[var(txn.scheme)]
  http-request set-header X-Forwarded-Host %[req.hdr(host)]
  http-request set-header X-Forwarded-Port %[var(txn.scheme),regsub(https,443),regsub(http,80)]`;

/** An application might read another name in it than the router does. */
const DENY_ODD_HOSTS = "  http-request deny deny_status 400 if { req.fhdr(host) -m sub , @ / }";

const NO_ROUTE = `  default_backend none

backend none
  http-request return status 404 content-type text/plain string "No application has this address.\\n" hdr ${NO_ROUTE_HEADER} 1`;

/** Mesos checks the health. With all routers asking all replicas, a large cluster would be busy with checks. */
const CHECKS =
  "check inter 10m fastinter 1s downinter 1s rise 1 fall 1 observe layer4 error-limit 3 on-error mark-down";

/** For a process that a reload has replaced, once all replicas that it knew are gone, for held requests and for canaries; see `copies.lua`. */
const direct = (
  task: string,
): string => `  http-request set-var(txn.copy) lua.copy if { stopping } { nbsrv eq 0 }
  http-request lua.hold if { var(proc.held) -m sub /${task}/ }
  http-response set-var(txn.compared) lua.answered if { var(txn.compared) -m found }
  acl direct var(txn.copy) -m sub :
  http-request set-dst var(txn.copy),field(1,:) if direct
  http-request set-dst-port var(txn.copy),field(2,:) if direct
  use-server direct if direct
  server direct 0.0.0.0 weight 0`;

/** @param routes in the order in which they are tried */
export function haproxyConfiguration(routes: readonly Route[], around: ProxySettings): string {
  return [
    general(
      around.paths,
      routes.some(({ users }) => users !== undefined),
    ),
    ...routes.flatMap(userList),
    ...routes.flatMap(limitTables),
    frontend(around),
    `  timeout client ${clientSec(routes)}s`,
    ...logging(
      around.requestLog !== false,
      Boolean(around.trustedProxies?.length || around.edgeProxies?.length),
    ),
    ...proxies(around),
    DENY_ODD_HOSTS,
    FORWARDED,
    CLIENT_MARKS,
    ...challenges(routes, around.thumbprint),
    ...ambiguousPaths(routes),
    ...strangers(around),
    ...routes.flatMap((route, index) => [
      ...otherEnvironments(route),
      `  use_backend ${backendName(route, index)} if ${requestTest(route)}`,
    ]),
    NO_ROUTE,
    ...routes.flatMap((route, index) => [
      `\nbackend ${backendName(route, index)}`,
      ...admission(route),
      ...guards(route, index, around.certified.has(route.host)),
      ...maintenance(route),
      ...changes(route),
      ...http2(route),
      ...responseLines(route),
    ]),
    "",
  ].join("\n");
}

function general(paths: RouterPaths, hasUsers: boolean): string {
  return `global
  user haproxy
  group haproxy
  # a reload passes its sockets on, and no other program may share them
  stats socket ${paths.private}/admin.sock mode 600 level admin expose-fd listeners
  noreuseport
  hard-stop-after 1h
  ssl-default-bind-options ssl-min-ver TLSv1.2
  # for 64 KiB of headers, as logins with large cookies have, and those that are added to them
  tune.bufsize 69632
  tune.maxrewrite 4096
  # with the default, uploads over HTTP/2 are several times slower
  tune.h2.initial-window-size 1048576
  lua-load ${paths.lua}${hasUsers ? `\n  lua-load ${paths.logins}` : ""}

defaults
  mode http
  timeout connect 1s
  timeout client ${CLIENT_SEC}s
  timeout http-keep-alive ${CLIENT_SEC}s
  timeout http-request 10s
  timeout server ${RESPONSE_SEC}s
  timeout tunnel 1h
  retries 5
  option redispatch 1
  retry-on conn-failure empty-response
  # an application may close an idle connection just when the next request comes
  option http-server-close
  option idle-close-on-response

frontend statistics
  bind unix@${paths.private}/statistics.sock mode 600
  http-request return status 200 content-type text/plain lf-string "%[lua.unanswered]" if { path ${UNANSWERED_PATH} }
  stats uri /`;
}

function frontend({ id, paths, ipv6Cidrs }: ProxySettings): string {
  const listeners = (address: string, option = "") => `  bind ${address}:80${option}
  bind ${address}:443${option} ssl crt-list ${paths.certificateList} alpn h2,http/1.1`;
  return `
frontend web
${listeners("")}${ipv6Cidrs?.length ? `\n${listeners("::", " v6only")}` : ""}
  acl closes lua.closes -m str yes
  acl own path ${HEALTH_PATH} ${STATE_PATH}
  http-request set-log-level silent if own
  # the replicas may have changed while this process started, so its first request looks too
  http-request set-var(proc.replicas) lua.follow if !{ var(proc.replicas) -m found } || { stopping } || { path ${STATE_PATH} }
  http-request return status 503 content-type text/plain string "This router closes.\\n" ${NAME_REPLICAS} if own closes
  http-request return status 200 content-type text/plain lf-string "%[lua.checked]\\n" if { path ${HEALTH_PATH} }
  http-request return status 200 content-type text/plain lf-string "router ${id} %[lua.state]\\n" hdr ${CONFIGURATION_HEADER} ${id} ${NAME_REPLICAS} if { path ${STATE_PATH} }
  http-request disable-l7-retry unless METH_GET or METH_HEAD
  http-request set-var(txn.host) req.hdr(host),field(1,:),lower,regsub('[.]$','')
  http-request set-var(txn.host) req.hdr(host),lower,regsub('].*',']') if { var(txn.host) -m beg [ }
  http-request set-var(txn.wildcard) var(txn.host),regsub('^[^.]+','*')
  http-request set-var(txn.path) path
  http-request set-var(txn.path) path,url_dec,regsub('/+','/',g)
  http-request set-var(txn.client) src
  http-request set-var(txn.scheme) ssl_fc,iif(https,http)`;
}

/** Any router can answer any challenge of our account: https://github.com/acmesh-official/acme.sh/wiki/Stateless-Mode */
function challenges(routes: readonly Route[], thumbprint: string): string[] {
  const hosts = routes
    .filter(({ certificate }) => certificate === "automatic")
    .map(({ host }) => host as string);
  if (hosts.length === 0) return [];
  return [
    ...acl("ordered var(txn.host) -m str", unique(hosts)),
    `  http-request return status 200 content-type text/plain lf-string %[path,field(4,/)].${thumbprint}` +
      ` if ordered ${ACME_CHALLENGE}`,
  ];
}

/** An application would read /public/../admin or /;a/admin as /admin, and so would get a request that the router has not guarded. */
function ambiguousPaths(routes: readonly Route[]): string[] {
  const tests = [
    `{ var(txn.path) -m reg '${DOT_SEGMENT}' }`,
    "!{ path,url_dec -m found }",
    "{ path -m sub %00 '#' }",
  ];
  const hasPath = (route: Route) => route.path !== "" || route.rateLimits?.some(({ path }) => path);
  const divided = new Set(routes.filter(hasPath).map(({ host }) => host));
  const guarded = routes.filter((route) => isGuarded(route) && divided.has(route.host));
  const disguises = guarded.flatMap((route) =>
    disguisePatterns(route).map((pattern) => `${hostTest(route)}{ var(txn.path) -i -m reg '${pattern}' }`),
  );
  return [
    ...unique(guarded.map(hostTest)).map((host) => tests.map((test) => host + test).join(" || ")),
    ...disguises,
  ].map((test) => `  http-request deny deny_status 400 if ${test}`);
}

/** An environment's own routes come earlier. Without them, its visitors must not reach production. */
function otherEnvironments(route: Route): string[] {
  if (route.environments === undefined) return [];
  const hosts = environmentHosts(route.environments, route.host !== undefined);
  return [`  use_backend none if ${hostTest(route)}{ var(txn.host) -m reg '${hosts}' }`];
}

function hostTest({ host }: Route): string {
  return host === undefined
    ? ""
    : `{ var(txn.${host.startsWith("*") ? "wildcard" : "host"}) -m str ${host} } `;
}

function requestTest(route: Route): string {
  if (route.path === "") return `${hostTest(route)}TRUE`;
  return pathTests(route)
    .map((test) => `${hostTest(route)}{ var(txn.path) ${test} }`)
    .join(" || ");
}

function pathTests(route: Route): string[] {
  const { path, pathMatch = "names" } = route;
  if (isGuarded(route)) return [`-i -m reg '${routePattern(route)}'`];
  const [whole, below] = [`-m str ${path}`, `-m beg ${path}/`];
  return { names: [whole, below], prefix: [`-m beg ${path}`], exact: [whole] }[pathMatch];
}

function* guards(route: Route, index: number, isCertified: boolean): Iterable<string> {
  const { cidrs, certificate, login, redirectTo } = route;
  if (cidrs !== undefined) yield* networkCheck(cidrs);
  // Before the certificate has come, visitors would see a warning. But a password must not be sent in clear text even then.
  if (certificate !== "none" && (login !== undefined || (isCertified && redirectTo === undefined)))
    yield "  http-request redirect prefix https://%[var(txn.host)] code 308 unless { var(txn.scheme) -m str https }";
  // Before the login, so that they limit guesses too.
  yield* limits(route, index);
  if (route.users !== undefined) return yield* userCheck(route, index, quoted(routeKey(route)));
  if (login === undefined) return;
  const isLoggedIn = `{ req.fhdr(authorization),word(2,' '),sha2(256),hex -i ${login} }`;
  yield `  http-request auth realm ${quoted(routeKey(route))} unless ${isLoggedIn}`;
}

function* responseLines({ page, redirectTo, copies, port, task }: Route): Iterable<string> {
  if (page !== undefined)
    yield `  http-error status 503 content-type "text/html; charset=utf-8" hdr Cache-Control no-store string ${quoted(page)}`;
  if (redirectTo !== undefined) yield `  http-request redirect prefix ${redirectTo} code 308`;
  else yield* [`  server-template copy ${2 * copies + 2} 0.0.0.0:${port} disabled ${CHECKS}`, direct(task)];
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort();
}
