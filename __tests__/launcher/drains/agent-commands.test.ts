import type { Command } from "../../../machines/launcher/commands/command";
import { COMMANDS } from "../../../machines/launcher/commands";
import { LABELS } from "../../../machines/runtime/model/definition";
import { FRAMEWORK_NAME, MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import type { FrameworkJson, MasterState } from "../../../machines/runtime/model/mesos-json";
import { routed, RoutedHost } from "../routes/routed-host";
import { changeMarks } from "../../../machines/launcher/routes/marks";
import { agentJson, frameworkJson, masterState, taskJson, type TaskOptions } from "../support/mesos-state";

const ADDRESS = "10.0.1.1";
const MOVING = `drain-agent: moving the tasks of ${ADDRESS} to other agents\n`;
const MARK = { labels: [{ key: MOVING_LABEL, value: "yes" }] };

interface SubscribeCall {
  readonly subscribe: {
    readonly framework_info: { id: { value: string }; name: string; labels?: Pick<FrameworkJson, "labels"> };
  };
}

let host: RoutedHost;
/** What was asked of Mesos, such as `DRAIN_AGENT A-1` or `mark F-1`. */
let calls: string[];
/** Answers a call about an agent. */
let answer: (type: string, agent: string) => boolean;
let openSubscriptions: number;

const run = (name: string, args = [ADDRESS]) => host.run(name, COMMANDS[name] as Command, args);
const change = (more: Partial<MasterState>) => (host.state = host.state && { ...host.state, ...more });
const frameworks = () => host.state?.frameworks ?? [];
const relabel = (id: string, labels: FrameworkJson["labels"]) =>
  change({ frameworks: frameworks().map((one) => (one.id === id ? { ...one, labels } : one)) });

function forget(agent: string): boolean {
  change({ slaves: host.state?.slaves?.filter(({ id }) => id !== agent), recovered_slaves: [] });
  return true;
}

function movable(framework: string, replica: string, options: TaskOptions = {}): FrameworkJson {
  const labels = { [LABELS.update]: "START_FIRST" };
  return frameworkJson(framework, taskJson(`${replica}-20260101000000`, { labels, ...options }));
}
const successor = (options: TaskOptions = {}) => movable("F-2", "web-1", { slave_id: "A-2", ...options });

beforeEach(() => {
  host = new RoutedHost();
  host.state = masterState([], { slaves: [agentJson(1), agentJson(2)] });
  [calls, openSubscriptions] = [[], 0];
  answer = (type, agent) => type !== "DRAIN_AGENT" || forget(agent);
  host.mesos.changeAgent = async (type, agent) => (calls.push(`${type} ${agent}`), answer(type, agent));
  host.mesos.subscribe = (_, call, to) => {
    const { id, name, labels } = (call as SubscribeCall).subscribe.framework_info;
    expect(name).toBe(FRAMEWORK_NAME);
    calls.push(`${labels ? "mark" : "unmark"} ${id.value}`);
    relabel(id.value, labels?.labels);
    openSubscriptions++;
    host.clock.after(0, () => to.event({ type: "SUBSCRIBED" }));
    return { call: async () => true, close: () => void openSubscriptions-- };
  };
});

afterEach(() => expect(openSubscriptions).toBe(0));

describe("drain-agent", () => {
  const drain = () => run("drain-agent");

  it("has Mesos drain the agent at the address, and waits until it is gone", async () => {
    const changeAgent = jest.spyOn(host.mesos, "changeAgent");

    expect(await drain()).toEqual({ code: 0, stdout: "", stderr: MOVING });
    expect(changeAgent.mock.calls).toEqual([
      ["DRAIN_AGENT", "A-1", { max_grace_period: { seconds: 30 }, mark_gone: true }],
    ]);
  });

  it("waits for a successor as long as one is on its way, and marks a task again that has lost its mark", async () => {
    change({ frameworks: [movable("F-1", "web-1")] });
    host.clock.after(0.5, () => relabel("F-1", []));
    host.clock.after(10, () =>
      change({ frameworks: [...frameworks(), successor({ state: "TASK_STAGING" })] }),
    );
    host.clock.after(200, () => change({ frameworks: [successor()] }));

    expect((await drain()).stderr).toBe(
      `${MOVING}drain-agent: web-1 keeps running until its successor is healthy\n`,
    );
    expect(calls).toEqual(["DEACTIVATE_AGENT A-1", "mark F-1", "mark F-1", "DRAIN_AGENT A-1"]);
    expect(host.clock.elapsed()).toBe(200);
  });

  it.each([
    ["none is launched", [], "45s: web-1"],
    ["it stays unhealthy", [successor({ healthy: false })], "300s: web-1"],
  ])("continues without a successor if %s", async (_, others, after) => {
    change({ frameworks: [movable("F-1", "web-1"), ...others] });

    expect(await drain()).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`no healthy successor after ${after}\n`) as string,
    });
  });

  it("waits also for a task whose mark the leader has not confirmed", async () => {
    change({ frameworks: [movable("F-1", "web-1")] });
    host.mesos.subscribe = () => ({ call: async () => false, close: () => undefined });

    expect((await drain()).stderr).toMatch(/agents\ndrain-agent: no healthy successor after \d+s: web-1\n$/);
  });

  it("gives only replicas that are kept apart a successor, if the masters do not let it close the agent", async () => {
    change({
      frameworks: [movable("F-1", "plain-1"), movable("F-2", "apart-1", { resources: { spread: "[7-7]" } })],
    });
    answer = (type, agent) => type === "DRAIN_AGENT" && forget(agent);

    await drain();

    expect(calls).toEqual(["DEACTIVATE_AGENT A-1", "mark F-2", "DRAIN_AGENT A-1"]);
  });

  it("lets the routers leave the tasks before they end", async () => {
    host.putShared("lag", "4\n");
    change({ frameworks: [routed("F-1", "web-1")] });
    answer = (_, agent) => host.clock.elapsed() === 9 && forget(agent);

    expect((await drain()).stderr).toBe(
      `${MOVING}drain-agent: the routers stop using web-1, which takes 9s\n`,
    );
    expect(calls).toEqual(["DRAIN_AGENT A-1"]);
  });

  it("ends frameworks that nobody holds once their task has ended, and then asks again", async () => {
    const held = (id: string, connected: boolean, options: TaskOptions) =>
      frameworkJson(id, taskJson(`${id}-1-20260101000000`, options), { connected });
    const killed = { state: "TASK_KILLED" };
    change({
      frameworks: [
        held("unheard", false, {}),
        held("heard", false, killed),
        held("elsewhere", false, { ...killed, slave_id: "A-2" }),
        held("slow", false, {}),
        held("held", true, killed),
      ],
    });
    const executors = [{ id: "", completed_tasks: [taskJson("unheard", killed)] }];
    host.mesos.agentState = async () => ({ id: "A-1", frameworks: [{ id: "unheard", executors }] });
    host.clock.after(20, () => change({ frameworks: frameworks().slice(0, 1) }));
    answer = (_, agent) => calls.length === 1 || forget(agent);

    expect((await drain()).stderr).not.toContain("giving up");
    expect([host.tornDown, calls]).toEqual([
      ["unheard", "heard"],
      ["DRAIN_AGENT A-1", "DRAIN_AGENT A-1"],
    ]);
  });

  it.each<[string, (agent: string) => boolean, number]>([
    ["asks again when a busy master answers too late", (agent) => calls.length > 1 && forget(agent), 2],
    ["is done if a call has succeeded without an answer", (agent) => !forget(agent), 1],
  ])("%s", async (_, drains, count) => {
    answer = (__, agent) => drains(agent);

    expect([await drain(), calls.length]).toEqual([{ code: 0, stdout: "", stderr: MOVING }, count]);
  });

  it("gives up an agent that does not drain in time", async () => {
    change({ frameworks: [frameworkJson("F-1", taskJson("db-1-20260101000000"))] });
    answer = (type, agent) => type === "DRAIN_AGENT" || forget(agent);

    expect(await drain()).toMatchObject({
      code: 0,
      stderr: `${MOVING}drain-agent: ${ADDRESS} is not empty after 90s\ndrain-agent: giving up ${ADDRESS} with what is left on it\n`,
    });
    expect(calls).toEqual(["DRAIN_AGENT A-1", "MARK_AGENT_GONE A-1"]);
  });

  it("gives up an agent that Mesos does not drain, also one that a new leader waits for", async () => {
    change({ slaves: [], recovered_slaves: [{ id: "A-1", hostname: ADDRESS }] });
    answer = (type, agent) => type === "MARK_AGENT_GONE" && forget(agent);

    expect(await drain()).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`the leading master does not drain ${ADDRESS}\n`) as string,
    });
    expect(calls.at(-1)).toBe("MARK_AGENT_GONE A-1");
  });

  it("drains each agent at the address: one may have come back under another id", async () => {
    change({ slaves: [agentJson(1), agentJson(1, { id: "A-9" })] });

    await drain();

    expect(calls).toEqual(["DRAIN_AGENT A-1", "DRAIN_AGENT A-9"]);
  });

  it("fails when Mesos does not give the agent up", async () => {
    answer = () => false;

    expect(await drain()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`the leading master does not give up ${ADDRESS}\n`) as string,
    });
  });

  it("is done when no agent is known at the address: another master has done it", async () => {
    expect([await run("drain-agent", ["10.0.1.11"]), calls]).toEqual([
      { code: 0, stdout: "", stderr: "" },
      [],
    ]);
  });

  it("does not mistake a master that does not answer for an agent that is gone", async () => {
    answer = () => ((host.state = undefined), true);

    await drain();

    expect(calls).toEqual(["DRAIN_AGENT A-1", "MARK_AGENT_GONE A-1"]);
  });
});

describe("relieve-agent", () => {
  const giveTurn = () => host.files.put(host.paths.rebootLock, `draining ${ADDRESS} BOOT agent-1\n`);

  it("moves the tasks, and opens the agent again", async () => {
    giveTurn();
    change({ frameworks: [movable("F-1", "web-1")] });
    host.clock.after(10, () => change({ frameworks: [successor()] }));

    expect((await run("relieve-agent")).code).toBe(0);
    expect(calls).toEqual(["DEACTIVATE_AGENT A-1", "mark F-1", "REACTIVATE_AGENT A-1"]);
  });

  it.each([
    ["gets no successor", movable("F-1", "web-1")],
    ["still moves from another agent", { ...successor(), ...MARK }],
  ])("cancels a nightly reboot by its exit code if a task %s", async (_, framework) => {
    giveTurn();
    change({ frameworks: [framework] });

    expect([(await run("relieve-agent")).code, calls.at(-1)]).toEqual([1, "REACTIVATE_AGENT A-1"]);
  });

  it("succeeds without a successor for renew, which reboots in any case", async () => {
    change({ frameworks: [movable("F-1", "web-1")] });

    expect((await run("relieve-agent")).code).toBe(0);
  });

  it("reports it if it finds no agent", async () => {
    expect(await run("relieve-agent", ["nas"])).toMatchObject({
      code: 0,
      stderr: "relieve-agent: Mesos knows no agent at nas\n",
    });
  });
});

describe("reuse-agent", () => {
  it("returns the agent's tasks to the routers, and never empties the file", async () => {
    const now = host.clock.now();
    changeMarks(host, ["F-1", "F-2"]);
    change({ frameworks: [routed("F-1", "web-1"), routed("F-2", "web-2", { slave_id: "A-2" })] });

    await run("reuse-agent");
    expect([host.shared("public/leaving"), calls]).toEqual([`F-2 ${now}\n`, ["REACTIVATE_AGENT A-1"]]);
    await run("reuse-agent", ["10.0.1.2"]);
    expect(host.shared("public/leaving")).toBe("\n");
  });

  it.each([
    [false, ["unmark F-1"]],
    [true, []],
  ])("ends a move unless the successor is healthy (%s)", async (healthy, expected) => {
    change({ frameworks: [{ ...movable("F-1", "web-1"), ...MARK }, successor({ healthy })] });

    await run("reuse-agent");

    expect([calls.slice(1), host.files.exists(host.paths.routes)]).toEqual([expected, false]);
  });
});

it.each([
  [
    "drain-agent",
    `no master leads; the tasks on ${ADDRESS} start elsewhere once a new leader has noticed that the agent is gone`,
  ],
  ["relieve-agent", `no master leads, so the tasks on ${ADDRESS} stay where they are`],
  ["reuse-agent", `no master leads, so ${ADDRESS} may get no tasks`],
])("%s needs an address and a leader", async (name, message) => {
  host.state = undefined;

  expect(await run(name, [])).toMatchObject({ code: 2, stderr: `usage: ${name} ADDRESS\n` });
  expect(await run(name)).toEqual({ code: 1, stdout: "", stderr: `${name}: ${message}\n` });
});
