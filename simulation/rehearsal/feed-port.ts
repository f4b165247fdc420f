import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import type { Machine } from "./machine";
import type { Cluster } from "./mesos/cluster";
import type { NodeSettings } from "./mesos/node-settings";

/** Port of each master on which its launcher serves the feed. */
const FEED_PORT = 5052;

/** The launchers of other machines that a node may call, each as `ADDRESS:PORT`. */
export function feedPorts(node?: NodeSettings, address?: string): string[] {
  return (node?.masters ?? [])
    .filter((master) => master !== address)
    .map((master) => `${master}:${FEED_PORT}`);
}

/** Passes a node's connections to those launchers. They end when either machine loses its power. */
export function forwardFeed(node: Machine, cluster: Cluster): void {
  for (const address of cluster.masters) {
    node.listener(`${address}:${FEED_PORT}`)?.on("connection", (socket) => {
      socket.on("error", () => socket.destroy());
      const master = cluster.nodes.get(address)?.machine;
      if (master === undefined) socket.resetAndDestroy();
      else forward(socket, master).catch(() => socket.destroy());
    });
  }
}

async function forward(socket: Socket, master: Machine): Promise<void> {
  const relay = await master.openNetwork();
  await pipeline(socket.setNoDelay(true), relay.connect(master.address, FEED_PORT), socket);
}
