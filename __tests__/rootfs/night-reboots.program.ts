/** The scripts of reboots, and their bundle as a process. `__tests__/launcher/reboots` tests the rules. */
import { once } from "node:events";
import { utimesSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { NODE_JS } from "../../lib/contracts/file-paths";
import { programText } from "../../lib/machine/programs";
import { agentJson, masterState } from "../launcher/support/mesos-state";
import { NodeSandbox } from "./node-sandbox";

const [FIRST, AGENT, OTHER] = ["10.0.0.4", "10.0.1.7", "10.0.1.10"];
const PLAN = "etc/cdktf-mesos/reboots";
const PUBLIC = "run/mesos-reboots/state";

let sandbox: NodeSandbox;

afterEach(() => sandbox.remove());

/** Adds a line to a library of the node. */
function append(library: string, line: string): void {
  const file = `opt/cdktf-mesos/lib/${library}.sh`;
  sandbox.write(file, `${sandbox.read(file)}\n${line}\n`);
}

/** Runs so many ticks of `follow-reboots` without its pauses, and returns what it has published. */
async function followFor(ticks: number): Promise<string> {
  const read = `read() { if [[ $2 != -t ]]; then builtin read "$@"; elif ((++ticks == ${ticks})); then exit 0; fi; }`;
  append("node", `${read}; ticks=0`);
  sandbox.write(PUBLIC, "");
  expect(await sandbox.node("follow-reboots")).toMatchObject({ code: 0 });
  return sandbox.read(PUBLIC);
}

describe("the first master", () => {
  /** Mesos' ports are fixed, so each process of the tests has loopback addresses of its own. */
  const loopback = (last: number) => `127.${1 + ((process.pid >> 8) % 250)}.${process.pid % 256}.${last}`;
  const [master, agent] = [loopback(201), loopback(202)];
  const servers: Server[] = [];

  async function serve(address: string, port: number, answers: Record<string, string>): Promise<void> {
    const server = createServer(({ url = "", headers }, response) =>
      response.end(headers.authorization === `Basic ${btoa("operator:secret")}` ? answers[url] : ""),
    );
    servers.push(server);
    await once(server.listen(port, address), "listening");
  }

  beforeEach(() => {
    sandbox = new NodeSandbox("master");
    sandbox.settings({ MASTERS: master, NODE_ADDRESS: master });
    sandbox.command("curl", "exit 7");
    sandbox.write("etc/systemd/system/mesos-launcher.folder", `${sandbox.path("launcher")}\n`);
    sandbox.program(NODE_JS, `CDKTF_MESOS_SYSTEM_FOLDER=${sandbox.directory} exec ${process.execPath} "$@"`);
    sandbox.write("opt/cdktf-mesos/lib/reboots.js", programText("reboots"));
  });

  afterEach(() => servers.splice(0).forEach((server) => server.close()));

  it("drains an agent and publishes its order at the time of a zone", async () => {
    const inTokyo = (hours: number) =>
      new Date(Date.now() + (9 + hours) * 3_600_000).toISOString().slice(11, 16);
    const plan = (zone: string) =>
      utimesSync(sandbox.write(PLAN, `1 1 ${inTokyo(-1)}-${inTokyo(1)} ${zone}\n`), 1, 1);
    // A rule instead of a name, so that `date` needs no tzdata here.
    sandbox.write("usr/share/zoneinfo/JST-9", "");
    sandbox.write("etc/cdktf-mesos/secrets/curl", 'user = "operator:secret"\n');
    sandbox.program("launcher/bin/status", "echo []");
    sandbox.program("launcher/bin/relieve-agent", `echo "$1" >${sandbox.path("relieved")}`);
    const slaves = [agentJson(1, { hostname: agent })];
    const state = JSON.stringify(masterState([], { leader: `master@${master}:5050`, slaves }));
    await serve(master, 5050, { "/state": state });
    await serve(agent, 5051, { "/files/download?path=/slave/log": `needs ${agent} b1 host\n` });
    const peer = (Name: string, other: string) => ({
      Name,
      NickName: Name,
      Connections: [{ Name: other, Established: true }],
    });
    const weave = JSON.stringify({ Router: { Peers: [peer("m", "a"), peer("a", "m")] } });

    plan("UTC");
    expect(await sandbox.node("order-reboots")).toEqual({
      code: 0,
      stdout: expect.stringMatching(/^rest [1-9]\d*\n$/),
      stderr: "",
    });
    plan("JST-9");
    expect((await sandbox.node("order-reboots")).stderr).toContain(
      `a master was missing (no answer from ${master})`,
    );
    sandbox.command("curl", `case $* in */slaves) echo '${state}' ;; */report) echo '${weave}' ;; esac`);

    expect(await followFor(1)).toContain(`\nreboot ${agent} b1\n`);
    expect(sandbox.read("relieved")).toBe(`${agent}\n`);
    expect((await sandbox.node("order-reboots", "status")).stdout).toBe(
      `${agent} is being rebooted for updates\n`,
    );
    expect(await sandbox.node("order-reboots", "hold")).toEqual({ code: 3, stdout: "", stderr: "" });
    expect(await sandbox.node("order-reboots", "now")).toMatchObject({ code: 2, stdout: "" });
  });

  it("checks ZooKeeper, and treats no machine as gone while AWS does not answer", async () => {
    sandbox.command("timeout", `[[ $5 == ${master} ]] && echo 'Mode: leader'`);

    expect(await sandbox.node("cluster-check", "zookeeper", master)).toMatchObject({ code: 0 });
    expect(await sandbox.node("cluster-check", "zookeeper", agent)).toMatchObject({ code: 1 });
    expect((await sandbox.node("cluster-check", "gone", "ip-10-0-1-7")).code).not.toBe(0);
    expect(sandbox.calls("curl")).not.toEqual([]);
  });

  it.each([
    [1, "a step asks for a long rest", "echo rest 3600"],
    [3, "each asks for a minute", "echo rest 60"],
    [3, "they fail", "false"],
    [9, "they ask for no rest", "echo rest 0"],
    [2, "the plan changes during a rest", `echo 1 1 03:00-04:00 >~/${PLAN}; echo rest 3600`],
    [1, "reboots are turned off", `rm ~/${PLAN}; echo reboot ${AGENT} b1`],
  ])("takes %i steps in two minutes if %s", async (count, _, body) => {
    sandbox.write(PLAN, "1 1 02:00-05:00\n");
    sandbox.command("step", body);
    sandbox.program("opt/cdktf-mesos/bin/order-reboots", "step taken");

    expect(await followFor(9)).toMatch(/^fine .*\n$/);
    expect(sandbox.calls("step")).toHaveLength(count);
  });
});

describe("an agent", () => {
  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
  });

  /** Runs two steps of its unit, while the first master publishes an order; BOOT stands for the id of the current boot. */
  async function follow(order: string, systemctl = ""): Promise<string[]> {
    sandbox.write("run/reboot-required", "");
    sandbox.command(
      "curl",
      `echo "fine ${FIRST} b1 host"; echo "${order.replace("BOOT", `$(<${sandbox.path("run/mesos-reboots/boot")})`)}"`,
    );
    sandbox.command("systemctl", systemctl);
    sandbox.program("opt/cdktf-mesos/bin/leave-cluster", "systemctl left");
    await followFor(2);
    return sandbox.calls("systemctl").map((call) => call.join(" "));
  }

  it("reports that it needs a reboot, and on its order leaves the cluster and reboots, once", async () => {
    expect(await follow(`reboot ${AGENT} BOOT`)).toEqual(["left", "reboot"]);
    expect(sandbox.read("run/mesos-reboots/state")).toMatch(/^needs 10\.0\.1\.7 [0-9a-f-]{36} \S+\n$/);
  });

  it("publishes the connections that it has refused", async () => {
    sandbox.write("run/cdktf-mesos-protection/refused", "refused:one\nrefused:two\n");

    expect(await followFor(1)).toMatch(/^fine .*\nrefused:one\nrefused:two\n$/);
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
