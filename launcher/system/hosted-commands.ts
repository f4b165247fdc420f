/** Runs commands in the launcher's process, for the script `hosted-command`, which describes the answer. Only root can connect. */
import { chmodSync } from "fs";
import { createServer, type Server } from "http";
import type { Commands, Context, LauncherClient } from "../commands/command";
import type { runCommand } from "../commands/run-command";
import { commandsSocket } from "../model/paths";
import type { Host } from "./ports";

export function hostCommands(
  host: Host,
  launcher: LauncherClient,
  commands: Commands,
  run: typeof runCommand,
): Server {
  async function answer(request: string, send: (line: string) => void): Promise<void> {
    const [name = "", ...args] = request.split("\0");
    const input = args.pop() ?? "";
    const command = commands[name];
    if (!command?.isHosted?.(host, args)) return;
    const printError = (text: string): void => {
      for (const line of text.match(/[^\n]*\n|[^\n]+/g) ?? []) send(`2${line.replace("\n", "")}`);
    };
    const context: Context = {
      ...host,
      launcher,
      log: (line) => printError(`${name}: ${line}\n`),
      printError,
      print: unavailable,
      input: async () => input,
      pause: unavailable,
    };
    send(`x${await run(name, command, context, args)}`);
  }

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

function unavailable(): never {
  throw new Error("a hosted command has no standard output");
}
