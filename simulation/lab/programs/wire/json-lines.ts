import type * as http from "node:http";
import * as readline from "node:readline";
import { text as textOf } from "node:stream/consumers";
import { request as requestOf } from "./libprocess-tls";

/** Address of another Mesos program, and the login for it. */
export interface Peer {
  readonly host: string;
  readonly port: number;
  /** Unix socket to connect to instead. */
  readonly socketPath?: string;
  /** Value of `Authorization`. */
  readonly authorization?: string;
  /** A connection to use, instead of a new one for each request. */
  readonly connection?: http.Agent;
}

/** Answer of a program: its status line and its whole body. */
export interface WireResponse {
  readonly status: number;
  /** `401 Unauthorized`. */
  readonly line: string;
  readonly body: string;
}

/** A connection on which the other side keeps sending messages, one per line. */
export interface LineStream {
  close(): void;
}

/** Callbacks for such a connection. */
export interface LineStreamHandler<M> {
  opened?(headers: http.IncomingHttpHeaders): void;
  message(message: M): void;
  /** Called when the other side refuses the request. */
  refused(reply: WireResponse): void;
  /** Called when the connection has ended; `orderly` is false if it broke. */
  closed(orderly: boolean): void;
}

/** How long to wait for an answer, in milliseconds. */
const RESPONSE_MS = 10_000;

/** Posts JSON and waits for the whole answer. */
export function post(peer: Peer, path: string, body: unknown, headers = {}): Promise<WireResponse> {
  return new Promise((resolve, reject) => {
    const request = open(peer, path, headers);
    request.setTimeout(RESPONSE_MS, () => request.destroy(new Error("no answer within 10 s")));
    request.on("error", reject);
    request.on("response", (response) => readResponse(response).then(resolve, reject));
    request.end(JSON.stringify(body));
  });
}

/** Posts JSON and receives messages on the same connection from then on. */
export function postForLines<M>(
  peer: Peer,
  path: string,
  body: unknown,
  handler: LineStreamHandler<M>,
): LineStream {
  const request = open(peer, path, {});
  let isOver = false;
  const over = (orderly: boolean) => {
    if (!isOver) handler.closed(orderly);
    isOver = true;
  };
  request.on("error", () => over(false));
  request.on("response", (response) => {
    if (response.statusCode !== 200) {
      isOver = true;
      return void readResponse(response).then((reply) => handler.refused(reply));
    }
    handler.opened?.(response.headers);
    const lines = readline.createInterface({ input: response });
    // handled by the response's own events below
    lines.on("error", () => undefined);
    lines.on("line", (line) => {
      if (!isOver && line !== "") handler.message(JSON.parse(line) as M);
    });
    response.on("end", () => over(true));
    response.on("error", () => over(false));
  });
  request.on("socket", (socket) => socket.setKeepAlive(true, 5000));
  request.end(JSON.stringify(body));
  return {
    close() {
      isOver = true;
      request.destroy();
    },
  };
}

/** Sends one message on a connection that stays open. */
export function sendLine(response: http.ServerResponse, message: unknown): void {
  response.write(`${JSON.stringify(message)}\n`);
}

function open(
  { authorization, connection, ...peer }: Peer,
  path: string,
  headers: object,
): http.ClientRequest {
  return requestOf({
    ...peer,
    path,
    method: "POST",
    agent: connection ?? false,
    headers: {
      "Content-Type": "application/json",
      ...(authorization === undefined ? {} : { Authorization: authorization }),
      ...headers,
    },
  });
}

async function readResponse(response: http.IncomingMessage): Promise<WireResponse> {
  const { statusCode: status = 0, statusMessage } = response;
  return { status, line: `${status} ${statusMessage}`, body: await textOf(response) };
}
