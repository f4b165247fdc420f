/** The socket at which the script `hosted-command` has the launcher run commands. Only root can connect. */
import { chmodSync } from "fs";
import { createServer, type Server } from "http";
import { commandsSocket } from "../model/paths";
import type { Host } from "./ports";

/** Answers a request, line by line. */
export type Answer = (request: string, send: (line: string) => void) => Promise<void>;

export function hostCommands(host: Host, answer: Answer): Server {
  const server = createServer((request, response) => {
    let text = "";
    // A command keeps running when its client is gone.
    response.on("error", () => undefined);
    request.setEncoding("utf8").on("error", () => undefined);
    request.on("data", (more: string) => (text += more));
    request.on("end", () => {
      const end = (): void => void response.end();
      answer(text, (line) => response.write(`${line}\n`)).then(end, end);
    });
  });
  // Node 12 would close a connection after two quiet minutes.
  server.timeout = 0;
  const socket = commandsSocket(host.paths);
  host.files.remove(socket);
  return server.listen(socket, () => chmodSync(socket, 0o600));
}
