import { once } from "node:events";
import * as net from "node:net";
import type { Duplex } from "node:stream";

/** A URL on this computer that forwards to a port of a simulated machine. */
export interface ForwardedPort {
  readonly url: string;
  close(): void;
}

/**
 * Forwards each connection to a free port of this computer.
 *
 * @param dial opens the connection to the machine; undefined if none answers
 */
export async function forwardPort(dial: () => Promise<net.Socket | undefined>): Promise<ForwardedPort> {
  const sockets = new Set<net.Socket>();
  const server = net.createServer(async (from) => {
    from.on("error", () => from.destroy());
    const to = await dial();
    if (from.destroyed) return void to?.destroy();
    if (to === undefined) return void from.resetAndDestroy();
    sockets.add(from.on("close", () => sockets.delete(from)));
    joinSockets(from, to);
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

/** Joins two connections; when one breaks, so does the other. */
export function joinSockets(one: Duplex, other: Duplex): void {
  if (one.destroyed) return void other.destroy();
  one.on("error", () => other.destroy()).on("close", () => other.destroy());
  other.on("error", () => one.destroy()).on("close", () => one.destroy());
  one.pipe(other).pipe(one);
}
