/** The socket by which commands reach the launcher's process: a line of JSON each way. Only root can connect. */
import { chmodSync } from "node:fs";
import { connect, createServer } from "node:net";
import { parseJson } from "../../runtime/model/definition";
import { onlyService, type View, viewOf } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { LauncherClient } from "../commands/command";
import { readRecord, recordFile, withoutFailures } from "../model/record";

type Call =
  | { readonly kind: "view"; readonly maxAgeSec: number; readonly service?: string }
  | { readonly kind: "reload"; readonly name?: string; readonly forget?: readonly string[] }
  | { readonly kind: "end"; readonly frameworks: readonly string[]; readonly why: string };

/** Enough to ask five masters that do not answer. */
const RESPONSE_MS = 30_000;

const START_POLL_SEC = 0.02;

const socketOf = ({ paths }: Host): string => `${paths.run}/launcher.socket`;

export function serveCommands(host: Host, launcher: LauncherClient): void {
  const respond = async (call: Call): Promise<View | boolean> => {
    if (call.kind === "view") return launcher.view(call.maxAgeSec, call.service);
    if (call.kind === "end") await launcher.announceEnd(call.frameworks, call.why);
    else await launcher.reload(call.name, call.forget);
    return true;
  };
  const server = createServer((socket) => {
    let text = "";
    socket.setEncoding("utf8").on("error", () => undefined);
    socket.on("data", async (more: string) => {
      text += more;
      if (!text.endsWith("\n")) return;
      const call = parseJson<Call>(text);
      socket.end(call === undefined ? "" : JSON.stringify(await respond(call)));
    });
  });
  host.files.remove(socketOf(host));
  server.listen(socketOf(host), () => chmodSync(socketOf(host), 0o600));
}

export function socketClient(host: Host): LauncherClient {
  const absent = withoutLauncher(host);
  return {
    view: async (maxAgeSec, service) =>
      (await send<View>(host, { kind: "view", maxAgeSec, service })) ?? absent.view(maxAgeSec, service),
    async reload(name, forget) {
      if (!(await send<boolean>(host, { kind: "reload", name, forget }))) await absent.reload(name, forget);
    },
    announceEnd: async (frameworks, why) => void (await send(host, { kind: "end", frameworks, why })),
  };
}

/** Whether the process runs and has read its files within that time. */
export async function respondsWithin(host: Host, seconds: number): Promise<boolean> {
  const deadline = host.clock.elapsed() + seconds;
  while (!(await send<boolean>(host, { kind: "reload" }))) {
    if (host.clock.elapsed() >= deadline) return false;
    await host.clock.sleep(START_POLL_SEC);
  }
  return true;
}

/** The fallback for commands while the process does not run. It reads all files when it starts. */
export function withoutLauncher(host: Host): LauncherClient {
  return {
    async view(_, service) {
      const requestedAt = host.clock.now();
      return onlyService(viewOf(await host.mesos.state(), requestedAt), service);
    },
    async reload(_, forget = []) {
      for (const task of forget.filter((one) => host.files.exists(recordFile(host, one))))
        host.files.write(recordFile(host, task), JSON.stringify(withoutFailures(readRecord(host, task))));
    },
    announceEnd: async () => undefined,
  };
}

function send<T>(host: Host, call: Call): Promise<T | undefined> {
  return new Promise((done) => {
    let text = "";
    const socket = connect(socketOf(host)).setEncoding("utf8");
    socket.setTimeout(RESPONSE_MS, () => socket.destroy());
    socket.on("data", (more: string) => (text += more)).on("error", () => undefined);
    socket.on("close", () => done(parseJson<T>(text)));
    socket.write(`${JSON.stringify(call)}\n`);
  });
}
