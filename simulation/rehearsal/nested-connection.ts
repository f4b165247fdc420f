import { Duplex } from "node:stream";

/**
 * Makes the stream on which a server accepts an SSH connection that runs inside another one.
 *
 * Connections of ssh2 share the memory in which they compute chacha20-poly1305. If one wrote in the middle of the
 * other's write, both would be garbled, so writes of the inner one are passed on a moment later.
 *
 * @param channel of the outer connection
 * @see https://github.com/mscdex/ssh2/blob/v1.17.0/lib/protocol/crypto.js
 */
export function nestedConnection(channel: Duplex): Duplex {
  const connection = new Duplex({
    read: () => void channel.resume(),
    write: (chunk: Buffer, _encoding, done) => void setImmediate(() => channel.write(chunk, done)),
    final: (done) => {
      channel.end();
      done();
    },
    destroy: (error, done) => {
      channel.destroy();
      done(error);
    },
  });
  channel
    .on("data", (data: Buffer) => connection.push(data) || channel.pause())
    .on("end", () => connection.push(null))
    .on("close", () => connection.destroy());
  return connection;
}
