import { createServer, type Server, type Socket } from "node:net";

/** Any task may connect, so these limit what one can cost. */
const MOST_CONNECTIONS = 64;
const REQUEST_BYTES = 16 * 1024;
const CONNECTION_MS = 15_000;

type Pages = ReadonlyMap<string, () => Promise<string>>;

/**
 * Answers one HTTP request on each connection. Node's own HTTP server drops its response if the client closes its half of the connection
 * after the request, as the `wget` of BusyBox may, and it queues any number of requests.
 */
export function metricsServer(pages: Pages): Server {
  const server = createServer({ allowHalfOpen: true }, (socket) => serve(socket, pages));
  server.maxConnections = MOST_CONNECTIONS;
  return server;
}

function serve(socket: Socket, pages: Pages): void {
  const close = (): void => void socket.destroy();
  const timer = setTimeout(close, CONNECTION_MS);
  let request = "";
  const read = (part: string): void => {
    request += part;
    if (request.length > REQUEST_BYTES) return close();
    if (!/\n\r?\n/.test(request)) return;
    socket.off("data", read).off("end", close).pause();
    respond(pages, request).then((text) => socket.end(text, close), close);
  };
  socket.setEncoding("latin1").on("data", read).on("end", close).on("error", close);
  socket.on("close", () => clearTimeout(timer));
}

async function respond(pages: Pages, request: string): Promise<string> {
  const page = pages.get(request.split(/\s+/, 2)[1] ?? "");
  if (page === undefined) return "HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n";
  return `HTTP/1.1 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\nConnection: close\r\n\r\n${await page()}`;
}
