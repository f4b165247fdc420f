import * as net from "node:net";
import type { Connection, ConnectionListener, Network } from "./ports";

const HEAD_BYTES = 4;
/** The largest frames from a caller, which anyone can be, and to one. A caller that leaves more than that unread is dropped. */
const MOST_BYTES = { fromCaller: 64 * 1024, toCaller: 64 * 1024 * 1024 };
/** How long the last frames of a closed connection may take. */
const LINGER_MS = 2000;
/** After a change of the leader, all agents connect at once. */
const BACKLOG = 4096;

/** TCP, on which each frame follows its length. */
export const nodeNetwork: Network = {
  connect: (host, port, to) => framed(net.connect({ host, port }), MOST_BYTES.toCaller, to),
  listen(host, port, to) {
    const server = net.createServer((socket) =>
      to.accept((one) => framed(socket, MOST_BYTES.fromCaller, one), socket.remoteAddress ?? ""),
    );
    server.on("error", ({ message }) => server.listening || to.failed(message));
    server.listen({ host, port, backlog: BACKLOG });
    return () => void server.close();
  },
};

function framed(socket: net.Socket, mostBytes: number, to: ConnectionListener): Connection {
  let isOpen = true;
  const read = frameReader(mostBytes, (frame) => isOpen && to.frame(frame));
  socket.setNoDelay(true);
  socket.on("data", (chunk: Buffer) => read(chunk) || socket.destroy());
  socket.on("error", () => undefined).on("close", () => isOpen && to.closed());
  return {
    send(frame) {
      const head = Buffer.allocUnsafe(HEAD_BYTES);
      head.writeUInt32BE(frame.length);
      if (socket.writableLength > MOST_BYTES.toCaller) socket.destroy();
      else socket.write(Buffer.concat([head, frame]));
    },
    close() {
      isOpen = false;
      if (socket.connecting || socket.writableLength === 0) socket.destroy();
      else setTimeout(() => socket.destroy(), LINGER_MS).unref();
    },
  };
}

/** Returns a function that takes the next bytes. Its result is false if they announce a frame that is too large. */
export function frameReader(
  mostBytes: number,
  onFrame: (frame: Buffer) => unknown,
): (chunk: Buffer) => boolean {
  let chunks: Buffer[] = [];
  let lacking = HEAD_BYTES;
  let isHead = true;
  return (chunk) => {
    let rest = chunk;
    while (rest.length >= lacking) {
      const whole = Buffer.concat([...chunks, rest.subarray(0, lacking)]);
      [chunks, rest] = [[], rest.subarray(lacking)];
      if (!isHead) onFrame(whole);
      [lacking, isHead] = [isHead ? whole.readUInt32BE() : HEAD_BYTES, !isHead];
      if (lacking > mostBytes) return false;
    }
    if (rest.length > 0) chunks.push(rest);
    lacking -= rest.length;
    return true;
  };
}
