import * as http from "node:http";
import type * as net from "node:net";
import { text } from "node:stream/consumers";
import * as tls from "node:tls";
import { tlsOver } from "../../support/tls-over";

/** How a request is sent. */
export interface RequestOptions {
  /** Opens the connection, whatever the host name in the URL is. */
  readonly connect: () => Promise<net.Socket>;
  /** The only authority that is trusted, in PEM. */
  readonly ca?: string;
  readonly body?: string;
  /** @default - POST with a body, and GET without */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * From `keptConnection`.
   *
   * @default - a new connection
   */
  readonly agent?: http.Agent;
  readonly timeoutMs?: number;
}

/** The answer to a request. */
export interface Reply {
  readonly status: number;
  readonly body: string;
  readonly location?: string;
  readonly headers: http.IncomingHttpHeaders;
  /** Serial number of the server's certificate. */
  readonly serial?: string;
}

/** An agent for one URL's scheme and host name, which keeps its connection unless `keepAlive` is false. */
export function keptConnection(url: string, { connect, ca }: RequestOptions, keepAlive = true): http.Agent {
  const { protocol, hostname: servername } = new URL(url);
  const createConnection = (_: unknown, done: (error: Error | null, socket?: net.Socket) => void) =>
    void connect().then(
      (socket) => done(null, protocol === "https:" ? tlsOver(socket, { servername, ca }) : socket.resume()),
      done,
    );
  return Object.assign(new http.Agent({ keepAlive, maxSockets: 1 }), { createConnection });
}

/**
 * Sends a request once: unlike a browser, it never repeats one.
 *
 * @throws Error when no complete answer comes, or the certificate is not trusted
 */
export function request(url: string, options: RequestOptions): Promise<Reply> {
  const { hostname: host, pathname, search, username, password } = new URL(url);
  const path = pathname + search;
  const { body, agent = keptConnection(url, options, false), timeoutMs = 20_000 } = options;
  const auth = username === "" ? undefined : `${username}:${password}`;
  const { method = body === undefined ? "GET" : "POST", headers } = options;
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(timeoutMs);
    signal.addEventListener("abort", () => reject(new Error(`no answer within ${timeoutMs} ms`)));
    const asked = http.request({ host, path, method, headers, auth, agent, signal }, (response) => {
      const { statusCode: status = 0, headers, socket } = response;
      const serial = socket instanceof tls.TLSSocket ? socket.getPeerCertificate().serialNumber : undefined;
      text(response).then(
        (body) => resolve({ status, body, headers, serial, location: headers.location }),
        reject,
      );
    });
    asked.on("error", reject).end(body);
  });
}
