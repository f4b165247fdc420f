import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Server } from "node:http";
import { type Command, Failure } from "../../../launcher/commands/command";
import { commandsSocket, pathsOf } from "../../../launcher/model/paths";
import { withoutLauncher } from "../../../launcher/system/control-socket";
import { hostCommands } from "../../../launcher/system/hosted-commands";
import type { Host } from "../../../launcher/system/ports";
import { Sandbox, shipped } from "../../rootfs/sandbox";
import { TestHost } from "../support/test-host";
import { runHosted } from "../../../launcher/commands/run-command";

describe("a command that the launcher's process may run", () => {
  let sandbox: Sandbox;
  let server: Server | undefined;
  const paths = () => ({ ...pathsOf("/launcher"), run: sandbox.directory });

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.command("own-node", 'echo "alone: $*" >&2; exit 7');
    const script = readFileSync(shipped("mesos/launcher/lib/hosted-command"), "utf8")
      .replace("@NODE@", sandbox.path("bin/own-node"))
      .replace("@LAUNCHER_ROOT@", "/launcher")
      .replace("@SOCKET@", commandsSocket(paths()));
    sandbox.write("wait", script, 0o755);
  });

  afterEach(() => {
    server?.close();
    sandbox.remove();
  });

  async function serve(wait: Partial<Command>): Promise<void> {
    const host: Host = Object.assign(new TestHost(), { paths: paths() });
    const command = { usage: "", accepts: () => true, isHosted: () => true, run: async () => {}, ...wait };
    server = hostCommands(host, runHosted(host, withoutLauncher(host), { wait: command }));
    await once(server, "listening");
  }

  const run = (...args: string[]) => sandbox.run(sandbox.path("wait"), args);
  const ALONE = "alone: /launcher/launcher.js wait web\n";

  it("gets its arguments, and passes on its output, messages and exit code as they are", async () => {
    await serve({
      async run(context, args) {
        context.printError(`${JSON.stringify(args)}\n\n  x9 \\n ü\r\n`);
        context.print("x1\n");
        throw new Failure("it has failed", 5);
      },
    });

    expect(await run("a b", "", "c\nd")).toMatchObject({
      code: 5,
      stdout: "x1\n",
      stderr: '["a b","","c\\nd"]\n\n  x9 \\n ü\r\nwait: it has failed\n',
    });
  });

  it("gets its input if an argument is -, also when it runs again alone", async () => {
    sandbox.command("own-node", "cat >&2");
    await serve({
      async run(context) {
        context.printError(await context.input());
        await new Promise((written) => setImmediate(written));
        server?.closeAllConnections();
      },
    });
    sandbox.write("piped", `printf '%s\\n' 'a $b \\n' end | '${sandbox.path("wait")}' web -`);

    expect((await sandbox.run(sandbox.path("piped"), [])).stderr).toBe("a $b \\n\nend\na $b \\n\nend");
  });

  it("runs in its own process if the launcher is not running", async () => {
    expect(await run("web")).toMatchObject({ code: 7, stderr: ALONE });
  });

  it("runs in its own process if the launcher declines", async () => {
    await serve({ isHosted: (_, [name]) => name !== "web" });

    expect(await run("web")).toMatchObject({ code: 7, stderr: ALONE });
    expect(await run("other")).toMatchObject({ code: 0, stderr: "" });
  });

  it("runs again in its own process if the launcher exits meanwhile", async () => {
    await serve({ run: () => new Promise(() => server?.closeAllConnections()) });

    expect(await run("web")).toMatchObject({ code: 7, stderr: ALONE });
  });
});
