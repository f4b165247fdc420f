import * as http from "node:http";
import type { Socket } from "node:net";
import { pipeline } from "node:stream";
import { REQUEST_ID_HEADER } from "../../../machines/protocol/request-log";
import { taskUrl, withHeaders } from "./changes";
import type { Route } from "./routes";

const REQUEST_ID = REQUEST_ID_HEADER.toLowerCase();

/** Headers of clients that the routers do not pass on. */
const DROPPED =
  /^(?:forwarded|proxy|x-original-uri|x-forwarded-(?:ssl|prefix|server|uri|method|tls-client-cert(?:-info)?))$/;

/**
 * Passes a request on to a replica, and its answer back. After an upgrade, as to a WebSocket, it joins the two connections.
 *
 * @param socket connection to the replica
 * @returns whether the client has got an answer. If not, nothing was sent to the client
 */
export function forward(
  request: http.IncomingMessage,
  response: http.ServerResponse,
  socket: Socket,
  route: Route,
  client: string,
): Promise<boolean> {
  const { method, url = "/" } = request;
  const sent = withHeaders(
    { ...headersFor(request, route, client), [REQUEST_ID]: response.getHeader(REQUEST_ID) },
    route.requestHeaders,
  );
  if (
    route.certificate !== "none" &&
    sent["x-forwarded-ssl"] === "on" &&
    sent["x-forwarded-proto"] === "http"
  )
    sent["x-forwarded-ssl"] = "off";
  const onward = http.request({
    method,
    path: taskUrl(route, url),
    headers: sent,
    createConnection: () => socket,
  });
  response.once("close", () => socket.destroy());
  if (hasBody(request)) request.pipe(onward);
  else onward.end();
  return new Promise((resolve) => {
    onward.on("error", () => resolve(false));
    socket.setTimeout((route.responseTimeoutSec ?? 300) * 1000, () => {
      if (response.headersSent) response.destroy();
      else response.writeHead(504).end();
      resolve(true);
    });
    onward.once("response", (upstream) => {
      const headers = withHeaders(upstream.headers, { ...route.responseHeaders, [REQUEST_ID]: "" });
      delete headers.connection;
      pipeline(upstream, response.writeHead(upstream.statusCode ?? 502, headers), () => undefined);
      resolve(true);
    });
    onward.once("upgrade", (upstream, _, first) => {
      socket.setTimeout(0);
      response.writeHead(101, upstream.headers).flushHeaders();
      socket.unshift(first);
      pipeline(request.socket, socket, request.socket, () => undefined);
      resolve(true);
    });
  });
}

/** Whether a request has a body, which can be sent only once. */
export function hasBody({ headers }: Pick<http.IncomingMessage, "headers">): boolean {
  return Number(headers["content-length"] ?? 0) > 0 || "transfer-encoding" in headers;
}

function headersFor(
  { headers, url }: http.IncomingMessage,
  route: Route,
  client: string,
): http.OutgoingHttpHeaders {
  const own = Object.fromEntries(Object.entries(headers).filter(([name]) => !DROPPED.test(name)));
  return {
    ...own,
    connection: headers.upgrade === undefined ? "close" : "upgrade",
    "x-forwarded-for": client,
    "x-real-ip": client,
    "x-forwarded-host": headers.host ?? "",
    "x-forwarded-proto": "http",
    "x-forwarded-port": "80",
    ...(route.taskPath !== undefined && { "x-original-uri": url }),
  };
}
