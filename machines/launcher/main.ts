/** The launcher's bundle begins here: `node launcher.js COMMAND [ARGUMENT]…`. The command `serve` is the process that always runs. */
import { type Paths, pathsOf, sessionsSocket } from "../runtime/model/paths";
import { refill } from "../runtime/system/reserve";
import { HANDLERS } from "./api/handlers";
import { oneRequest } from "./api/one-request";
import { ApiSession } from "./api/session";
import { COMMANDS } from "./commands";
import type { Context } from "./commands/command";
import { START_SEC } from "./commands/install/install-launcher";
import { runCommand } from "./commands/run-command";
import { startLauncher } from "./daemon/start";
import { respondsWithin, serveCommands, socketClient } from "./system/control-socket";
import { nodeHost, reserveOf } from "./system/node-host";
import { feedSession, hostSessions } from "./system/sessions";

async function serve(paths: Paths): Promise<void> {
  const log = (line: string) => void process.stderr.write(`${line}\n`);
  const host = await nodeHost(paths, log, (token) =>
    log(`etc/periods: ignoring ${JSON.stringify(token)}; write a known name and seconds, like TICK_SEC=5`),
  );
  refill(reserveOf(paths));
  const launcher = startLauncher(host);
  serveCommands(host, launcher);
  hostSessions(sessionsSocket(paths), (peer) => new ApiSession(host, launcher, HANDLERS, peer));
}

/** Serves one session on standard input and output. */
async function api(paths: Paths): Promise<number> {
  const host = await nodeHost(paths, (line) => process.stderr.write(`${line}\n`));
  const write = (text: string): void => void process.stdout.write(text);
  await feedSession(process.stdin, new ApiSession(host, socketClient(host), HANDLERS, { write }));
  return 0;
}

async function contextOf(name: string, paths: Paths): Promise<Context> {
  const host = await nodeHost(paths, (line) => process.stderr.write(`${name}: ${line}\n`));
  let whole: Promise<string> | undefined;
  const input = (until?: RegExp): Promise<string> =>
    (whole ??= new Promise((done) => {
      let text = "";
      process.stdin.setEncoding("utf8").on("data", (more: string) => {
        text += more;
        if (until?.test(text)) done(text);
      });
      process.stdin.on("end", () => done(text)).on("error", () => done(text));
    }));
  let isOpen = true;
  return {
    ...host,
    launcher: socketClient(host),
    print: (text) => void process.stdout.write(text),
    printError: (text) => void process.stderr.write(text),
    input,
    async pause(seconds) {
      if (whole === undefined) void input().then(() => (isOpen = false));
      await host.clock.sleep(seconds);
      return isOpen;
    },
  };
}

async function main([name = "", ...args]: string[]): Promise<void> {
  // Tests keep the files of the system in a folder of their own.
  const paths = pathsOf(__dirname, process.env.CDKTF_MESOS_SYSTEM_FOLDER);
  // A command keeps running when the client that started it is gone.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  if (name === "serve") return serve(paths);
  if (name === "ping") process.exit((await respondsWithin(await contextOf(name, paths), START_SEC)) ? 0 : 1);
  if (name === "api" && args.length === 0) return exit(await api(paths));
  const command = name === "api" ? oneRequest : COMMANDS[name];
  if (command === undefined) throw new Error(`the launcher has no command '${name}'`);
  return exit(await runCommand(name, command, await contextOf(name, paths), args));
}

/** Standard input may still be open, which would keep the process alive. */
async function exit(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr]) await new Promise((done) => stream.write("", done));
  process.exit(code);
}

function crash(error: unknown): never {
  process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
  process.exit(1);
}

main(process.argv.slice(2)).catch(crash);
