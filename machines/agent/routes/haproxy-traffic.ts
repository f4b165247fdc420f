/** The lines of HAProxy's configuration that log requests, limit them, and refuse them for a block or for maintenance. */
import { limitPattern } from "../../protocol/guarded-paths";
import { REQUEST_ID_HEADER } from "../../protocol/request-log";
import { METHOD_HEADERS, NOT_IN_PREFLIGHTS, PREFLIGHT_FACTOR, routeKey } from "../../../lib/contracts/router";
import {
  MAINTENANCE_HEADER,
  MAINTENANCE_PAGE,
  MAINTENANCE_RETRY_SEC,
  marksOf,
} from "../../../lib/contracts/traffic-rules";
import type { Route } from "../../runtime/router/routes";
import { logFormat } from "../request-log/lines";
import { quoted } from "./haproxy-changes";
import { IS_GRPC } from "./haproxy-http2";

/** One subscriber has a whole /64 of IPv6 addresses. */
const COUNTED_CLIENT = "var(txn.client),ipmask(32,64)";

/** A full table forgets its oldest client. */
const MOST_CLIENTS = "100k";

/** An authority sends no query. With one, a visitor could reach any page of some applications during maintenance. */
export const ACME_CHALLENGE = "{ pathq -m reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]+$ }";

/**
 * For the frontend. HAProxy's standard input is the pipe of the log. If it was started without that, this descriptor is `/dev/null`, while
 * its standard output would be the journal, and any further number could be a visitor's connection.
 */
export function logging(isOn: boolean, hasProxies: boolean): string[] {
  const ids = [
    "  unique-id-format %[uuid]",
    `  http-request set-header ${REQUEST_ID_HEADER} %[unique-id]`,
    `  http-after-response set-header ${REQUEST_ID_HEADER} %[unique-id]`,
  ];
  if (!isOn) return ids;
  return [
    ...ids,
    // A pipe takes up to 4,096 bytes whole or not at all.
    "  log fd@0 len 2048 format raw local0",
    `  log-format "${logFormat(hasProxies)}"`,
    "  option dontlognull",
  ];
}

/** For the frontend. The map has no file: `copies.lua` fills it, so that a change needs no reload, and reaches open connections too. */
export const CLIENT_MARKS = `  http-request set-var(txn.verdict) var(txn.client),map_ip(/dev/null)
  http-request set-var(txn.challenge) bool(1) if { var(txn.verdict) -m found } METH_GET ${ACME_CHALLENGE}`;

/** The first lines of a backend. */
export function* admission({ task, requestLog, responseTimeoutSec }: Route): Iterable<string> {
  if (responseTimeoutSec !== undefined) yield `  timeout server ${responseTimeoutSec}s`;
  if (requestLog === false) yield "  http-request set-log-level silent";
  yield `  http-request return status 403 content-type text/plain string "Your address is blocked.\\n" if { var(txn.verdict) -m sub ${marksOf(task).blocks.join(" ")} }`;
}

const tableOf = (index: number, number: number): string => `limit${index}-${number}`;

/** The sections that count the requests of each client. */
export function limitTables({ rateLimits = [] }: Route, index: number): string[] {
  return rateLimits.map(
    ({ periodSec }, number) =>
      `\nbackend ${tableOf(index, number)}\n  stick-table type ipv6 size ${MOST_CLIENTS} expire ${periodSec}s store gpc0,gpc0_rate(${periodSec}s),gpc1,gpc1_rate(${periodSec}s)`,
  );
}

const hasHeader = (name: string): string => `{ req.fhdr(${name}) -m found }`;

const LOOKS_LIKE_PREFLIGHT = `METH_OPTIONS ${hasHeader("origin")} ${hasHeader("access-control-request-method")}`;

/** Over HTTP/2, a body need not be announced. */
const FIND_PREFLIGHT = `  http-request wait-for-body time 5s at-least 1 if ${LOOKS_LIKE_PREFLIGHT}
  http-request set-var(txn.preflight) bool(1) if ${LOOKS_LIKE_PREFLIGHT} { req.body_size eq 0 } ${NOT_IN_PREFLIGHTS.map((name) => `!${hasHeader(name)}`).join(" ")}
  acl preflight var(txn.preflight) -m found`;

/**
 * Only requests that pass all limits count, so a client that waits for `Retry-After` gets through. Preflights have a counter of their own,
 * because an application that ignores the method would serve them like any request.
 */
export function* limits({ rateLimits = [] }: Route, index: number): Iterable<string> {
  if (rateLimits.length > 0) yield FIND_PREFLIGHT;
  const counts: string[] = [];
  for (const [number, { path, methods, requests, periodSec }] of rateLimits.entries()) {
    const tests = [
      ...(path ? [`{ var(txn.path) -i -m reg '${limitPattern(path)}' }`] : []),
      ...(methods ? [`methods${number}`] : []),
    ];
    if (methods) {
      yield `  acl methods${number} method,upper -m str ${methods.join(" ")}`;
      for (const name of METHOD_HEADERS) yield `  acl methods${number} req.fhdr(${name}) -m found`;
    }
    yield `  http-request track-sc${number} ${COUNTED_CLIENT} table ${tableOf(index, number)} if ${tests.join(" ") || "TRUE"}`;
    const response = `429 content-type text/plain string "Too many requests.\\n" hdr Retry-After ${periodSec}`;
    const counters = methods?.includes("OPTIONS")
      ? { TRUE: requests }
      : { "!preflight": requests, preflight: requests * PREFLIGHT_FACTOR };
    for (const [counter, [test, most]] of Object.entries(counters).entries()) {
      yield* refusalLines(response, `${test} { sc_gpc${counter}_rate(${number}) ge ${most} }`);
      counts.push(`  http-request sc-inc-gpc${counter}(${number}) if ${test}`);
    }
  }
  yield* counts;
}

/** An application that orders its own certificate still gets the challenges. */
export function maintenance(route: Route): string[] {
  const { task, page = MAINTENANCE_PAGE, redirectTo } = route;
  if (redirectTo !== undefined) return [];
  const headers = `hdr Cache-Control no-store hdr Retry-After ${MAINTENANCE_RETRY_SEC} hdr ${MAINTENANCE_HEADER} 1`;
  return refusalLines(
    `503 content-type "text/html; charset=utf-8" ${headers} string ${quoted(page)}`,
    `{ var(txn.verdict) -m sub ${marksOf(task, routeKey(route)).maintenance.join(" ")} } !{ var(txn.challenge) -m found }`,
  );
}

/** Over HTTP/2, HAProxy cancels a stream whose body has not arrived yet, and the client then drops the response. */
function refusalLines(response: string, test: string): string[] {
  return [
    `  http-request wait-for-body time 5s if ${test} { fc_http_major eq 2 } !${IS_GRPC}`,
    `  http-request return status ${response} if ${test}`,
  ];
}
