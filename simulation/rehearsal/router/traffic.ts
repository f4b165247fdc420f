/** Simulates the lines of `haproxy-traffic.ts` and `haproxy-clients.ts` in `machines/agent/routes`. */
import { closeSync, writeSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { attempt } from "../../../lib/contracts/attempt";
import { limitPattern } from "../../../machines/protocol/guarded-paths";
import { bitsOf, contains, networkText } from "../../../lib/contracts/networks";
import {
  METHOD_HEADERS,
  MOST_PROXIES,
  NOT_IN_PREFLIGHTS,
  PREFLIGHT_FACTOR,
} from "../../../lib/contracts/router";
import { marksOf } from "../../../lib/contracts/traffic-rules";
import { openPipe } from "../../../machines/protocol/named-pipe";
import { hasBody } from "./forward";
import { decodedPath, matches, type Route } from "./routes";

type Request = Pick<IncomingMessage, "method" | "url" | "headers">;

/** The part of the router's `settings.json` that names proxies. */
export interface Proxies {
  readonly trustedProxies?: readonly string[];
  readonly edgeProxies?: readonly string[];
}

/** The visitor behind a peer, by the header `X-Forwarded-For`. */
export function clientOf(
  peer: string,
  header: string,
  { trustedProxies = [], edgeProxies = [] }: Proxies,
): string {
  let [client, edge] = [peer, edgeProxies];
  for (const entry of header.split(",").reverse().slice(0, MOST_PROXIES)) {
    const address = addressIn(entry.trim());
    const isIn = (networks: readonly string[]) => networks.some((one) => contains(one, client));
    if (address === undefined || !(isIn(trustedProxies) || isIn(edge))) break;
    if (!isIn(trustedProxies)) edge = [];
    client = address;
  }
  return client;
}

/** Without brackets and a port, and as IPv4 if it stands for that. */
function addressIn(entry: string): string | undefined {
  const bare = entry.replace(/^\[|\].*/g, "").replace(/^(?:::ffff:)?([\d.]{7,})(?::\d+)?$/i, "$1");
  const bits = bare.includes("/") ? undefined : bitsOf(bare);
  return bits && networkText(bits.replace(/^60{80}1{16}/, "4"));
}

function isPreflight(request: Request): boolean {
  const has = (name: string) => name in request.headers;
  return (
    request.method === "OPTIONS" &&
    has("origin") &&
    has("access-control-request-method") &&
    !NOT_IN_PREFLIGHTS.some(has) &&
    !hasBody(request)
  );
}

/** The decision in the file `copies` on a client of a service, at the route or the published port with the key `entrance`. */
export function decisionOn(
  client: string,
  service: string,
  entrance: string,
  replicas: string,
): "block" | "maintenance" | undefined {
  // The smallest networks come first.
  const [, , decision = ""] =
    [...replicas.matchAll(/^(\S+) gets (\S+)$/gm)].find(([, network = ""]) => contains(network, client)) ??
    [];
  const { blocks, maintenance } = marksOf(service, entrance);
  if (blocks.some((mark) => decision.includes(mark))) return "block";
  return maintenance.some((mark) => decision.includes(mark)) ? "maintenance" : undefined;
}

/** Counts the requests of each client. HAProxy estimates the same sliding window. */
export class Limits {
  /** The times of the requests that have passed, in milliseconds, by the limit and the client. */
  private readonly passed = new Map<object, Map<string, number[]>>();

  /** Counts a request, or returns the seconds for `Retry-After`. */
  public refusal(
    { rateLimits = [] }: Route,
    client: string,
    request: Request,
    now = Date.now(),
  ): number | undefined {
    const { method = "", url = "/", headers } = request;
    const isOverridden = METHOD_HEADERS.some((name) => name in headers);
    const counted = rateLimits
      .filter(({ path }) => !path || matches(limitPattern(path), decodedPath(url)))
      .filter(({ methods }) => !methods || isOverridden || methods.includes(method))
      .map((limit) => {
        const factor = isPreflight(request) && !limit.methods?.includes("OPTIONS") ? PREFLIGHT_FACTOR : 1;
        // An IPv6 /64 is one client.
        const key = `${bitsOf(client)?.slice(0, 65)} ${factor}`;
        const clients = this.passed.get(limit) ?? new Map<string, number[]>();
        const times = clients.get(key)?.filter((time) => time > now - limit.periodSec * 1000) ?? [];
        this.passed.set(limit, clients.set(key, times));
        return { ...limit, requests: limit.requests * factor, times };
      });
    const reached = counted.find(({ times, requests }) => times.length >= requests);
    if (reached === undefined) for (const { times } of counted) times.push(now);
    return reached?.periodSec;
  }
}

/** A request on its way through the router. */
export interface Passage {
  readonly id: string;
  readonly client: string;
  /** The name of its backend, and the address of the replica that has got it. */
  backend: string;
  server: string;
}

/** Sends HAProxy's line for each request to the real program of the agent, which writes the log. */
export class LogSender {
  private pipe?: number;

  constructor(path: string) {
    this.pipe = openPipe(path);
  }

  /** Sends the line when the answer has ended. */
  public watch(request: IncomingMessage, response: ServerResponse, passage: Passage): void {
    const { socket, method, url = "/", headers } = request;
    const [began, before] = [Date.now(), socket.bytesWritten];
    const host = headers.host?.toLowerCase().replace(/\.?(:.*)?$/, "") || "-";
    response.once("close", () => {
      const status = response.headersSent ? response.statusCode : -1;
      const figures = `status=${status} bytes=${socket.bytesWritten - before} ms=${Date.now() - began}`;
      const { backend, server, id, client } = passage;
      const requested = `method=${method} path=${url.split("?")[0]} host=${host}`;
      const line = `${Date.now()} ${backend} ${server} client=${client} ${figures} id=${id} ${requested}`;
      const { pipe } = this;
      // A full pipe drops the line.
      if (pipe !== undefined) attempt(() => writeSync(pipe, `${line.slice(0, 2047)}\n`, null, "latin1"));
    });
  }

  public close(): void {
    if (this.pipe !== undefined) closeSync(this.pipe);
    this.pipe = undefined;
  }
}
