import { LABELS } from "../../../machines/runtime/model/definition";
import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import type { FrameworkJson } from "../../../machines/runtime/model/mesos-json";
import * as commands from "../../../machines/launcher/reboots/commands";
import { agentJson, frameworkJson, taskJson, type TaskOptions } from "../support/mesos-state";
import { AGENTS, MASTERS, TestMaster } from "./test-master";

const [[FIRST, SECOND, THIRD], [AGENT, OTHER]] = [MASTERS, AGENTS];
const [GO_ON, WATCH] = ["rest 0", "rest 60"];
const JOB = { labels: { [LABELS.job]: "backup" } };
const TURN = "/var/lib/cdktf-mesos/reboots/turn";

let host: TestMaster;

beforeEach(() => void (host = new TestMaster()));

/** Takes a step, so many seconds later. */
async function step(afterSec = 0): Promise<string> {
  host.clock.offset += afterSec;
  return (await commands.step(host)).line ?? "";
}

const status = () => commands.status(host).line;
const hold = () => commands.hold(host).code;
const hasTurn = () => host.files.exists(TURN);
const turnOff = () => host.files.remove(host.paths.plan);
const fail = (command: string) => () => host.failing.add(command);

const agentAt = (hostname: string) => ({ ...agentJson(1), id: hostname, hostname });

/** Puts a task on the first agent. */
function runs(name: string, task: TaskOptions, framework: Partial<FrameworkJson> = {}): void {
  host.frameworks.push(frameworkJson(name, taskJson(name, { slave_id: "A-7", ...task }), framework));
}

describe("a day", () => {
  /** Plays `follow-reboots` from noon to noon, with machines that are away for 90 seconds after their order. */
  async function playDay(): Promise<{ orders: string[]; steps: number }> {
    const day = { orders: [] as string[], steps: 0 };
    host.clock.offset += 9 * 3600;
    for (; host.clock.elapsed() < 86_400; day.steps++) {
      const [word, value = ""] = (await step()).split(" ");
      if (word === "reboot") {
        day.orders.push(`${new Date(host.clock.now() * 1000).toISOString().slice(11, 19)} ${value}`);
        host.reports.delete(value);
        host.clock.after(90, () => host.reports.set(value, `fine ${value} b2 host\n`));
      }
      await host.clock.pass(Math.max(15, word === "rest" ? Number(value) : 0));
    }
    return day;
  }

  it("has each machine reboot when the one before is back: agents first, the leading master last", async () => {
    host.leader = SECOND;

    expect((await playDay()).orders).toEqual([
      `02:00:00 ${AGENT}`,
      `02:01:45 ${OTHER}`,
      `02:03:30 ${FIRST}`,
      `02:05:15 ${THIRD}`,
      `02:07:00 ${SECOND}`,
    ]);
    expect(host.launched).toEqual(AGENTS.map((agent) => `relieve-agent ${agent}`));
    expect(status()).toBe("");
  });

  it("drains and reboots masters that are agents too, each once", async () => {
    host.agents = [agentJson(7), ...MASTERS.map(agentAt)];

    const order = [AGENT, SECOND, THIRD, FIRST];
    expect((await playDay()).orders.map((line) => line.split(" ")[1])).toEqual(order);
    expect(host.launched).toEqual(order.map((agent) => `relieve-agent ${agent}`));
    expect(host.logged.join()).not.toContain("down");
  });

  it("without updates takes a step a minute within the hours, and one an hour outside", async () => {
    host.report([]);

    expect(await playDay()).toEqual({ orders: [], steps: 3 * 60 + 21 });
  });
});

describe("the only machine", () => {
  beforeEach(() => {
    host.put(host.paths.settings, `MASTERS="${FIRST}"`);
    host.plan("1 1 02:00-05:00 UTC");
    host.agents = [agentAt(FIRST)];
  });

  it("reports the outage, and is back only with its agent", async () => {
    expect(await step()).toBe(`reboot ${FIRST} b1`);
    host.agents = [];
    host.report([], "b2");
    await step();
    expect(status()).toBe(`${FIRST} is being rebooted for updates; all services are down until it is back`);

    host.agents = [agentAt(FIRST)];
    await step();
    expect(hasTurn()).toBe(false);
  });

  it("serves its routes again if it does not reboot", async () => {
    await step();
    await step(300);

    expect(host.launched).toEqual([`relieve-agent ${FIRST}`, `reuse-agent ${FIRST}`]);
  });
});

describe("a turn", () => {
  it("is on record during the drain, where the launcher and renew look for it", async () => {
    let record: string | undefined;
    host.duringDrain = () => (record = host.files.read(TURN));

    expect(await step()).toBe(`reboot ${AGENT} b1`);
    expect(record).toBe(`draining ${AGENT} b1 host.internal\n`);
    expect([status(), hold()]).toEqual([`${AGENT} is being rebooted for updates`, 3]);
  });

  it.each([
    [AGENT, `reboot ${AGENT} b1`],
    [OTHER, GO_ON],
  ])("with a task on %s that gets unhealthy in the drain answers: %s", async (agent, answer) => {
    host.duringDrain = () =>
      host.replicas.push({ task: "web-1", unit: "active", mesos: [{ well: false, agent }] });

    expect(await step()).toBe(answer);
  });

  it("needs no launcher", async () => {
    host.files.remove(host.paths.units);
    host.failing.add("status --must-answer");

    expect([await step(), host.launched]).toEqual([`reboot ${AGENT} b1`, []]);
  });

  it("comes once a night, also if the reboot has not helped", async () => {
    host.plan("2 3 00:00-24:00 UTC");
    await step();
    host.report([AGENT], "b2");

    expect([await step(), await step(20 * 3600 - 1)]).toEqual([GO_ON, WATCH]);
    expect(status()).toContain("postponed: its last reboot has not helped");
    expect(await step(1)).toBe(`reboot ${AGENT} b2`);
  });

  it("has its order published for two minutes, and ends if it is not obeyed within five", async () => {
    await step();

    expect([await step(119), await step(1), await step(179), hasTurn()]).toEqual([
      `reboot ${AGENT} b1`,
      GO_ON,
      GO_ON,
      true,
    ]);
    expect([await step(1), hasTurn(), host.launched[1]]).toEqual([GO_ON, false, `reuse-agent ${AGENT}`]);
    expect(host.logged[1]).toContain("it did not reboot in time");
  });

  it("lasts until a leader has the agent again", async () => {
    await step();
    host.report([], "b2");
    host.leader = undefined;
    await step();
    host.leader = THIRD;
    host.agents = [agentJson(7, { active: false })];

    expect([await step(), hasTurn()]).toEqual([GO_ON, true]);
    host.agents = [agentJson(7)];
    expect([await step(), hasTurn(), host.logged[1]]).toEqual([GO_ON, false, `${AGENT} is back`]);
  });

  it.each([
    [AGENT, true],
    [SECOND, false],
  ])("of %s waits until a network load balancer uses it: %s", async (address, waits) => {
    host.put(`${host.paths.routerSettings}/settings.json`, '{"networkBalancer":true}');
    host.report([address]);
    await step();
    host.report([], "b2");
    await step(200);

    await step(179);
    expect(hasTurn()).toBe(waits);
    await step(1);
    expect(hasTurn()).toBe(false);
  });

  it.each([
    ["a deploy has changed the machines", "2", () => host.plan("1 3 02:00-05:00 UTC", 0)],
    ["reboots are turned off", "2", turnOff],
    ["AWS has removed it", "2+", () => host.failing.clear()],
  ])("of a machine that does not come back lasts until %s", async (_, agents, happen) => {
    host.plan(`${agents} 3 02:00-05:00 UTC`);
    await step();
    host.reports.delete(AGENT);
    expect(await step(599)).toBe(GO_ON);
    if (agents === "2+") host.failing.add("cluster-check gone host");

    expect([await step(1), hold(), hasTurn()]).toEqual([WATCH, 0, true]);
    expect(status()).toContain(
      `${AGENT} has not come back from its reboot for updates at 2026-12-24 03:00 UTC`,
    );
    happen();
    expect([await step(), hasTurn(), host.logged[1]]).toEqual([
      GO_ON,
      false,
      `${AGENT} is no longer waited for`,
    ]);
  });
});

describe("an agent is reactivated", () => {
  it.each([
    ["the first master was interrupted", "draining", () => undefined],
    ["reboots were turned off", "ordered", turnOff],
  ])("if %s", async (reason, phase, happen) => {
    host.put(TURN, `${phase} ${AGENT} b1 host`);
    happen();

    expect([await step(), hasTurn(), host.launched]).toEqual([GO_ON, false, [`reuse-agent ${AGENT}`]]);
    expect(host.logged).toEqual([`${AGENT} does not reboot: ${reason}`]);
  });

  it.each([
    ["its tasks could not be moved", fail(`relieve-agent ${AGENT}`)],
    ["renew was running", hold],
    ["reboots were turned off", turnOff],
    ["the job backup was running", () => runs("backup", JOB)],
    ["no master was leading", () => (host.leader = undefined)],
  ])("after its drain if %s", async (reason, happen) => {
    host.duringDrain = happen;

    expect([await step(), hasTurn()]).toEqual([GO_ON, false]);
    expect(host.launched).toEqual([`relieve-agent ${AGENT}`, `reuse-agent ${AGENT}`]);
    expect(host.files.read(`/var/lib/cdktf-mesos/reboots/tried/${AGENT}`)).toBe(`${reason}\n`);
  });

  it("by further tries, for ten minutes", async () => {
    host.put(TURN, `draining ${AGENT} b1 host`);
    host.failing.add(`reuse-agent ${AGENT}`);

    expect([await step(599), hasTurn(), await step(1), hasTurn()]).toEqual([GO_ON, true, GO_ON, false]);
  });
});

describe("the choice of a machine", () => {
  const CHANGED = "a deploy or a command had just changed the cluster";
  const lock = (ageSec: number) => host.put("/run/cdktf-mesos/web.service.lock", "", ageSec);
  const unhealthy = (name: string) => ({
    task: `${name}-20260101000000`,
    unit: "active",
    mesos: [{ well: false }],
  });

  it.each([
    [CHANGED, () => lock(599)],
    [CHANGED, () => host.plan("2 3 02:00-05:00 UTC", 599)],
    ["renew was running", () => host.put(host.paths.suspension, "", 1799)],
    ["a master was missing (details)", fail("cluster-check masters 3")],
    ["an agent was missing (details)", fail("cluster-check agents 2 false")],
    ["Weave did not connect all machines (details)", fail("cluster-check mesh 5 false")],
    [`ZooKeeper on ${THIRD} did not serve`, fail(`cluster-check zookeeper ${THIRD}`)],
    ["no master was leading", fail("status --must-answer")],
    ["not healthy: db-1, web-1", () => host.replicas.push(...["web-1", "db-1", "web-1"].map(unhealthy))],
    ["the job backup was running", () => runs("backup", JOB)],
    [
      "web had no healthy successor",
      () => runs("web", {}, { labels: [{ key: "a" }, { key: MOVING_LABEL }] }),
    ],
  ])("is postponed, and logged once: %s", async (reason, happen) => {
    host.report([FIRST, SECOND]);
    happen();

    expect([await step(), await step()]).toEqual([GO_ON, GO_ON]);
    expect(status()).toBe(`the reboot of ${SECOND} ${FIRST} for updates was postponed: ${reason}`);
    expect(host.logged).toEqual([status()]);
  });

  it("does not wait for earlier changes, services, finished jobs, or the ZooKeeper of a single master", async () => {
    lock(600);
    host.put(host.paths.suspension, "", 1800);
    host.plan("2 1 02:00-05:00 UTC", 600);
    host.failing.add(`cluster-check zookeeper ${FIRST}`);
    runs("web", {}, { labels: [{ key: "a" }] });
    runs("backup", { ...JOB, state: "TASK_FINISHED" });
    runs("bare", {}, { tasks: [{ ...taskJson("bare"), labels: undefined }] });

    expect(await step()).toBe(`reboot ${AGENT} b1`);
  });

  it.each([
    ["runs a job", () => runs("backup", JOB)],
    ["reports for another machine", () => host.reports.set(AGENT, `needs ${OTHER} b9 host\n`)],
    ["has not reported yet", () => host.reports.set(AGENT, "")],
  ])("skips an agent that %s", async (_, happen) => {
    happen();

    expect(await step()).toBe(`reboot ${OTHER} b1`);
  });

  it("asks all agents of a large cluster", async () => {
    host.agents = Array.from({ length: 120 }, (_, index) => agentJson(index + 1));
    const all = host.agents.map(({ hostname }) => hostname);
    host.report(all);
    hold();
    await step();

    expect(status()).toContain(`the reboot of ${all.join(" ")} for`);
  });
});

describe("the hours", () => {
  it("allow no order outside, where machines that no longer wait are forgotten", async () => {
    host.put(host.paths.waits, "postponed");

    expect([await step(2 * 3600), status()]).toEqual([WATCH, "postponed"]);
    host.report([]);
    expect([await step(), status(), await step()]).toEqual([WATCH, "", "rest 3600"]);
  });

  it("allow none in a time zone that the first master lacks", async () => {
    host.plan("2 3 00:00-24:00 Europe/Kyiv");

    expect(await step()).toBe(WATCH);
    expect(status()).toContain("does not know the time zone Europe/Kyiv");
  });

  it.each([
    ["02:00-05:00 Europe/Berlin", "us-west-2a", "2027-01-15T01:00Z"],
    ["02:00-05:00 Europe/Berlin", "none", "2027-03-28T01:00Z"],
    ["02:00-05:00", "eu-central-1a", "2027-07-15T00:00Z"],
    ["02:00-05:00", "none", "2027-07-15T17:00Z"],
  ])("%s of a master in the zone %s begin at %s", async (hours, place, time) => {
    host.put("/usr/share/zoneinfo/Europe/Berlin", "");
    host.put(host.paths.facts, `NODE_ZONE="${place}"`);
    host.plan(`2 3 ${hours}`);
    host.clock.offset = Date.parse(time) / 1000;

    expect([await step(-1), await step(1)]).toEqual(["rest 1", `reboot ${AGENT} b1`]);
  });
});
