import * as http from "node:http";
import { text } from "node:stream/consumers";
import type { Overlay } from "./overlay";
import { report, RouterView, status } from "./report";

/** Address of the API for the `weave` script and the plugin. */
export const API = { host: "127.0.0.1", port: 6784 } as const;

/** Server that answers the `weave` script, the plugin, and requests for status or reports. */
export function apiServer(view: RouterView, overlay: Overlay): http.Server {
  return http.createServer((request, response) => {
    respond(view, overlay, request, response).catch((error: Error) =>
      response.writeHead(500).end(`${error.message}\n`),
    );
  });
}

async function respond(
  view: RouterView,
  overlay: Overlay,
  request: http.IncomingMessage,
  response: http.ServerResponse,
) {
  const { method = "GET", url = "/", headers } = request;
  const [, first = "", second = "", third] = url.split("/").map(decodeURIComponent);
  const { mesh, ipam } = view;
  const gone = new AbortController();
  response.on("close", () => gone.abort());
  const full = (address: string | undefined, bits = view.subnet.split("/")[1]) => `${address}/${bits}`;
  switch (`${method} /${first}`) {
    case "GET /status":
      return void response.end(status(view));
    case "GET /report":
      return void response
        .setHeader("Content-Type", headers.accept?.includes("json") ? "application/json" : "text/plain")
        .end(JSON.stringify(report(view), null, 2));
    case "POST /expose":
      overlay.expose(full(second, third));
      return void response.writeHead(204).end();
    case "PUT /ip":
      ipam.claim(second, third ?? "");
      return void response.writeHead(204).end();
    case "POST /ip":
      return void response.end(full(await ipam.allocate(second, gone.signal)));
    case "DELETE /ip":
      ipam.release(second);
      return void response.writeHead(204).end();
    case "POST /connect":
    case "POST /forget": {
      const peers = new URLSearchParams(await text(request)).getAll("peer");
      for (const peer of peers) mesh[first as "connect" | "forget"](peer);
      return void response.end();
    }
    case "DELETE /peer": {
      if (second === "") {
        ipam.giveAway();
        return void response.writeHead(204).end();
      }
      const name = mesh.peers.find(({ nick }) => nick === second)?.name ?? second;
      return void response.end(`${ipam.takeOver(name)} IPs taken over from ${second}\n`);
    }
    default:
      response.writeHead(404).end("404 page not found\n");
  }
}
