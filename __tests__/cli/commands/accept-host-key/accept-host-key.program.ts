import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Server } from "ssh2";
import { outputOf } from "../../../../simulation/project/command-run";
import { accessTo, environmentFor, provisionerBundle } from "../../../client/cluster/provisioners/support";

const ROOT = join(__dirname, "../../../..");

describe("accept-host-key, with the real ssh and no deployed cluster", () => {
  let home: string;
  let host: { port: string; logins: string[] };
  let bastion: typeof host;
  const servers: Server[] = [];
  const records = (name = "") => join(home, ".cdktf-mesos/known_hosts.d", name);
  const line = (key: string) => `web ${fs.readFileSync(join(home, `${key}.pub`), "utf8").trim()}\n`;
  const recorded = () => fs.readFileSync(records("web"), "utf8");
  const fingerprint = (key: string) =>
    String(execFileSync("ssh-keygen", ["-lf", join(home, key)])).split(" ")[1] as string;

  function run(args: string[], more = {}) {
    const env = { PATH: process.env.PATH, HOME: home, ...more };
    return outputOf(spawn("env", args, { cwd: home, env, stdio: ["ignore", "pipe", "pipe"] }));
  }
  const accept = (...args: string[]) =>
    run([process.execPath, join(ROOT, "tools/bin/cdktf-mesos.js"), "accept-host-key", ...args]);
  const acceptWeb = (...args: string[]) => accept("web", "--address", `127.0.0.1:${host.port}`, ...args);

  function checkWeb(via?: { host: string; port: string }) {
    const access = accessTo(join(home, "user"), ["127.0.0.1/web"], {
      user: "me",
      port: host.port,
      timeoutSec: "0",
      bastion: via,
    });
    return run([process.execPath, provisionerBundle()], environmentFor("check-host-keys", { access }));
  }

  /** A server on which every command succeeds, and which forwards connections to the host. */
  async function serve(...keys: string[]): Promise<typeof host> {
    const logins: string[] = [];
    const server = new Server({ hostKeys: keys.map((key) => fs.readFileSync(join(home, key))) }, (client) => {
      client.on("error", () => undefined);
      client.on("authentication", (login) => {
        if (login.method === "none") return login.reject(["publickey"]);
        logins.push(login.username);
        login.accept();
      });
      client.on("session", (session) =>
        session().on("exec", (start) => {
          const channel = start();
          channel.exit(0);
          channel.end("cdktf-mesos: begin\n");
        }),
      );
      client.on("tcpip", (open) => {
        const [channel, socket] = [open(), connect(Number(host.port), "127.0.0.1")];
        channel.pipe(socket.on("error", () => undefined)).pipe(channel);
        client.on("close", () => socket.destroy());
      });
    });
    servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return { port: String((server.address() as AddressInfo).port), logins };
  }

  beforeAll(async () => {
    home = fs.mkdtempSync(join(tmpdir(), "host-key-"));
    for (const [name, type] of Object.entries({
      old: "ed25519",
      new: "ed25519",
      other: "ecdsa",
      jump: "ecdsa",
      user: "ecdsa",
    }))
      execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", "", "-f", join(home, name)]);
    fs.mkdirSync(records(), { recursive: true });
    [host, bastion] = [await serve("new", "other"), await serve("jump")];
  });
  beforeEach(() => fs.writeFileSync(records("web"), line("old")));
  afterAll(() => {
    for (const server of servers) server.close();
    fs.rmSync(home, { recursive: true });
  });

  it("shows both fingerprints and how to check them, and neither logs in nor accepts without confirmation", async () => {
    const { code, output } = await acceptWeb();

    expect(output).toContain(`old: ${fingerprint("old")} (ED25519)\n  new: ${fingerprint("new")} (ED25519)`);
    expect(output).toContain("ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub");
    expect([code, recorded(), host.logins]).toEqual([2, line("old"), []]);
  });

  it("refuses a machine with another fingerprint", async () => {
    const { code, output } = await acceptWeb("--fingerprint", fingerprint("old"));

    expect(output).toContain(`web must have ${fingerprint("old")}, got ${fingerprint("new")}`);
    expect([code, recorded()]).toEqual([2, line("old")]);
  });

  it("records only the key with the fingerprint, of any type, and can be repeated", async () => {
    expect(await acceptWeb("--fingerprint", fingerprint("other"))).toMatchObject({ code: 0 });
    expect(await acceptWeb()).toMatchObject({
      code: 0,
      output: expect.stringContaining("has the recorded host key"),
    });
    expect(recorded()).toBe(line("other"));
  });

  it("works as a failed deploy advises, for a bastion and the machine behind it", async () => {
    const jump = `127.0.0.1:${bastion.port}`;
    fs.writeFileSync(records(jump), line("old").replace("web", jump));
    const check = () => checkWeb({ host: "127.0.0.1", port: bastion.port });

    for (const [name, key] of Object.entries({ [jump]: "jump", web: "new" })) {
      expect((await check()).output).toContain(`npx cdktf-mesos accept-host-key ${name}`);
      bastion.logins.length = 0;
      expect(await accept(name, "--fingerprint", fingerprint(key))).toMatchObject({ code: 0 });
    }

    expect(bastion.logins).toContain("me");
    expect(await check()).toMatchObject({ code: 0 });
  });

  it("overrules ~/.ssh/known_hosts for a new host, also after the host was cleaned", async () => {
    const known = join(home, ".ssh/known_hosts");
    fs.mkdirSync(join(home, ".ssh"), { recursive: true });
    fs.writeFileSync(known, line("old").replace("web", `[127.0.0.1]:${host.port}`));
    fs.rmSync(records("web"));
    try {
      expect((await checkWeb()).output).toContain("npx cdktf-mesos accept-host-key web");
      expect(await accept("web")).toMatchObject({
        code: 2,
        output: expect.stringContaining(`old: ${fingerprint("old")}`),
      });
      expect(await accept("web", "--fingerprint", fingerprint("new"))).toMatchObject({ code: 0 });
      fs.rmSync(records("web"));

      expect(await checkWeb()).toMatchObject({ code: 0 });
    } finally {
      for (const file of [known, records(".accepted")]) fs.rmSync(file, { recursive: true, force: true });
    }
  });

  it("is the first step of recover, for which --auto-approve confirms no key", async () => {
    const machine = { host: "127.0.0.1", instance_id: "web" };
    const login = { urls: [], ssh_user: "me", ssh_port: host.port, key_file: join(home, "user") };
    const value = { ...login, name: "blog", path: "home/Mesos", masters: [machine], agents: [machine] };
    const removal = { "//": { metadata: { path: "home/Mesos/AgentRemoval" } } };
    const files = {
      "manifest.json": { stacks: { home: { name: "home", dependencies: [], annotations: [] } } },
      "stacks/home/cdk.tf.json": {
        "//": { mesos: { "home/Mesos": { name: "blog" } } },
        resource: { terraform_data: { Mesos_AgentRemoval_00000000: removal } },
        output: { mesos_cluster_blog_00000000: { value } },
      },
    };
    fs.mkdirSync(join(home, "cdktf.out/stacks/home"), { recursive: true });
    for (const [name, json] of Object.entries(files))
      fs.writeFileSync(join(home, "cdktf.out", name), JSON.stringify(json));
    const recover = (...keys: string[]) =>
      run([
        ...[
          process.execPath,
          join(ROOT, "tools/bin/cdktf-mesos.js"),
          "recover",
          "--skip-synth",
          "--auto-approve",
        ],
        ...keys.flatMap((key) => ["--fingerprint", fingerprint(key)]),
      ]);
    host.logins.length = 0;

    expect(await recover()).toMatchObject({
      code: 2,
      output: expect.stringContaining("pass it with --fingerprint"),
    });
    expect(recorded()).toBe(line("old"));
    expect((await recover("other", "jump")).output).toContain(
      `got ${fingerprint("jump")}, which none has shown`,
    );
    expect([recorded(), host.logins]).toEqual([line("other"), []]);

    // It also asks about a new host whose key differs from the user's.
    fs.rmSync(records("web"));
    fs.mkdirSync(join(home, ".ssh"), { recursive: true });
    fs.writeFileSync(join(home, ".ssh/known_hosts"), line("old").replace("web", `[127.0.0.1]:${host.port}`));
    const { output } = await recover();
    await recover("new", "jump");
    fs.rmSync(join(home, ".ssh/known_hosts"));
    expect([output, recorded(), host.logins]).toEqual([
      expect.stringContaining(`old: ${fingerprint("old")}`),
      line("new"),
      [],
    ]);
  });

  it("refuses a name that leads out of the folder of records", async () => {
    const { code, output } = await accept("../web", "--address", `127.0.0.1:${host.port}`);

    expect([code, output]).toEqual([2, expect.stringContaining('got "../web"')]);
  });
});
