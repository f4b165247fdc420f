import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, statSync } from "node:fs";
import type { Socket } from "node:net";
import type { Connection } from "ssh2";
import type { ProvisionerInputs } from "../../../../lib/contracts/provisioner-inputs";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { eventually, Sandbox } from "../../../rootfs/sandbox";
import { SshServer } from "./ssh-server";
import { accessTo, environmentFor, runProvisioner, provisionerBundle } from "./support";

/** Runs the step for each name at once, as Terraform does; `+` waits for those before it. */
const TERRAFORM = `failed=0; pids=()
finish() { for pid in "\${pids[@]}"; do wait "$pid" || failed=1; done; pids=(); }
for name; do
  if [[ $name == + ]]; then finish; continue; fi
  TERRAFORM_PID=$$ CDKTF_MESOS_STEP=\${CDKTF_MESOS_STEP//NAME/$name} "$NODE" "$BUNDLE" & pids+=($!)
done
finish; exit $failed`;

let sandbox: Sandbox;
let server: SshServer;
const folders: string[] = [];
const isTidy = () => !folders.some((folder) => existsSync(folder));

beforeEach(async () => {
  sandbox = new Sandbox();
  sandbox.command("sudo", "exit 1");
  sandbox.write("terraform", TERRAFORM);
  sandbox.write("key", makeKeyPair("").private, 0o600);
  server = await new SshServer(sandbox).listen();
});

afterEach(async () => {
  await eventually(isTidy);
  server.close();
  sandbox.remove();
});

const access = (record = "i-1", key = sandbox.path("key")) =>
  accessTo(key, [`127.0.0.1/${record}`], { port: server.port, timeoutSec: "60" });
const names = (count: number) => Array.from({ length: count }, (_, number) => `web${number}`);
const done = () => readdirSync(sandbox.path("there")).sort();

function deploy(steps: string[], more: Partial<ProvisionerInputs["on-node"]> = {}, env = {}) {
  const input = { access: access(), before: ["touch NAME"], files: [], after: [], ...more };
  const { pid, ended } = sandbox.start(sandbox.path("terraform"), steps, {
    ...environmentFor("on-node", input),
    NODE: process.execPath,
    BUNDLE: provisionerBundle(),
    ...env,
  });
  folders.push(`/tmp/cdktf-mesos-ssh-${process.getuid?.()}-${pid}`);
  return ended;
}

describe("the steps of a deploy, with the real ssh", () => {
  it("share one login among eight, and leave neither a connection nor a file", async () => {
    expect(await deploy(names(12), { after: ["sleep 1"] })).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(done()).toEqual(names(12).sort());
    // two steps that come at the very same moment may both log in
    expect(server.logins).toBeLessThanOrEqual(4);
    await eventually(() => server.open.size === 0 && isTidy());
  });

  it("keep the connection for later ones", async () => {
    expect(await deploy(["a", "+", "b", "+", "c"])).toMatchObject({ code: 0, stderr: "" });
    expect(server.logins).toBe(1);
  });

  it("log in by themselves if sshd allows one session on a connection", async () => {
    server.maxSessions = 1;
    const after = ["until [ -e web0 -a -e web1 -a -e web2 ]; do sleep 0.1; done"];

    expect(await deploy(names(3), { after })).toMatchObject({ code: 0, stderr: "" });
    expect(server.logins).toBe(3);
  });

  it.each([
    ["is closed", (connection: Connection) => connection.end()],
    [
      "is reset",
      (connection: Connection) => (connection as unknown as { _sock: Socket })._sock.resetAndDestroy(),
    ],
  ])("log in again if the connection %s during a command", async (_, breakIt) => {
    server.onCommand = (_, connection) => {
      if (server.logins === 1) void eventually(() => done().includes("a")).then(() => breakIt(connection));
    };

    expect(
      await deploy(["a"], { after: ["mkdir first 2>/dev/null || exit 0", "cat >/dev/null", "sleep 5"] }),
    ).toMatchObject({ code: 0 });
    expect(server.logins).toBe(2);
  });

  it("borrow the command's connection only for the same key, and only while it lives", async () => {
    const [socket, key] = [sandbox.path("s"), sandbox.path("key")];
    const record = sandbox.write(".cdktf-mesos/known_hosts.d/i-1", `i-1 ${server.hostKey.public}\n`);
    const options = ["-oHostKeyAlias=i-1", `-oUserKnownHostsFile=${record}`, `-p${server.port}`];
    const master = spawn("ssh", ["-Fnone", "-MN", "-S", socket, "-i", key, ...options, "ubuntu@127.0.0.1"]);
    await eventually(() => existsSync(socket));
    const list = sandbox.write(
      "logins",
      `${[socket, "127.0.0.1", "i-1", "ubuntu", server.port, "~/key"].join("\t")}\n`,
    );
    const loginsAfter = async (file: string) => {
      const env = { CDKTF_MESOS_SSH_LOGINS: list };
      expect(await deploy(["a"], { access: access("i-1", file) }, env)).toMatchObject({
        code: 0,
        stderr: "",
      });
      return server.logins;
    };

    expect(await loginsAfter(key)).toBe(1);
    expect(await loginsAfter(sandbox.write("new", makeKeyPair("").private, 0o600))).toBe(2);
    master.kill("SIGKILL");
    await once(master, "exit");
    expect(await loginsAfter(key)).toBe(3);
  });

  it("check the host key again in the next deploy", async () => {
    expect(await deploy(["a"])).toMatchObject({ code: 0 });
    const { port } = server;
    server.close();
    server = await new SshServer(sandbox).listen(port);

    expect(await deploy(["b"])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("i-1 has a different host key"),
    });
    expect(done()).toEqual(["a"]);
  });
});

describe("on-node", () => {
  function upload(before: string) {
    const source = sandbox.write("files/bin/a b", "E\n\0ü", 0o777);
    sandbox.write("files/.empty", "");
    return deploy(["a"], {
      before: [before],
      files: [
        { destination: "up", source: sandbox.path("files") },
        { destination: "up/lib/c", source },
      ],
      after: ["cd .cdktf-mesos/up", "cat bin/* .empty lib/c", "exit 7"],
    });
  }

  it("uploads folders and files between its commands, also after a broken connection", async () => {
    server.onCommand = (_, connection) => void (server.logins === 1 && connection.end());

    expect(await upload("cat; echo first")).toMatchObject({ code: 1, stdout: "first\nE\n\0üE\n\0ü\n" });
    expect(readdirSync(sandbox.path("there/.cdktf-mesos"))).toEqual(["up"]);
    expect(statSync(sandbox.path("there/.cdktf-mesos/up/lib/c")).mode & 0o133).toBe(0);
  });

  it.each([
    ["cannot be written", "mkdir -p .cdktf-mesos/up/lib/c", "Is a directory"],
    ["ends early", 'scp() { head -n 1 | command scp "$@"; }', "the upload has failed"],
  ])("stops if an upload %s", async (_, before, message) => {
    expect(await upload(before)).toMatchObject({ code: 1, stdout: expect.stringContaining(message) });
  });
});

describe("a new host that ~/.ssh/known_hosts knows", () => {
  const check = (input = access("web")) => runProvisioner(sandbox, "check-host-keys", { access: input });
  const know = (key: string) => sandbox.write(".ssh/known_hosts", `[127.0.0.1]:${server.port} ${key}\n`);
  const OTHER = makeKeyPair("").public;

  it.each([false, true])(
    "is refused with another key before any login, until that file is corrected; hashed: %s",
    async (isHashed) => {
      const file = know(OTHER);
      if (isHashed) execFileSync("ssh-keygen", ["-H", "-f", file], { stdio: "ignore" });
      const refused = {
        stderr: expect.stringMatching(/^web has a different .*\.ssh\/known_hosts.*accept-host-key web\n$/s),
      };

      expect(await check()).toMatchObject({ code: 1, ...refused });
      expect(await deploy(["a"], { access: access("web") })).toMatchObject({ code: 1, ...refused });
      expect(server.logins).toBe(0);

      know(server.hostKey.public);
      expect(await check()).toEqual({ code: 0, stdout: "", stderr: "" });
      expect(sandbox.read(".cdktf-mesos/known_hosts.d/web")).toContain(server.hostKey.public.split(" ")[1]);
    },
  );

  it("is refused as a bastion too", async () => {
    know(OTHER);
    const { code, stderr } = await check({ ...access(), bastion: { host: "127.0.0.1", port: server.port } });

    expect([code, server.logins]).toEqual([1, 0]);
    expect(stderr).toContain(`accept-host-key 127.0.0.1:${server.port}`);
  });

  it("is accepted on AWS, where addresses are used again, and if it has a record", async () => {
    know(OTHER);
    sandbox.write(".cdktf-mesos/known_hosts.d/web", `web ${server.hostKey.public}\n`);

    expect([(await check(access("i-0abc"))).code, (await check()).code]).toEqual([0, 0]);
  });
});
