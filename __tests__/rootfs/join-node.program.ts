import { createHash, createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, renameSync, rmSync } from "node:fs";

import { NodeSandbox } from "./node-sandbox";

const SECRETS = "etc/cdktf-mesos/secrets";
const OF_AGENTS = ["WEAVE_PASSWORD", "MESOS_AGENT_SECRET", "MESOS_OPERATOR_SECRET"];
const OF_MASTERS = [...OF_AGENTS, "ZOOKEEPER_SECRET", "MESOS_LAUNCHER_SECRET"];

function secret(name: string, cluster = "demo"): string {
  return createHash("sha256").update(`${name}:${cluster}`).digest("hex");
}

/** The middle of a key as PEM has it in each of its forms: where it begins among bytes decides its letters. */
function keyTexts(hex: string): string[] {
  return [0, 1, 2].map((before) =>
    Buffer.from("00".repeat(before) + hex.slice(2), "hex")
      .toString("base64")
      .slice(4, 40),
  );
}

describe("join-node", () => {
  let sandbox: NodeSandbox;

  afterEach(() => sandbox.remove());

  function machine(role: "master" | "agent"): void {
    sandbox = new NodeSandbox(role);
    sandbox.settings();
    sandbox.command("node", "echo v18.19.0");
    sandbox.command("dnsmasq", "true");
    sandbox.program("opt/cdktf-mesos-node/node", "");
    for (const name of ["mesos", "weaveImages", "zooKeeper"])
      sandbox.write(`var/lib/cdktf-mesos/artifacts/${name}`, "onImage\n");
    sandbox.command("mesos-agent", "echo '  --jwt_secret_key=VALUE'");
  }

  function handOver(values: Record<string, string>): string {
    const lines = Object.entries(values).map(([key, value]) => `${key}="${value}"\n`);
    return sandbox.write("home/join.env", lines.join(""));
  }

  function ofRole(cluster?: string): Record<string, string> {
    const names = sandbox.role === "master" ? OF_MASTERS : OF_AGENTS;
    return Object.fromEntries(names.map((name) => [name, secret(name, cluster)]));
  }

  const join = (values = ofRole()) => sandbox.node("join-node", handOver(values));
  const json = (name: string) => JSON.parse(sandbox.machineWords(sandbox.read(`${SECRETS}/${name}`)));

  it("gives a master its files", async () => {
    machine("master");

    expect(await join()).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(sandbox.read(`${SECRETS}/weave`)).toBe(`WEAVE_PASSWORD="${secret("WEAVE_PASSWORD")}"\n`);
    expect(sandbox.read(`${SECRETS}/zk-url`)).toBe(
      `zk://mesos:${secret("ZOOKEEPER_SECRET")}@10.0.0.4:2181,10.0.0.20:2181,10.0.0.36:2181/mesos`,
    );
    expect(json("credentials.json")).toEqual({
      credentials: [
        { principal: "agent", secret: secret("MESOS_AGENT_SECRET") },
        { principal: "launcher", secret: secret("MESOS_LAUNCHER_SECRET") },
        { principal: "operator", secret: secret("MESOS_OPERATOR_SECRET") },
      ],
    });
    expect(sandbox.read(`${SECRETS}/launcher-secret`)).toBe(secret("MESOS_LAUNCHER_SECRET"));
    expect(sandbox.read(`${SECRETS}/curl`)).toBe(`user = "operator:${secret("MESOS_OPERATOR_SECRET")}"\n`);
    expect(Object.keys(sandbox.snapshot(SECRETS)).sort()).toEqual(
      [
        ...["credentials.json", "curl", "joined", "launcher-secret"],
        ...["tls.env", "tls.pem", "weave", "zk-url"],
      ].map((name) => `${SECRETS}/${name}`),
    );
  });

  it("follows the artifact lock before it takes any secret, and not again once it has joined", async () => {
    machine("agent");
    sandbox.program("opt/cdktf-mesos/bin/follow-lock", 'echo "following ${WEAVE_PASSWORD:-without secrets}"');

    expect(await join()).toMatchObject({ code: 0, stdout: "following without secrets\n" });
    expect(await join()).toMatchObject({ code: 0, stdout: "" });
  });

  it("installs Node on an agent whose boot has not", async () => {
    machine("agent");
    sandbox.program("opt/cdktf-mesos/bin/install-node", "echo installing");
    rmSync(sandbox.path("opt/cdktf-mesos-node"), { recursive: true });

    expect(await join()).toMatchObject({ code: 0, stdout: "installing\n" });
  });

  it("gives an agent its files, and none of a master's secrets", async () => {
    machine("agent");
    await join();

    expect(json("agent-credential.json")).toEqual({
      principal: "agent",
      secret: secret("MESOS_AGENT_SECRET"),
    });
    expect(json("http-credentials.json")).toEqual({
      credentials: [{ principal: "operator", secret: secret("MESOS_OPERATOR_SECRET") }],
    });
    expect(json("docker.json")).toEqual({ auths: {} });
    expect(sandbox.read(`${SECRETS}/joined`)).toBe("0a:57:0a:00:01:07");
    expect(Object.keys(sandbox.snapshot(SECRETS)).sort()).toEqual(
      [
        "agent-credential.json",
        "curl",
        "docker.json",
        "http-credentials.json",
        "joined",
        "tls.env",
        "tls.pem",
        "weave",
      ].map((name) => `${SECRETS}/${name}`),
    );
  });

  it("gives an agent the registry logins that were uploaded", async () => {
    machine("agent");
    const accounts = { auths: { "https://index.docker.io/v1/": { auth: "dTpw" } } };
    await join({ ...ofRole(), REGISTRY_AUTH_JSON: Buffer.from(JSON.stringify(accounts)).toString("base64") });

    expect(json("docker.json")).toEqual(accounts);
  });

  describe("with the key of an authority", () => {
    const TLS = `${SECRETS}/tls.pem`;
    const withTls = (authority = "demo") => ({
      ...ofRole(),
      TLS_AUTHORITY_KEY: secret("TLS_AUTHORITY_KEY", authority),
    });
    /** Certificates of the file: the machine's own, and the authority's. */
    const certificates = () =>
      (sandbox.read(TLS).match(/-----BEGIN CERTIFICATE-----[^]+?-----END CERTIFICATE-----\n/g) ?? []).map(
        (text) => new X509Certificate(text),
      );

    it("makes a certificate for the address of the node", async () => {
      machine("agent");

      expect(await join(withTls())).toEqual({ code: 0, stdout: "", stderr: "" });
      const [own, authority] = certificates() as [X509Certificate, X509Certificate];
      expect(own.subjectAltName).toBe("IP Address:10.0.1.7");
      expect(own.checkPrivateKey(createPrivateKey(sandbox.read(TLS)))).toBe(true);
      expect([own.ca, authority.ca]).toEqual([false, true]);
      expect([own.verify(authority.publicKey), authority.verify(authority.publicKey)]).toEqual([true, true]);
      expect(Date.parse(own.validTo) - Date.now()).toBeGreaterThan(3649 * 86_400_000);
    });

    it.each(["master", "agent"] as const)(
      "starts nothing on the %s if its Mesos was built without TLS",
      async (role) => {
        machine(role);
        sandbox.command("mesos-agent", "echo '  --work_dir=VALUE'");

        expect(await join(withTls())).toMatchObject({
          code: 1,
          stderr: expect.stringContaining("'artifacts.mesos' must be built with TLS"),
        });
        expect(sandbox.calls("systemctl")).toEqual([]);
        expect(await join()).toMatchObject({ code: 0 });
      },
    );

    it("keeps nothing of that key, and puts it into no argument", async () => {
      machine("master");
      for (const name of ["openssl", "basenc"])
        sandbox.command(name, `exec /usr/bin/env PATH=/usr/bin:/bin ${name} "$@"`);
      await join(withTls());

      const { TLS_AUTHORITY_KEY: key } = withTls();
      const said = [...sandbox.calls("openssl"), ...sandbox.calls("basenc")].flat().join(" ");
      expect(said).toContain("genpkey");
      const kept = Object.values(sandbox.snapshot("etc", "run", "var", "home")).join("\n");
      for (const form of [key.slice(2), ...keyTexts(key)])
        expect((said + kept).replace(/\n/g, "").toLowerCase()).not.toContain(form.toLowerCase());
    });

    it("shares one certificate authority with its cluster, and not with another", async () => {
      const found: X509Certificate[][] = [];
      for (const [role, authority] of [
        ["master", "demo"],
        ["agent", "demo"],
        ["agent", "other"],
      ] as const) {
        machine(role);
        await join(withTls(authority));
        found.push(certificates());
        if (found.length < 3) sandbox.remove();
      }
      const key = ([, authority]: X509Certificate[] = []) => (authority as X509Certificate).publicKey;

      expect(found[1]?.[0]?.verify(key(found[0]))).toBe(true);
      expect(found[2]?.[0]?.verify(key(found[0]))).toBe(false);
    });

    it("configures Mesos and curl to use it", async () => {
      machine("agent");
      await join(withTls());

      expect(sandbox.machineWords(sandbox.read(`${SECRETS}/tls.env`))).toBe(
        [
          "LIBPROCESS_SSL_ENABLED=true",
          `LIBPROCESS_SSL_KEY_FILE=/${TLS}`,
          `LIBPROCESS_SSL_CERT_FILE=/${TLS}`,
          `LIBPROCESS_SSL_CA_FILE=/${TLS}`,
          "LIBPROCESS_SSL_REQUIRE_CLIENT_CERT=true",
          "LIBPROCESS_SSL_VERIFY_IPADD=true",
          "LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME=openssl",
          "LIBPROCESS_SSL_CIPHERS=ECDHE-ECDSA-AES256-GCM-SHA384",
          "MESOS_HTTP_COMMAND_EXECUTOR=true",
          "MESOS_HTTP_EXECUTOR_DOMAIN_SOCKETS=true",
          "MESOS_DOMAIN_SOCKET_LOCATION=systemd:executors",
          "",
        ].join("\n"),
      );
      expect(sandbox.machineWords(sandbox.read(`${SECRETS}/curl`))).toBe(
        `user = "operator:${secret("MESOS_OPERATOR_SECRET")}"\n` +
          `proto-default = "https"\ncacert = "/${TLS}"\ncert = "/${TLS}"\n`,
      );
    });

    it("keeps its certificate while it is valid, and restarts the services that use TLS when it changes", async () => {
      machine("agent");
      await join(withTls());
      const before = sandbox.read(TLS);
      await join(withTls());
      expect(sandbox.read(TLS)).toBe(before);
      await join(withTls("other"));
      expect(sandbox.read(TLS)).not.toBe(before);
      await join();

      expect(sandbox.read(TLS)).toBe("");
      expect(sandbox.calls("systemctl").filter(([verb]) => verb === "try-restart")).toEqual([
        ["try-restart", "--no-block", "mesos-agent"],
        ["try-restart", "--no-block", "mesos-agent", "mesos-agent"],
      ]);
    });

    it("makes a new one for another address, and a month before the old one ends", async () => {
      machine("master");
      await join(withTls());
      const first = sandbox.read(TLS);
      sandbox.settings({ NODE_ADDRESS: "10.0.0.36" });
      await join(withTls());
      const second = sandbox.read(TLS);
      expect([second === first, certificates()[0]?.subjectAltName]).toEqual([false, "IP Address:10.0.0.36"]);
      sandbox.command("date", `echo ${Math.floor(Date.now() / 1000) + 3630 * 86_400}`);
      await join(withTls());

      expect(sandbox.read(TLS)).not.toBe(second);
    });
  });

  it("keeps its files private, and leaves no other copy", async () => {
    machine("master");
    await join();

    expect(sandbox.mode(SECRETS)).toBe("700");
    const modes = Object.keys(sandbox.snapshot(SECRETS)).map((file) => sandbox.mode(file));
    expect(new Set(modes)).toEqual(new Set(["600"]));
    expect(existsSync(sandbox.path("home/join.env"))).toBe(false);
  });

  it("puts no secret into an argument", async () => {
    machine("master");
    sandbox.command("jq", 'exec /usr/bin/env PATH=/usr/local/bin:/usr/bin:/bin jq "$@"');
    sandbox.command("install", 'exec /usr/bin/env PATH=/usr/local/bin:/usr/bin:/bin install "$@"');
    await join();

    const all = ["jq", "install", "systemctl"].flatMap((name) => sandbox.calls(name)).flat();
    expect(all).not.toHaveLength(0);
    for (const name of OF_MASTERS) expect(all.join(" ")).not.toContain(secret(name));
  });

  it("enables the services of the node, and starts them", async () => {
    machine("agent");
    await join();

    expect(sandbox.calls("systemctl")).toEqual([
      [
        "--quiet",
        "--no-reload",
        "enable",
        "cdktf-mesos.target",
        "weave",
        "mesos-reboots",
        "mesos-network",
        "mesos-dns",
        "mesos-agent",
        "mesos-logs",
        "mesos-metrics",
      ],
      ["daemon-reload"],
      ["start", "--no-block", "cdktf-mesos.target"],
    ]);
  });

  it("gives no name to an agent that joined without one", async () => {
    machine("agent");
    sandbox.write(`${SECRETS}/joined`, "");
    await join();

    expect(sandbox.read(`${SECRETS}/joined`)).toBe("");
  });

  it("changes and restarts nothing when it gets the same secrets again", async () => {
    machine("agent");
    await join();
    const before = sandbox.snapshot("etc", "var");
    await join();

    expect(sandbox.snapshot("etc", "var")).toEqual(before);
    expect(sandbox.calls("systemctl").slice(3)).toEqual([["start", "--no-block", "cdktf-mesos.target"]]);
  });

  it.each([
    ["agent", "MESOS_AGENT_SECRET", ["mesos-agent"]],
    ["agent", "MESOS_OPERATOR_SECRET", ["mesos-agent"]],
    ["agent", "WEAVE_PASSWORD", ["weave"]],
    ["master", "MESOS_AGENT_SECRET", ["mesos-master"]],
    ["master", "ZOOKEEPER_SECRET", ["mesos-master"]],
    ["master", "WEAVE_PASSWORD", ["weave"]],
  ] as const)("on a %s whose %s has changed, restarts exactly %j", async (role, name, units) => {
    machine(role);
    await join();
    await join({ ...ofRole(), [name]: secret(name, "other") });

    expect(sandbox.calls("systemctl").slice(3)).toEqual([
      ["try-restart", "--no-block", ...units],
      ["start", "--no-block", "cdktf-mesos.target"],
    ]);
  });

  it.each([
    ["lacks a secret", { MESOS_AGENT_SECRET: "" }, "must hold 64 hex digits as MESOS_AGENT_SECRET, got none"],
    [
      "has one of another kind",
      { WEAVE_PASSWORD: "hunter2" },
      "must hold 64 hex digits as WEAVE_PASSWORD, got none",
    ],
    [
      "has one that is cut off",
      { WEAVE_PASSWORD: "0123456789abcdef" },
      "must hold 64 hex digits as WEAVE_PASSWORD, got none",
    ],
    [
      "has one of another role",
      { ZOOKEEPER_SECRET: "0" },
      "must hold secrets of the role agent, got ZOOKEEPER_SECRET",
    ],
    [
      "has characters that no secret may contain",
      { WEAVE_PASSWORD: "$(id)" },
      'must hold lines KEY="value", got another',
    ],
  ])("refuses a file that %s, without printing its content", async (_, changed, message) => {
    machine("agent");
    const { code, stderr } = await join({ ...ofRole(), ...changed });

    expect([code, sandbox.machineWords(stderr)]).toEqual([1, `join-node: /home/join.env ${message}\n`]);
    expect(existsSync(sandbox.path(SECRETS))).toBe(false);
  });

  it("refuses to join a node that is not set up, or without a file", async () => {
    machine("agent");
    expect((await sandbox.node("join-node", "/nowhere")).stderr).toBe(
      "join-node: there is no file /nowhere\n",
    );
    sandbox.settings({ NODE_ADDRESS: undefined });

    expect(sandbox.machineWords((await join()).stderr)).toMatch(/not set up.*bin\/node-status/);
  });

  it("waits for a running boot, and then reads the files that it wrote", async () => {
    machine("agent");
    const facts = sandbox.path("etc/cdktf-mesos/facts.env");
    renameSync(facts, `${facts}.later`);
    sandbox.command("flock", `mv '${facts}.later' '${facts}'`);

    expect(await join()).toMatchObject({ code: 0, stderr: "" });
  });

  it("prints its usage", async () => {
    machine("agent");

    expect(await sandbox.node("join-node")).toMatchObject({ code: 2, stderr: "usage: join-node FILE\n" });
  });
});
