import { execSync } from "node:child_process";

import { NodeSandbox } from "./node-sandbox";

const STATE = "var/lib/cdktf-mesos";
const NEEDED = "2 of 3 masters must be up, and all in a new cluster";

interface Check {
  readonly name: string;
  readonly outcome: string;
  readonly detail: string;
}

describe("node-status", () => {
  let sandbox: NodeSandbox;

  afterEach(() => sandbox.remove());

  /** A node that has joined, whose services answer as they should. */
  function machine(role: "master" | "agent", answers: Record<string, string> = {}): void {
    sandbox = new NodeSandbox(role);
    sandbox.settings();
    for (const step of ["check-image", "install-node", "configure-node"])
      sandbox.write(`${STATE}/steps/${step}`, "");
    sandbox.write(`${STATE}/artifacts/mesos`, "apt https://repo.example.com/Ubuntu aventer-mesos\n");
    for (const name of ["weaveImages", "zooKeeper"]) sandbox.write(`${STATE}/artifacts/${name}`, "onImage\n");
    sandbox.write("etc/cdktf-mesos/secrets/joined", "");
    sandbox.write("etc/cdktf-mesos/secrets/curl", "");
    sandbox.command("systemctl", "echo active");
    sandbox.command("getent", "echo '10.0.0.36 STREAM leader.weave.local'");
    sandbox.command(
      "timeout",
      'if [[ $2 == getent ]]; then exec "${@:2}"; elif [[ $* == *srvr ]]; then echo "Mode: follower"; else exit 1; fi',
    );
    const served: Record<string, string> = {
      "6784/report": `echo '{"Router":{"Connections":[{"State":"established"},{"State":"failed"}]}}'`,
      "/redirect": "printf '307 http://10.0.0.36:5050/'",
      "10.0.0.36:5050/metrics/snapshot": `echo '{"registrar/log/recovered":1.0,"registrar/registry_size_bytes":247.0}'`,
      "10.0.0.20:5050/metrics/snapshot": `echo '{"registrar/log/recovered":1.0}'`,
      "--write-out*/state": "printf 401",
      "5051/state": `echo '{"id":"S1","master_hostname":"10.0.0.36"}'`,
      ...answers,
    };
    const cases = Object.entries(served).map(([url, body]) => `*${url}) ${body} ;;`);
    sandbox.command("curl", `case "$*" in ${cases.join(" ")} *) exit 7 ;; esac`);
  }

  async function checks(): Promise<Record<string, Omit<Check, "name">>> {
    const { stdout } = await sandbox.node("node-status", "--json");
    const found = JSON.parse(stdout).checks as Check[];
    return Object.fromEntries(found.map(({ name, ...rest }) => [name, rest]));
  }

  it("succeeds on a healthy master", async () => {
    machine("master");
    const { code, stdout, stderr } = await sandbox.node("node-status");

    expect([code, stderr]).toEqual([0, ""]);
    expect(
      stdout
        .trimEnd()
        .split("\n")
        .map((line) => line.replace(/ +/g, " ")),
    ).toEqual([
      "ok settings master of demo, generation 0123456789ab",
      "ok check-image went well",
      "ok install-node went well",
      "ok configure-node went well",
      "ok artifacts weaveImages by onImage;zooKeeper by onImage;" +
        "mesos by apt https://repo.example.com/Ubuntu aventer-mesos",
      "ok ensemble no master says otherwise",
      "ok secrets handed over",
      "ok weave connected to 1 peers; slower, as the kernel has no openvswitch",
      "ok zookeeper follower",
      "ok mesos-master the leader is 10.0.0.36",
    ]);
  });

  it("reports a certificate that expires within a month", async () => {
    machine("agent");
    for (const [days, outcome] of [
      [40, "ok"],
      [20, "waiting"],
    ] as const) {
      const made = `-nodes -subj /CN=x -days ${days} -keyout /dev/null`;
      const pem = execSync(`openssl req -x509 -newkey ed25519 ${made} 2>/dev/null`, { encoding: "utf8" });
      sandbox.write("etc/cdktf-mesos/secrets/tls.pem", pem);

      expect((await checks()).secrets?.outcome).toBe(outcome);
    }
  });

  it("succeeds on a healthy agent", async () => {
    machine("agent");

    expect((await sandbox.node("node-status")).code).toBe(0);
    expect(await checks()).toMatchObject({
      weave: { outcome: "ok", detail: "connected to 1 peers; slower, as the kernel has no openvswitch" },
      "mesos-network": { outcome: "ok", detail: "running" },
      "mesos-dns": { outcome: "ok", detail: "leader.weave.local is 10.0.0.36" },
      "mesos-agent": { outcome: "ok", detail: "registered with 10.0.0.36" },
    });
  });

  it("ends an agent's wait when a master refuses its password, but not when none answers", async () => {
    machine("agent", { "--write-out*10.0.0.20:5050/flags": "printf 401" });
    expect((await sandbox.node("node-status")).code).toBe(1);
    expect((await checks()).password).toEqual({
      outcome: "failed",
      detail:
        "10.0.0.20 refuses this machine's password; all machines of a cluster need the same 'clusterSecret', " +
        "or else the same key file and cluster name",
    });

    machine("agent");
    expect(await checks()).not.toHaveProperty("password");
  });

  describe("with another password of Weave", () => {
    // as Weave Net 3.0.2 reports it
    const refused = {
      Address: "192.168.1.12:6783",
      State: "failed",
      Info: "Unable to decrypt TCP msg, retry: 2026-12-30 01:39:10.776832961 +0000 UTC m=+7.677307949",
    };
    const report = (...Connections: object[]) => ({
      "6784/report": `echo '${JSON.stringify({ Router: { Connections } })}'`,
    });
    const detail = expect.stringMatching(
      /^192\.168\.1\.12 refuses this machine's password; .*'clusterSecret'/,
    );

    it("ends the wait of an agent that reaches no master", async () => {
      machine("agent", report({ State: "connecting" }, refused));

      expect((await checks()).password).toEqual({ outcome: "failed", detail });
    });

    it("has a master say so, and wait for the others to get the new one", async () => {
      machine("master", report(refused));
      sandbox.command("timeout", "exit 1");

      expect((await checks()).zookeeper).toEqual({ outcome: "waiting", detail });
    });

    it.each([
      ["another peer is connected", [refused, { State: "established" }]],
      [
        "a peer is only down",
        [{ ...refused, Info: "dial tcp 192.168.1.12:6783: connect: connection refused" }],
      ],
    ])("blames no password if %s", async (_, connections) => {
      machine("agent", report(...connections));

      expect(await checks()).not.toHaveProperty("password");
    });
  });

  it("saves its findings as the verdict", async () => {
    machine("agent");
    const { stdout } = await sandbox.node("node-status", "--json");

    expect(sandbox.read(`${STATE}/verdict.json`)).toBe(stdout);
    expect(JSON.parse(stdout)).toMatchObject({ ok: true, generation: "0123456789ab" });
  });

  it("logs in as the operator, with the password in a file", async () => {
    machine("agent");
    await sandbox.node("node-status");

    const config = ["--config", sandbox.path("etc/cdktf-mesos/secrets/curl")];
    const asked = sandbox.calls("curl").find((args) => args.includes("--config"));
    expect(asked).toEqual(expect.arrayContaining(config));
  });

  it.each([
    [
      "master",
      "mesos-master",
      { "--write-out*/state": "printf 200" },
      "/state must refuse strangers, got 200",
    ],
    ["master", "mesos-master", { "/redirect": "true" }, "no leader yet; 2 of 3 masters must be up"],
    [
      "master",
      "mesos-master",
      { "10.0.0.36:5050/metrics/snapshot": `echo '{"master/elected":1.0,"registrar/log/recovered":1.0}'` },
      `the leader 10.0.0.36 cannot read the registry; ${NEEDED}`,
    ],
    [
      "master",
      "mesos-master",
      { "10.0.0.36:5050/metrics/snapshot": "exit 7" },
      `the leader 10.0.0.36 cannot read the registry; ${NEEDED}`,
    ],
    [
      "master",
      "mesos-master",
      { "10.0.0.20:5050/metrics/snapshot": `echo '{"registrar/log/recovered":0.0}'` },
      `this master has no copy of the registry yet; ${NEEDED}`,
    ],
    ["agent", "mesos-agent", { "--write-out*/state": "printf 200" }, "/state must refuse strangers, got 200"],
    ["agent", "mesos-agent", { "5051/state": 'echo \'{"id":""}\'' }, "not registered yet"],
    [
      "agent",
      "mesos-agent",
      { "5051/state": `echo '{"id":"S1"}'`, "/metrics/snapshot": `echo '{"slave/registered":0.0}'` },
      "not registered: it finds no master",
    ],
    ["agent", "mesos-agent", { "5051/state": "exit 22" }, "no answer"],
    ["agent", "weave", { "6784/report": "exit 7" }, "no answer"],
  ] as const)("waits, on a(n) %s, for %s if %j", async (role, name, answers, detail) => {
    machine(role, answers);

    expect((await checks())[name]).toEqual({ outcome: "waiting", detail });
    expect((await sandbox.node("node-status")).code).toBe(1);
  });

  it("waits for an artifact whose source is not recorded", async () => {
    machine("agent");
    sandbox.write(`${STATE}/artifacts/weaveImages`, "");

    expect((await checks()).artifacts).toMatchObject({
      outcome: "waiting",
      detail: expect.stringContaining("weaveImages by no way yet;mesos by apt"),
    });
  });

  it.each(["master", "agent"] as const)(
    "reports as much as it can on a %s whose settings lack the masters",
    async (role) => {
      machine(role);
      sandbox.settings({ MASTERS: undefined });

      expect(Object.keys(await checks())).toEqual(
        expect.arrayContaining(["settings", "check-image", "secrets", "weave", `mesos-${role}`]),
      );
    },
  );

  it("waits for ZooKeeper to serve", async () => {
    machine("master");
    sandbox.command(
      "timeout",
      'if [[ $* == *"10.0.0.4 srvr" ]]; then echo "This ZooKeeper instance is not currently serving requests"; else exit 1; fi',
    );

    expect((await checks()).zookeeper).toEqual({
      outcome: "waiting",
      detail: "serves nobody; 2 of 3 masters must be up, no answer from 10.0.0.20 10.0.0.36",
    });
  });

  it("waits for the name server to answer through the machine's own resolver", async () => {
    machine("agent");
    sandbox.command("getent", "exit 2");

    expect((await checks())["mesos-dns"]).toEqual({
      outcome: "waiting",
      detail: "leader.weave.local has no address",
    });
  });

  it("prints the last log lines of a unit that is not running", async () => {
    machine("agent");
    sandbox.command("systemctl", "[[ $* == *mesos-agent* ]] && echo activating || echo active");
    sandbox.command("journalctl", "echo 'prepare-agent: no master answers'");

    expect((await checks())["mesos-agent"]).toEqual({
      outcome: "waiting",
      detail: "activating, last words: prepare-agent: no master answers",
    });
    expect(sandbox.calls("journalctl")[0]).toContain("_SYSTEMD_UNIT=mesos-agent.service");
  });

  it("treats a different ensemble as a failure, even before the secrets arrive", async () => {
    machine("master");
    sandbox.program("opt/cdktf-mesos/bin/check-ensemble", "echo 'check-ensemble: another list' >&2; exit 1");
    sandbox.write("etc/cdktf-mesos/secrets/joined", "");

    expect((await checks()).ensemble).toEqual({ outcome: "failed", detail: "check-ensemble: another list" });
  });

  describe("--wait", () => {
    it("waits until all checks pass", async () => {
      machine("agent");
      const tried = sandbox.path("tried");
      sandbox.command("getent", `[[ -e '${tried}' ]] || { touch '${tried}'; exit 2; }; echo 10.0.0.4`);

      expect(await sandbox.node("node-status", "--wait", "60")).toMatchObject({ code: 0, stderr: "" });
    });

    it("checks again only when a unit has started", async () => {
      machine("agent");
      const asked = sandbox.path("asked");
      const starts = `[[ $* == *mesos-agent* ]] && echo >>'${asked}' && (($(wc -l <'${asked}') < 5))`;
      sandbox.command("systemctl", `if ${starts}; then echo activating; else echo active; fi`);

      expect(await sandbox.node("node-status", "--wait", "60")).toMatchObject({ code: 0 });
      expect(sandbox.calls("getent")).toHaveLength(2);
    });

    it("pauses longer after a round that has used much of the processor", async () => {
      machine("agent");
      const tried = sandbox.path("tried");
      const busy = "perl -e '1 until (times)[0] + (times)[1] >= 1'";
      sandbox.command(
        "getent",
        `[[ -e '${tried}' ]] || { touch '${tried}'; ${busy}; exit 2; }; echo 10.0.0.4`,
      );
      sandbox.command("sleep", "");

      expect(await sandbox.node("node-status", "--wait", "600")).toMatchObject({ code: 0 });
      expect(sandbox.calls("sleep")).toEqual([[expect.stringMatching(/^([2-9]|\d\d)$/)]]);
    });

    it("prints the logs of only the unhealthy units at the end", async () => {
      machine("agent", { "5051/state": "exit 7" });
      sandbox.command("systemctl", "echo active");
      sandbox.command("journalctl", `echo "log of $*"`);
      const { code, stderr } = await sandbox.node("node-status", "--wait", "60");

      expect(code).toBe(1);
      expect(stderr).toBe(
        "last lines of mesos-agent.service:\n" +
          "  log of --unit mesos-agent.service --lines 15 --no-pager --output short-iso\n",
      );
    });

    it("exits at once after a permanent failure", async () => {
      machine("agent");
      sandbox.write(`${STATE}/steps/install-node`, "install-node: no route\n");
      await sandbox.node("node-status", "--wait", "60");

      expect(sandbox.calls("getent")).toHaveLength(1);
    });
  });

  it.each([["--quickly"], ["--wait"]])("prints its usage, given %s", async (...args) => {
    machine("agent");

    expect(await sandbox.node("node-status", ...args)).toMatchObject({
      code: 2,
      stderr: "usage: node-status [--json] [--wait SECONDS]\n",
    });
  });
});
