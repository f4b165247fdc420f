import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, readFileSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { createInterface } from "node:readline";
import type { Handler } from "../../../machines/launcher/api/handler";
import { HANDLERS } from "../../../machines/launcher/api/handlers";
import { ApiSession } from "../../../machines/launcher/api/session";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { hostSessions } from "../../../machines/launcher/system/sessions";
import { LIGHT_OPTION } from "../../../machines/protocol/requests/messages";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { Session } from "../../../client/cluster/launcher/session";
import { Sandbox } from "../../rootfs/sandbox";
import { TestHost } from "../support/test-host";

/** The launcher's process in these tests leads. The session's own process finds no Mesos, so it does not. */
describe("bin/api --light", () => {
  let folder: Sandbox;
  let server: Server | undefined;
  let child: ChildProcess;
  let ended: Promise<unknown>;

  beforeEach(() => {
    folder = new Sandbox();
    server = undefined;
    cpSync(launcherFolder(), folder.path("root"), { recursive: true });
    const script = readFileSync(folder.path("root/lib/api"), "utf8")
      .replace("@NODE@", process.execPath)
      .replace("@LAUNCHER_ROOT@", folder.path("root"))
      .replace("@SESSIONS@", folder.path("socket"));
    folder.write("api", script);
    chmodSync(folder.path("api"), 0o755);
    folder.write("etc/cdktf-mesos/facts.env", 'NODE_ADDRESS="127.0.0.1"\n');
    // Its view comes from a stub of the control socket, so that it asks no Mesos.
    folder.write("root/launcher.js", `${STUB}\n${folder.read("root/launcher.js")}`);
    folder.write("run/cdktf-mesos/keep", "");
  });

  afterEach(async () => {
    child.stdin?.end();
    expect(await ended).toEqual([0, null]);
    server?.close();
    folder.remove();
  });

  const STUB = `require("net").createServer((one) => one.on("data", () => one.end("{}")))
    .listen(process.env.CDKTF_MESOS_SYSTEM_FOLDER + "/run/cdktf-mesos/launcher.socket");`;

  async function serve(handler: Handler<"is-leading">): Promise<Server> {
    const host = new TestHost();
    const handlers = { ...HANDLERS, "is-leading": handler };
    server = hostSessions(
      folder.path("socket"),
      (peer) => new ApiSession(host, withoutLauncher(host), handlers, peer),
    );
    await once(server, "listening");
    return server;
  }

  function connect(): Session {
    return new Session("master", (_, to) => {
      const env = { ...process.env, CDKTF_MESOS_SYSTEM_FOLDER: folder.directory };
      const api = (child = spawn(folder.path("api"), [LIGHT_OPTION], { env }));
      ended = once(api, "close");
      createInterface({ input: api.stdout }).on("line", to.line);
      api.on("close", () => to.ended("failed", "it has ended"));
      return { write: (text) => void api.stdin.write(text), close: () => api.stdin.end() };
    });
  }

  it("is answered by the launcher's process, also for a large request", async () => {
    await serve({ isHosted: () => true, run: async (_, params) => JSON.stringify(params).length > 3e6 });

    expect(await connect().request("is-leading", { text: "ä\u2028".repeat(2e6) } as never)).toBe(true);
  });

  it("works while that process is down", async () => {
    expect(await connect().request("is-leading", {})).toBe(false);
  });

  it("continues in its own process after a request that needs one", async () => {
    await serve({ run: async () => true });
    const session = connect();
    await session.request("ping", {});

    expect(await Promise.all([session.request("is-leading", {}), session.request("ping", {})])).toEqual([
      false,
      undefined,
    ]);
  });

  it("repeats a request during which the launcher's process ends", async () => {
    let socket: Socket;
    const run = (): Promise<boolean> => new Promise(() => socket.end('{"id":1,"res'));
    (await serve({ isHosted: () => true, run })).on("connection", (one) => (socket = one));

    expect(await connect().request("is-leading", {})).toBe(false);
  });
});
