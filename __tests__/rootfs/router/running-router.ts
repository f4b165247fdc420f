import { createHash } from "node:crypto";
import { once } from "node:events";
import * as http from "node:http";
import type { Socket } from "node:net";
import type * as tls from "node:tls";
import { tlsOver } from "../../support/tls-over";
import { shellWord } from "../../../lib/contracts/shell-word";
import { keyOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { Machine } from "../../../machines/agent/machine";
import { queryHaproxy } from "../../../machines/agent/routes";
import { RoutesFollower } from "../../../machines/agent/routes/routes-follower";
import { nodeMachine } from "../../../machines/agent/system/node-machine";
import { type Table, Tables } from "../../../machines/runtime/feed/table";
import {
  CANARIES,
  type CanaryShare,
  CERTIFICATES,
  type Hold,
  HOLDS,
  REPLICAS,
  ROUTES,
  rowsOfLines,
  TRAFFIC_RULES,
} from "../../../machines/runtime/feed/route-tables";
import type { Finished } from "../../../machines/runtime/system/ports";
import type { PrivateNetwork } from "./private-network";
import { RouterMachine } from "./router-machine";

/** How a request is sent; by default a GET from 127.0.0.1 on a new connection. */
export interface Asking {
  readonly from?: string;
  readonly method?: string;
  readonly headers?: Record<string, string | string[]>;
  readonly body?: Buffer;
  readonly socket?: Socket;
}

/** An answer. `copy` and `seen` are there if a copy gave it: its name, and the headers that it got. */
export interface Answer {
  readonly status?: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
  readonly copy?: string;
  readonly seen?: Record<string, string>;
}

export const sha256 = (data: Buffer) => createHash("sha256").update(data).digest("hex");

/** An agent with the real follower and HAProxy. The test takes the part of the feed. */
export class RunningRouter {
  readonly machine: RouterMachine;
  private tables = new Tables().with(REPLICAS, new Map());
  private follower?: RoutesFollower;

  constructor(
    private readonly net: PrivateNetwork,
    settings: object,
  ) {
    this.machine = new RouterMachine(net, settings);
  }

  /** Starts or reloads HAProxy with lines of routes. */
  serve(routes: string): Promise<void> {
    return this.apply(ROUTES, routes);
  }

  /** Gives it lines of copies, and the services whose requests must wait. */
  use(copies: readonly string[], holds: Record<string, Hold> = {}): Promise<void> {
    this.tables = this.tables.with(HOLDS, new Map(Object.entries(holds)));
    return this.apply(REPLICAS, copies.join("\n"));
  }

  /** Gives it the shares of canaries, and returns all its tables. */
  async share(canaries: Record<string, CanaryShare>): Promise<Tables> {
    this.tables = this.tables.with(CANARIES, new Map(Object.entries(canaries)));
    await this.follower?.apply(this.tables);
    return this.tables;
  }

  /** Gives it blocks and maintenance. */
  rule(...rules: Omit<TrafficRule, "time">[]): Promise<void> {
    this.tables = this.tables.with(
      TRAFFIC_RULES,
      new Map(rules.map((one) => [keyOf(one), { ...one, time: 1 }])),
    );
    return this.follower?.apply(this.tables) ?? this.restart();
  }

  /** Gives it lines of certificates. A new follower uses them without a pause. */
  certify(lines: string): Promise<void> {
    this.tables = this.tables.with(CERTIFICATES, rowsOfLines(lines));
    return this.restart();
  }

  /** Starts another follower, which reads the settings and the stored certificates. */
  restart(): Promise<void> {
    const ask = () =>
      this.net.connect(80).then(
        (socket) => queryHaproxy({ createConnection: () => socket }),
        () => undefined,
      );
    this.follower = new RoutesFollower(this.agent, () => undefined, ask);
    return this.follower.apply(this.tables);
  }

  /** The machine as the agent's program sees it. */
  get agent(): Machine {
    const real = nodeMachine(this.machine.directory);
    const run = (program: string, args: readonly string[]) =>
      this.machine.begin([program, ...args.map(shellWord)].join(" ")).ended as Promise<Finished>;
    // Nothing wakes the follower, and its timers would outlive the test.
    const clock = { ...real.clock, after: () => () => undefined };
    return { ...real, clock, processes: { ...real.processes, run }, log: () => undefined };
  }

  /** Starts a copy. It answers with the checksum of the request's body, and echoes on WebSockets. */
  async startCopy(name: string, address: string, port: number): Promise<http.Server> {
    const server = http.createServer({ maxHeaderSize: 2 ** 17 }, async (request, response) => {
      const body = sha256(Buffer.concat(await request.toArray()));
      const { cookie, ...seen } = request.headers;
      response
        .writeHead(200, {
          copy: name,
          seen: JSON.stringify(seen),
          url: request.url,
          "content-type": "text/plain",
          cookies: cookie?.length ?? 0,
        })
        .end(body);
    });
    server.on("upgrade", ({ headers }, socket) => {
      const key = `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
      const accept = `Sec-WebSocket-Accept: ${createHash("sha1").update(key).digest("base64")}`;
      socket.write(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`);
      socket.on("error", () => socket.destroy()).pipe(socket);
    });
    await this.net.serve(server, address, port);
    return server;
  }

  async connectTls(servername: string, protocol = "http/1.1", from?: string): Promise<tls.TLSSocket> {
    const options = { servername, ALPNProtocols: [protocol], rejectUnauthorized: false };
    const socket = tlsOver(await this.net.connect(443, from), options);
    await once(socket, "secureConnect");
    return socket;
  }

  /** The certificate that a browser gets for a name, in DER. */
  async certificateOf(name: string): Promise<Buffer> {
    const socket = await this.connectTls(name);
    const { raw } = socket.getPeerCertificate();
    socket.destroy();
    return raw;
  }

  /** Sends a request. The host and the path of the URL are sent as they are spelt. */
  async ask(url: string, asking: Asking = {}): Promise<Answer> {
    const [response] = (await once(await this.send(url, asking), "response")) as [http.IncomingMessage];
    const { statusCode: status, headers } = response;
    const body = Buffer.concat(await response.toArray()).toString();
    const { copy, seen } = headers as Record<string, string | undefined>;
    return { status, headers, body, copy, seen: seen && JSON.parse(seen) };
  }

  /** Opens a WebSocket. */
  async upgrade(url: string): Promise<Socket> {
    const key = { "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==", "sec-websocket-version": "13" };
    const headers = { connection: "Upgrade", upgrade: "websocket", ...key };
    return (await once(await this.send(url, { headers }), "upgrade"))[1];
  }

  private async send(url: string, { from, method, headers, body, socket }: Asking) {
    const [, scheme, host = "", path] = /^(\w+):\/\/([^/]+)(.*)$/.exec(url) ?? [];
    const connection =
      socket ??
      (await (scheme === "https" ? this.connectTls(host, undefined, from) : this.net.connect(80, from)));
    const options = { method, path: path || "/", headers: { host, ...headers } };
    return http.request({ ...options, createConnection: () => connection }).end(body);
  }

  private apply(table: Table<string>, lines: string): Promise<void> {
    this.tables = this.tables.with(table, rowsOfLines(lines));
    return this.follower?.apply(this.tables) ?? this.restart();
  }
}
