import { randomUUID } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import * as http from "node:http";
import type { Socket } from "node:net";
import * as path from "node:path";
import { attempt } from "../../../lib/contracts/attempt";
import type { Machine } from "../machine";
import type { StandIn } from "../stand-in/stand-ins";
import { NO_HTTP2 } from "./advice";
import { isLoggedIn, leavesPath, redirectOf } from "./changes";
import { forward, hasBody } from "./forward";
import { Holds } from "./holds";
import { drawnCanary, findRoute, isAmbiguous, parseRoutes, type Route, targetsOf } from "./routes";
import {
  CONFIGURATION_HEADER,
  NO_ROUTE_HEADER,
  REPLICAS_HEADER,
  routeKey,
} from "../../../lib/contracts/router";
import { REQUEST_ID_HEADER } from "../../../machines/protocol/request-log";
import {
  MAINTENANCE_HEADER,
  MAINTENANCE_PAGE,
  MAINTENANCE_RETRY_SEC,
} from "../../../lib/contracts/traffic-rules";
import { clientOf, Limits, LogSender, type Passage, type Proxies, decisionOn } from "./traffic";

/** The only port of a simulated router: it has no HTTPS. */
export const ROUTER_PORT = 80;

/** Folder in which `agent routes` keeps the files of HAProxy. */
const RUN = "run/mesos-router";

const SETTINGS = "etc/cdktf-mesos/router";

const OWN_PATH = /^\/\.well-known\/cdktf-mesos\/(health|state)(?:\?|$)/;

/** Number of requests over which HAProxy averages the response time. */
const AVERAGED = 1024;

const MAINTENANCE_HEADERS = {
  "Content-Type": "text/html; charset=utf-8",
  "Retry-After": MAINTENANCE_RETRY_SEC,
  [MAINTENANCE_HEADER]: 1,
};

const STATUS_CLASSES = [1, 2, 3, 4, 5];

/** Opens a connection from the agent to a replica; undefined if tasks are not connected. */
export type Dial = (address: string, port: number, protocol?: string) => Socket | undefined;

/** The routes of one configuration of HAProxy. */
interface Configuration {
  readonly id: string;
  readonly routes: readonly Route[];
  readonly limits: Limits;
  readonly proxies: Proxies;
  /** Numbers of answers, by "INDEX_OF_ROUTE CLASS_OF_STATUS". */
  readonly responses: Map<string, number>;
  /** Response times of the last requests and the longest of all, in milliseconds. */
  readonly times: Map<Route, { readonly last: readonly number[]; readonly longest: number }>;
}

/** Simulates HAProxy on an agent, in this process. It follows the files that the real program of the agent writes. */
export class Router {
  private readonly server = http.createServer((request, response) => this.serve(request, response));
  private readonly sockets = new Set<Socket>();
  private readonly holds = new Holds(
    () => this.read("copies") ?? "",
    (target) => this.dial(...target, "probe"),
  );
  private configuration?: Configuration;
  private log?: LogSender;
  private nextReplica = 0;
  /** When a load balancer last asked, in milliseconds. */
  private checked = 0;

  constructor(
    private readonly machine: Machine,
    private readonly dial: Dial,
  ) {
    this.server.on("upgrade", (request: http.IncomingMessage) => {
      const response = new http.ServerResponse(request);
      response.assignSocket(request.socket);
      response.once("finish", () => request.socket.end());
      this.serve(request, response);
    });
  }

  /** Whether HAProxy runs, which it does only while there are routes. */
  public get running(): boolean {
    return this.configuration !== undefined;
  }

  /** Takes a connection to its port, or refuses it if HAProxy does not run. */
  public readonly accept = (socket: Socket): void => {
    socket.on("error", () => socket.destroy());
    if (!this.running) return void socket.resetAndDestroy();
    this.sockets.add(socket.setNoDelay(true));
    socket.once("close", () => this.sockets.delete(socket));
    this.server.emit("connection", socket);
  };

  /** The program that the simulated `haproxy` calls, with `serve` or `reload`. */
  public readonly program: StandIn = async ({ args: [verb], gone }) => {
    if (verb === "serve") await this.run(gone);
    else if (this.running) this.load();
    return 0;
  };

  private async run(gone: AbortSignal): Promise<void> {
    // not at every address: tasks have port 80 at theirs
    const listeners = await this.machine.listenAt([this.machine.address, "127.0.0.1"], ROUTER_PORT);
    let closeStatistics: (() => void) | undefined;
    try {
      for (const listener of listeners) listener.on("connection", this.accept);
      this.log = new LogSender(path.join(this.machine.root, RUN, "private/log"));
      this.load();
      closeStatistics = this.serveStatistics();
      if (!gone.aborted) await once(gone, "abort");
    } finally {
      this.configuration = undefined;
      for (const listener of listeners) listener.close();
      for (const socket of this.sockets) socket.destroy();
      closeStatistics?.();
      this.log?.close();
    }
  }

  private load(): void {
    const [, id = ""] = /lf-string "router (\S+) /.exec(this.read("private/haproxy.cfg") ?? "") ?? [];
    this.configuration = {
      id,
      routes: parseRoutes(this.read("private/applied") ?? ""),
      limits: new Limits(),
      proxies: JSON.parse(this.read("settings.json", SETTINGS) ?? "{}") as Proxies,
      responses: new Map(),
      times: new Map(),
    };
  }

  private read(file: string, folder = RUN): string | undefined {
    return attempt(() => fs.readFileSync(path.join(this.machine.root, folder, file), "utf8"));
  }

  private serve(request: http.IncomingMessage, response: http.ServerResponse): void {
    const { configuration } = this;
    const { url = "/", headers } = request;
    if (configuration === undefined) return void response.destroy();
    const { id, routes, responses } = configuration;
    const own = OWN_PATH.exec(url)?.[1];
    if (own !== undefined) return this.respondItself(own, id, response);
    const host = meantHost(routes, headers.host ?? "");
    const route = findRoute(routes, host, url);
    const client = clientOf(
      request.socket.remoteAddress ?? "",
      String(headers["x-forwarded-for"] ?? ""),
      configuration.proxies,
    );
    const passage = {
      id: randomUUID(),
      client,
      backend: route ? `${route.task}:${route.port ?? 0}:0` : "none",
      server: "-",
    };
    response.setHeader(REQUEST_ID_HEADER, passage.id);
    if (route?.requestLog !== false) this.log?.watch(request, response, passage);
    if (isAmbiguous(routes, host, url) || (route && leavesPath(route, url)))
      return plain(response, 400, "Your browser sent an invalid request.");
    if (route === undefined)
      return plain(response.setHeader(NO_ROUTE_HEADER, 1), 404, "No application has this address.");
    response.once("finish", () => {
      const key = `${routes.indexOf(route)} ${Math.floor(response.statusCode / 100)}`;
      responses.set(key, (responses.get(key) ?? 0) + 1);
    });
    if (this.refuses(route, configuration.limits, client, request, response)) return;
    const redirect = redirectOf(route, headers.host ?? "", url);
    if (redirect !== undefined) response.writeHead(redirect[0], { Location: redirect[1] }).end();
    else if (route.protocol === "http2") plain(response, 421, `${NO_HTTP2}.`);
    else this.pass(route, routes, request, response, passage).catch(() => response.destroy());
  }

  /** Answers a request that may not pass: for a block, a limit, a password or maintenance, in this order. */
  private refuses(
    route: Route,
    limits: Limits,
    client: string,
    request: http.IncomingMessage,
    response: http.ServerResponse,
  ): boolean {
    const key = routeKey({ host: route.host ?? undefined, path: route.path });
    const decision = decisionOn(client, route.task, key, this.read("copies") ?? "");
    const retrySec = decision === "block" ? undefined : limits.refusal(route, client, request);
    if (decision === "block") plain(response, 403, "Your address is blocked.");
    else if (retrySec !== undefined)
      plain(response.setHeader("Retry-After", retrySec), 429, "Too many requests.");
    else if (!isLoggedIn(route, request.headers.authorization))
      response.writeHead(401, { "WWW-Authenticate": `Basic realm="${key}"` }).end();
    else if (decision === "maintenance" && route.redirectTo === undefined)
      response.writeHead(503, MAINTENANCE_HEADERS).end(route.page ?? MAINTENANCE_PAGE);
    return response.headersSent;
  }

  private respondItself(own: string, id: string, response: http.ServerResponse): void {
    const [time = "0", replicas = "none"] = this.read("state")?.match(/\S+/g) ?? [];
    response.setHeader(REPLICAS_HEADER, replicas);
    if (this.read("closes") !== undefined) return plain(response, 503, "This router closes.");
    if (own === "health") {
      this.checked = Date.now();
      return plain(response, 200, "healthy");
    }
    response.setHeader(CONFIGURATION_HEADER, id);
    plain(response, 200, `router ${id} ${time} ${Math.floor((Date.now() - this.checked) / 1000)}`);
  }

  /** Tries the replicas one at a time, until one responds. */
  private async pass(
    route: Route,
    routes: readonly Route[],
    request: http.IncomingMessage,
    response: http.ServerResponse,
    passage: Passage,
  ): Promise<void> {
    const targets = await this.holds.targets(route.task, (replicas) => targetsOf(route, routes, replicas));
    if (response.destroyed) return;
    const first = this.nextReplica++ % targets.length;
    const canary = drawnCanary(route, this.read("copies") ?? "");
    for (const target of [...canary, ...targets.slice(first), ...targets.slice(0, first)]) {
      const socket = this.dial(...target);
      passage.server = target[0];
      const start = performance.now();
      if (socket !== undefined && (await forward(request, response, socket, route, passage.client)))
        return this.recordTime(route, performance.now() - start);
      if (hasBody(request) || response.destroyed) break;
    }
    if (route.page === undefined)
      return plain(response, 503, "No server is available to handle this request.");
    response.writeHead(503, { "Content-Type": "text/html; charset=utf-8" }).end(route.page);
  }

  private recordTime(route: Route, time: number): void {
    const { last = [], longest = 0 } = this.configuration?.times.get(route) ?? {};
    this.configuration?.times.set(route, {
      last: [...last, time].slice(-AVERAGED),
      longest: Math.max(longest, time),
    });
  }

  /** The average and the longest response time of a route, in whole milliseconds. */
  private timesOf(route: Route): number[] {
    const { last = [], longest = 0 } = this.configuration?.times.get(route) ?? {};
    return [last.reduce((sum, time) => sum + time / last.length, 0), longest].map(Math.round);
  }

  /** Answers at the socket of the statistics. Returns a function that ends this. */
  private serveStatistics(): () => void {
    // by its descriptor, because a socket's path may have at most 108 characters
    const folder = fs.openSync(path.join(this.machine.root, RUN, "private"), "r");
    const socket = `/proc/self/fd/${folder}/statistics.sock`;
    fs.rmSync(socket, { force: true });
    const server = http.createServer((_, response) => response.end(this.statistics()));
    server.on("error", () => undefined).listen(socket);
    return () => server.close(() => fs.closeSync(folder)).closeAllConnections();
  }

  /** The columns that `router-status` reads. */
  private statistics(): string {
    const { routes = [], responses } = this.configuration ?? {};
    const replicas = this.read("copies") ?? "";
    const rows = routes.map((route, index) => [
      ...[`${route.task}:${route.port ?? 0}:${index}`, "BACKEND", targetsOf(route, routes, replicas).length],
      ...this.timesOf(route),
      ...STATUS_CLASSES.map((digit) => responses?.get(`${index} ${digit}`) ?? 0),
    ]);
    const names = [
      "# pxname",
      "svname",
      "act",
      "rtime",
      "rtime_max",
      ...STATUS_CLASSES.map((digit) => `hrsp_${digit}xx`),
    ];
    return [names, ...rows].map((row) => `${row.join(",")}\n`).join("");
  }
}

function plain(response: http.ServerResponse, status: number, text: string): void {
  response.writeHead(status, { "Content-Type": "text/plain" }).end(`${text}\n`);
}

/** If all routes have the same host name, the URL that a rehearsal prints stands for it, so that a browser can open the page. */
function meantHost(routes: readonly Route[], header: string): string {
  const [only, ...others] = new Set(routes.map(({ host }) => host));
  return only && others.length === 0 && /^127\.0\.0\.1:\d+$/.test(header) ? only : header;
}
