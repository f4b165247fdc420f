import { once } from "node:events";
import * as net from "node:net";
import type { Rehearsal } from "./index";
import { ROUTER_PORT } from "./router/router";

/** Task ids of the edge router's copies. */
const EDGE_ROUTER = /^edge-router-/;

/** Access from this host to the shop of a rehearsal, whose agents accept no connections from here on port 80. */
export interface Shop {
  readonly url: string;
  close(): void;
}

/** Forwards each connection to port 80 of an agent that serves routes, or else of one that runs an edge router. */
export async function openShop({
  routers,
  placements,
  dial,
}: Pick<Rehearsal, "routers" | "placements" | "dial">): Promise<Shop> {
  const sockets = new Set<net.Socket>();
  const server = net.createServer((from) => {
    const agent = routers()[0] ?? placements().find(({ task }) => EDGE_ROUTER.test(task))?.machine;
    const to = agent === undefined ? undefined : dial(agent, ROUTER_PORT);
    if (to === undefined) return void from.resetAndDestroy();
    for (const [one, other] of [
      [from, to],
      [to, from],
    ] as const) {
      sockets.add(one);
      one.pipe(other);
      one.on("error", () => other.destroy());
      one.on("close", () => {
        sockets.delete(one);
        other.destroy();
      });
    }
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as net.AddressInfo).port}`,
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
