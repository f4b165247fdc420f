import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import * as tls from "node:tls";

/**
 * Starts TLS on an open connection, for `http.request`. That fails with "socket hang up" if the kernel has unread bytes for the socket,
 * such as the server's handshake or a session ticket. So this hides the socket behind a stream.
 */
export function tlsOver(socket: Socket, options: tls.ConnectionOptions): tls.TLSSocket {
  const stream = new Duplex({
    read: () => socket.resume(),
    write: (chunk: Buffer, _, done) => socket.write(chunk, done),
    final: (done) => (socket.writableEnded ? done() : socket.end(done)),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  socket
    .on("data", (chunk: Buffer) => stream.push(chunk) || socket.pause())
    .on("end", () => stream.push(null))
    .on("error", (error) => stream.destroy(error));
  return tls.connect({ ...options, socket: stream });
}
