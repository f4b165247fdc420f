import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, statSync } from "node:fs";
import type { AddressInfo, Socket } from "node:net";

import { type Connection, Server } from "ssh2";

import { makeKeyPair } from "../../tools/simulation/aws/account/key-pair";
import { eventually, Sandbox, shipped } from "./sandbox";

const SCRIPT = shipped("mesos/ssh/local-scripts/bin/start-service");

/** Runs the script for each name at once, as Terraform does; `+` waits for those before it. */
const TERRAFORM = `failed=0; pids=()
finish() { for pid in "\${pids[@]}"; do wait "$pid" || failed=1; done; pids=(); }
for name; do
  if [[ $name == + ]]; then finish; continue; fi
  TERRAFORM_PID=$$ DEFINITIONS="of $name" bash '${SCRIPT}' "$name" 20261221120000 600 & pids+=($!)
done
finish; exit $failed`;

describe("the steps of a deploy, with the real ssh", () => {
  let sandbox: Sandbox;
  let server: Server;
  let hostKey: string;
  let [logins, maxSessions] = [0, 0];
  let onCommand: (command: string, connection: Connection) => void;
  const open = new Set<Connection>();
  const folders: string[] = [];
  const isTidy = () => !folders.some((folder) => existsSync(folder));

  function serve(connection: Connection): void {
    let sessions = 0;
    open.add(connection);
    connection.on("error", () => undefined).on("close", () => open.delete(connection));
    connection.on("authentication", (context) =>
      context.method === "publickey" ? context.accept() : context.reject(),
    );
    connection.on("ready", () => logins++);
    connection.on("session", (accept, reject) => {
      if (sessions >= maxSessions) return void reject();
      sessions++;
      accept().on("exec", (start, _, { command }) => {
        const channel = start();
        const env = { HOME: sandbox.path("there"), PATH: `${sandbox.path("bin")}:${process.env.PATH}` };
        const child = spawn("sh", ["-c", command], { cwd: env.HOME, env });
        channel.pipe(child.stdin.on("error", () => undefined));
        child.stdout.pipe(channel, { end: false });
        child.stderr.pipe(channel.stderr, { end: false });
        child.on("close", (code) => {
          sessions--;
          channel.exit(code ?? 1);
          channel.end();
        });
        onCommand(command, connection);
      });
    });
  }

  async function listen(port: number): Promise<void> {
    server = new Server({ hostKeys: [hostKey] }, serve).listen(port, "127.0.0.1");
    await once(server, "listening");
  }

  beforeEach(async () => {
    sandbox = new Sandbox();
    [logins, maxSessions, hostKey, onCommand] = [0, 10, makeKeyPair("").private, () => undefined];
    sandbox.command("sudo", 'exec "$@"');
    sandbox.write("terraform", TERRAFORM);
    sandbox.write("key", makeKeyPair("").private, 0o600);
    const install = '[ -e "$HOME/$1.installed" ] || mv "$2" "$HOME/$1.installed"';
    sandbox.write("there/bin/install-service", `#!/bin/sh\n${install}\n`, 0o755);
    sandbox.write("there/bin/wait-service", "#!/bin/sh\nsleep 1\n", 0o755);
    for (const name of ["next-generation", "begin-update"])
      sandbox.write(`there/bin/${name}`, "#!/bin/sh\n", 0o755);
    await listen(0);
  });

  afterEach(async () => {
    // the sandbox would kill the process that removes the folder
    await eventually(isTidy);
    for (const connection of open) connection.end();
    server.close();
    sandbox.remove();
  });

  const port = () => (server.address() as AddressInfo).port;
  const names = (count: number) => Array.from({ length: count }, (_, number) => `web${number}`);
  const installed = (list: string[]) => list.map((name) => sandbox.read(`there/${name}.installed`));

  function deploy(steps: string[], env: Record<string, string> = {}) {
    const { pid, ended } = sandbox.start(sandbox.path("terraform"), steps, {
      SSH_HOSTS: "127.0.0.1/i-1",
      SSH_USER: "ubuntu",
      SSH_PORT: `${port()}`,
      SSH_KEY_FILE: sandbox.path("key"),
      SSH_TIMEOUT_SEC: "60",
      LAUNCHER_ROOT: sandbox.path("there"),
      ...env,
    });
    folders.push(`/tmp/cdktf-mesos-ssh-${process.getuid?.()}-${pid}`);
    return ended;
  }

  it("share one login among eight, and leave neither a connection nor a file", async () => {
    const { code, stderr } = await deploy(names(12));

    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(installed(names(12))).toEqual(names(12).map((name) => `of ${name}`));
    // two steps that come at the very same moment may both log in
    expect(logins).toBeLessThanOrEqual(4);
    await eventually(() => open.size === 0 && isTidy());
  });

  it("keep the connection for later ones", async () => {
    expect(await deploy(["a", "+", "b", "+", "c"])).toMatchObject({ code: 0, stderr: "" });
    expect(logins).toBe(1);
  });

  it("log in by themselves if sshd allows one session on a connection", async () => {
    maxSessions = 1;

    expect(await deploy(names(3))).toMatchObject({ code: 0, stderr: "" });
    expect(installed(names(3))).toEqual(names(3).map((name) => `of ${name}`));
    expect(logins).toBeGreaterThan(1);
  });

  it("log in again if the connection breaks", async () => {
    onCommand = (command, connection) => void (logins === 1 && command.includes("cat >") && connection.end());

    expect(await deploy(["a", "+", "b"])).toMatchObject({ code: 0 });
    expect(installed(["a", "b"])).toEqual(["of a", "of b"]);
    expect(logins).toBe(2);
  });

  it.each([
    ["is closed", (connection: Connection) => connection.end()],
    [
      "is reset",
      (connection: Connection) => (connection as unknown as { _sock: Socket })._sock.resetAndDestroy(),
    ],
  ])("wait again if it %s during the wait, and undo nothing", async (_, breakIt) => {
    sandbox.write("there/bin/wait-service", '#!/bin/sh\ntouch "$HOME/waits"; sleep 2\n', 0o755);
    onCommand = (command, connection) => {
      if (logins > 1 || !command.includes("install-service")) return;
      void eventually(() => existsSync(sandbox.path("there/waits"))).then(() => breakIt(connection));
    };

    expect(await deploy(["a"])).toMatchObject({ code: 0 });
    expect(logins).toBe(2);
  });

  describe("if Terraform has uploaded nothing", () => {
    beforeEach(() => {
      sandbox.write(
        "there/bin/install-service",
        '#!/bin/sh\n[ "$2" = - ] && cat >"$HOME/$1.installed"\n',
        0o755,
      );
      sandbox.write("terraform", `export ONLY_DEFINITIONS=yes; ${TERRAFORM}`);
    });

    it("record the host keys once, and need two sessions each", async () => {
      const commands: string[] = [];
      onCommand = (command) =>
        void commands.push(/ssh_host_|next-generation|install-service/.exec(command)?.[0] ?? command);

      expect(await deploy(["a", "+", "b"])).toMatchObject({ code: 0, stderr: "" });
      expect(installed(["a", "b"])).toEqual(["of a\nend\n", "of b\nend\n"]);
      expect(commands).toEqual([
        "ssh_host_",
        "next-generation",
        "install-service",
        "next-generation",
        "install-service",
      ]);
    });

    it("begin an update and install routes in those two sessions", async () => {
      let sessions = 0;
      onCommand = (command) => void (command.includes("ssh_host_") || sessions++);
      const ROUTES = '{"page":"$HOME \\n %s \' "}';
      sandbox.write("there/bin/next-generation", "#!/bin/sh\necho 20300101000000\n", 0o755);
      sandbox.write(
        "there/bin/install-service",
        '#!/bin/sh\necho "$3" | cat - "$2" "${2%json}routes" >a.installed\n',
        0o755,
      );

      expect(await deploy(["a"], { ROUTES, MESOS_APPLICATION: "shop today a=1" })).toMatchObject({
        code: 0,
        stderr: "",
      });
      expect([sessions, ...installed(["a"])]).toEqual([2, `20300101000000\nof a${ROUTES}`]);
    });

    it("upload secrets from files, in no argument or variable", async () => {
      // too large for either
      const value = "a\0\n".repeat(40_000);
      const SECRET_FILES = `${sandbox.write("one", value)} "file 1"\n${sandbox.write("two", "")} "a\\"b"`;
      sandbox.write("there/bin/install-service", '#!/bin/sh\nmv "${2%json}secrets" secrets\n', 0o755);

      expect(await deploy(["a"], { ROUTES: "{}", SECRET_FILES })).toMatchObject({
        code: 0,
        stdout: "",
        stderr: "",
      });
      expect(JSON.parse(sandbox.read("there/secrets"))).toEqual({ "file 1": btoa(value), 'a"b': "" });
      expect(statSync(sandbox.path("there/secrets")).mode & 0o777).toBe(0o600);
      expect(await deploy(["a"], { SECRET_FILES: `missing "A"\n${SECRET_FILES}` })).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('the secret "A" cannot be read'),
      });
    });

    it("keep secrets out of a trace", async () => {
      const SECRET_FILES = `${sandbox.write("one", "hunter2")} "A"`;
      sandbox.write("there/bin/install-service", "#!/bin/sh\n", 0o755);
      const { code, stderr } = await deploy(["a"], { SECRET_FILES, SHELLOPTS: "xtrace" });

      expect([code, stderr.includes("+ attach_files")]).toEqual([0, true]);
      expect(stderr).not.toContain(btoa("hunter2"));
    });

    it("install no part of the definitions", async () => {
      sandbox.command("sync", 'truncate -s 2 "$1"');

      expect(await deploy(["a"], { ROUTES: "{}" })).toMatchObject({
        code: 1,
        stderr: "a: the uploaded definition is damaged; deploy again\n",
      });
    });

    it("undo nothing if the installation fails", async () => {
      sandbox.write("there/bin/install-service", "#!/bin/sh\necho refused >&2; exit 1\n", 0o755);

      expect(await deploy(["a"])).toMatchObject({ code: 1, stderr: "refused\n" });
    });
  });

  it("check the host key again in the next deploy", async () => {
    expect(await deploy(["a"])).toMatchObject({ code: 0 });
    const same = port();
    // connections that are open stay so
    server.close();
    hostKey = makeKeyPair("").private;
    await listen(same);

    expect(await deploy(["b"])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("i-1 has a different host key"),
    });
    expect(existsSync(sandbox.path("there/.cdktf-mesos/b.json"))).toBe(false);
  });
});
