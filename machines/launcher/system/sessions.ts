/** Connects sessions to streams. */
import { chmodSync } from "node:fs";
import { createServer, type Server } from "node:net";
import type { Readable } from "node:stream";
import { nodeDisk } from "../../runtime/system/node-disk";
import type { Session, SessionPeer } from "../../runtime/system/ports";

/** Passes each line on, and settles when the input has ended and all requests are answered. */
export async function feedSession(input: Readable, session: Session): Promise<void> {
  let rest = "";
  // Not by readline, which also ends a line at U+2028 in some versions of Node.
  input.setEncoding("utf8").on("data", (more: string) => {
    const lines = more.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    for (const line of lines) session.receive(line);
  });
  await new Promise((done) => input.on("end", done).on("close", done).on("error", done));
  session.receive(rest);
  await session.end();
}

/** Serves the sessions that the script `relay` brings. Only root can connect. */
export function hostSessions(path: string, open: (peer: SessionPeer) => Session): Server {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const write = (text: string): void => void (socket.writable && socket.write(text));
    const end = (): void => void socket.end();
    void feedSession(socket, open({ write, decline: end })).then(end);
  });
  nodeDisk.remove(path);
  return server.listen(path, () => chmodSync(path, 0o600));
}
