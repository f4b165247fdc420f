import { existsSync, rmSync, utimesSync } from "node:fs";
import { MOVING_LABEL, MOVING_NAME } from "../../launcher/model/framework-info";
import { NodeSandbox } from "./node-sandbox";

const MASTERS = ["10.0.0.4", "10.0.0.20", "10.0.0.36"] as const;
const AGENTS = ["10.0.1.7", "10.0.1.10"] as const;
const [[FIRST, SECOND], [AGENT, OTHER]] = [MASTERS, AGENTS];
const PLAN = "etc/cdktf-mesos/reboots";
const STATE = "var/lib/cdktf-mesos/reboots";
const TURN = `${STATE}/turn`;
const JOB = { name: "backup", labels: [{ key: "cdktf-mesos:job" }] };

let sandbox: NodeSandbox;

afterEach(() => sandbox.remove());

/** Writes a file that was changed so many minutes ago. */
function write(file: string, text: string, minutes = 0): void {
  const time = new Date(Date.now() - minutes * 60_000);
  utimesSync(sandbox.write(file, text), time, time);
}

/** Replaces functions of a library of the node. */
function replace(library: string, functions: string): void {
  const file = `opt/cdktf-mesos/lib/${library}.sh`;
  sandbox.write(file, `${sandbox.read(file)}\n${functions}\n`);
}

describe("the first master", () => {
  /** Sets the reports of the machines: those that are named need a reboot. */
  function report(needing: readonly string[], boot = "b1"): void {
    for (const address of [...MASTERS, ...AGENTS])
      write(`says/${address}`, `${needing.includes(address) ? "needs" : "fine"} ${address} ${boot} host\n`);
  }

  /** Sets the leader's state, with a task on the first agent if one is given. */
  function runs(task?: object, framework: object = {}): void {
    const slaves = AGENTS.map((hostname) => ({ id: hostname, hostname, active: true }));
    const tasks = task === undefined ? [] : [{ state: "TASK_RUNNING", slave_id: AGENT, ...task }];
    write(
      "state",
      JSON.stringify({
        leader: `master@${FIRST}:5050`,
        slaves,
        frameworks: [{ name: "mesos-execute instance", ...framework, tasks }],
      }),
    );
  }

  const step = async () => {
    const { code, stdout, stderr } = await sandbox.node("order-reboots");
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  const status = async () => (await sandbox.node("reboot-status")).stdout;
  const launched = () => sandbox.read("launched").split("\n").slice(0, -1);
  const hasTurn = () => existsSync(sandbox.path(TURN));

  beforeEach(() => {
    sandbox = new NodeSandbox("master");
    sandbox.settings({ NODE_ADDRESS: FIRST });
    const at = sandbox.directory;
    write(PLAN, "2 3 00:00-24:00 UTC\n", 120);
    write(`${STATE}/tried/none`, "");
    replace("reboots", `reboots_ask() { cd ${at}/says; cat "$@" 2>/dev/null || true; }`);
    const check = (name: string) => `${name}() { echo details; [[ ! -e ${at}/fails/${name} ]]; }`;
    const checks = ["cluster_masters", "cluster_agents", "cluster_mesh", "zookeeper_mode"].map(check);
    replace("zookeeper", [...checks, `cluster_ask_leader() { echo "$(<${at}/state)"; }`].join("\n"));
    write("etc/systemd/system/mesos-task@.service", `ExecStart=${at}/launcher/bin/run-task %i\n`);
    write("copies", JSON.stringify([{ task: "old-1-20260101000000", unit: "inactive", mesos: [] }]));
    write("launched", "");
    sandbox.program("launcher/bin/status", `cat ${at}/copies`);
    for (const script of ["relieve-agent", "reuse-agent"])
      sandbox.program(
        `launcher/bin/${script}`,
        `echo "${script} $1" >>${at}/launched; [[ ! -e ${at}/meanwhile ]] || source ${at}/meanwhile`,
      );
    sandbox.command("sync", "");
    report([...MASTERS, ...AGENTS]);
    runs();
  });

  it("drains an agent, orders its reboot, and gives the next one its turn only when it is back", async () => {
    expect(await step()).toBe(`reboot ${AGENT} b1\n`);
    expect(launched()).toEqual([`relieve-agent ${AGENT}`]);
    expect(await status()).toBe(`${AGENT} is being rebooted for updates\n`);
    expect(await sandbox.node("hold-reboots")).toMatchObject({ code: 3 });
    rmSync(sandbox.path(STATE, "held"));

    // it still has the flag, and gets no second turn that night
    report(AGENTS, "b2");
    expect(await step()).toBe("");
    expect(await step()).toBe(`reboot ${OTHER} b2\n`);
  });

  it("waits until a network load balancer uses an agent that is back", async () => {
    write("etc/cdktf-mesos/router/settings.json", '{"networkBalancer":true}');
    await step();
    report(AGENTS, "b2");

    expect([await step(), await step(), hasTurn()]).toEqual(["", "", true]);
    write(TURN, sandbox.read(TURN), 4);
    expect([await step(), await step()]).toEqual(["", `reboot ${OTHER} b2\n`]);
  });

  it("reboots the leading master last, and drains none", async () => {
    report([FIRST, SECOND]);

    expect(await step()).toBe(`reboot ${SECOND} b1\n`);
    expect(launched()).toEqual([]);
  });

  it("waits for a machine that does not come back, until a deploy has changed the machines", async () => {
    write(TURN, `ordered ${AGENT} b1 host\n`, 60);
    rmSync(sandbox.path("says", AGENT));

    expect(await step()).toBe("");
    expect(await status()).toMatch(
      /^10\.0\.1\.7 has not come back .* UTC, so no other machine reboots; start or replace it\n$/,
    );
    expect(await sandbox.node("hold-reboots")).toMatchObject({ code: 0 });
    write(PLAN, sandbox.read(PLAN));
    await step();
    expect(hasTurn()).toBe(false);
  });

  it.each([
    ["a drain was interrupted", "draining", 1, () => undefined],
    ["the order was not obeyed", "ordered", 6, () => undefined],
    ["reboots are turned off", "ordered", 0, () => rmSync(sandbox.path(PLAN))],
  ])("takes an agent into use again if %s", async (_, phase, minutes, happen) => {
    write(TURN, `${phase} ${AGENT} b1 host\n`, minutes);
    happen();

    expect(await step()).toBe("");
    expect(launched()).toEqual([`reuse-agent ${AGENT}`]);
    expect(hasTurn()).toBe(false);
  });

  it("orders no reboot if renew has begun during the drain", async () => {
    write("meanwhile", `touch ${sandbox.path(STATE, "held")}`);

    expect(await step()).toBe("");
    expect(launched()).toEqual([`relieve-agent ${AGENT}`, `reuse-agent ${AGENT}`]);
  });

  it("passes over an agent that runs a job", async () => {
    runs(JOB);

    expect(await step()).toBe(`reboot ${OTHER} b1\n`);
  });

  const SICK = [{ task: "web-1-20260101000000", unit: "active", mesos: [{ well: false }] }];

  it.each([
    [
      "a deploy or a command had just changed the cluster",
      () => write("run/cdktf-mesos/web.service.lock", ""),
    ],
    ["an agent was missing (details)", () => write("fails/cluster_agents", "")],
    [`ZooKeeper on ${FIRST} did not serve`, () => write("fails/zookeeper_mode", "")],
    ["not healthy: web-1", () => write("copies", JSON.stringify(SICK))],
    ["the job backup was running", () => runs(JOB)],
    ["web had no healthy successor", () => runs({ name: "web" }, { labels: [{ key: MOVING_LABEL }] })],
    ["old had no healthy successor", () => runs({ name: "old" }, { name: MOVING_NAME })],
  ])("reports that a reboot was postponed: %s", async (reason, happen) => {
    report([SECOND]);
    happen();

    expect(await step()).toBe("");
    expect(await status()).toBe(`the reboot of ${SECOND} for updates was postponed: ${reason}\n`);
  });

  it("orders nothing outside the hours, and forgets machines that no longer wait", async () => {
    replace("reboot-hours", "hours_include() { false; }");
    write(`${STATE}/waits`, "postponed\n");

    expect(await step()).toBe("");
    report([]);
    await step();
    expect(await status()).toBe("");
  });

  it("orders nothing in a time zone that it does not know", async () => {
    write(PLAN, "2 3 00:00-24:00 Europe/Kyiv\n", 120);

    expect(await step()).toBe("");
    expect(await status()).toContain("does not know the time zone Europe/Kyiv");
  });

  it("reads the hours on the clocks of a zone, by default that of its region", async () => {
    const berlin = "CET-1CEST,M3.5.0,M10.5.0/3";
    const cases = [
      ["02:00-05:00", "2026-01-15T01:00Z", "yes"],
      ["02:00-05:00", "2026-01-15T00:59Z", "no"],
      ["02:00-05:00", "2026-07-15T03:00Z", "no"],
      ["02:00-05:00", "2026-03-29T01:00Z", "yes"],
      ["22:00-08:09", "2026-01-15T07:08Z", "yes"],
      ["22:00-08:09", "2026-01-15T12:00Z", "no"],
    ] as const;
    const lines = cases.map(
      ([hours, time]) => `hours_include ${hours} ${berlin} ${Date.parse(time) / 1000} && echo yes || echo no`,
    );
    const zones = ["us-west-2a", "eu-west-1b", "none"].map((zone) => `NODE_ZONE=${zone} hours_zone`);
    const { stdout } = await sandbox.shell(["reboot-hours"], [...lines, ...zones].join("\n"));

    expect(stdout.trim().split("\n")).toEqual([
      ...cases.map(([, , is]) => is),
      "America/Los_Angeles",
      "Europe/London",
    ]);
  });
});

describe("an agent", () => {
  /** Runs two steps of its unit, while the first master publishes an order; BOOT stands for the id of the current boot. */
  async function follow(order: string, systemctl = ""): Promise<string[]> {
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
    write("run/reboot-required", "");
    write("run/mesos-reboots/state", "");
    sandbox.command(
      "curl",
      `echo "fine ${FIRST} b1 host"; echo "${order.replace("BOOT", `$(<${sandbox.path("run/mesos-reboots/boot")})`)}"`,
    );
    sandbox.command("systemctl", systemctl);
    sandbox.program("opt/cdktf-mesos/bin/leave-cluster", "systemctl left");
    replace(
      "node",
      'read() { if [[ $2 != -t ]]; then builtin read "$@"; elif ((ticks++)); then exit; fi; }; ticks=0',
    );
    await sandbox.node("follow-reboots");
    return sandbox.calls("systemctl").map((call) => call.join(" "));
  }

  it("reports that it needs a reboot, and on its order leaves the cluster and reboots, once", async () => {
    expect(await follow(`reboot ${AGENT} BOOT`)).toEqual(["left", "reboot"]);
    expect(sandbox.read("run/mesos-reboots/state")).toMatch(/^needs 10\.0\.1\.7 [0-9a-f-]{36} \S+\n$/);
  });

  it.each([`reboot ${OTHER} BOOT`, `reboot ${AGENT} b0`])("ignores the order %s", async (order) => {
    expect(await follow(order)).toEqual([]);
  });

  it("joins again if systemd refuses to reboot", async () => {
    expect(await follow(`reboot ${AGENT} BOOT`, "[[ $1 != reboot ]]")).toContain(
      "start --no-block mesos-agent.service",
    );
  });
});
