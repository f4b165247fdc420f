import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import type { Machine } from "./machine";
import type { Cluster } from "./mesos/cluster";

/** Port of each master on which its launcher serves the feed. */
export const FEED_PORT = 5052;

/** Passes an agent's connections to the launcher at the address that it has called. They end when either machine loses its power. */
export function forwardFeed(agent: Machine, cluster: Cluster): void {
  agent.listener(FEED_PORT)?.on("connection", (socket) => {
    socket.on("error", () => socket.destroy());
    const address = socket.localAddress ?? "";
    const master = cluster.masters.includes(address) ? cluster.nodes.get(address)?.machine : undefined;
    if (master === undefined) socket.resetAndDestroy();
    else forward(socket, master).catch(() => socket.destroy());
  });
}

async function forward(socket: Socket, master: Machine): Promise<void> {
  const relay = await master.openNetwork();
  await pipeline(socket.setNoDelay(true), relay.connect(master.address, FEED_PORT), socket);
}
