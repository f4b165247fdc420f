import { EventReader } from "../../../machines/launcher/events/event-files";
import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import { recordReader } from "../../../machines/runtime/system/node-mesos";
import { definitionOf, frameworkJson, taskJson } from "../support/mesos-state";
import { RunningLauncher } from "./running-launcher";

const WEB = "web-1-20261224020000";
const ELSEWHERE = { leader: "master@10.0.0.2:5050" };
const WITH_EXECUTE = { failover_timeout: 0 };

let host: RunningLauncher;
beforeEach(() => {
  host = new RunningLauncher();
  host.install(definitionOf(WEB));
});

describe("the framework of a task", () => {
  it("is taken over at the first update, under its own name, and mesos-execute ends", async () => {
    host.files.put(`${host.paths.secrets}/launcher-secret`, "s3cret");
    await host.start();

    const info = { name: "mesos-execute instance", principal: "launcher", failover_timeout: 315_360_000 };
    expect(host.streams.get("M-0")?.call).toMatchObject({
      subscribe: { framework_info: info, suppressed_roles: ["*"] },
    });
    expect(host.executes).toMatchObject([{ isRunning: false }]);
  });

  it("is not taken over before the master has its task, which would then be lost", async () => {
    host.onExecute = ({ print }) => print("Subscribed with ID M-0", "Submitted task 'web' to agent 'A-1'");
    await host.start(5);

    expect(host.streams.size).toBe(0);
  });

  it("gets its updates acknowledged, and is torn down when its task has ended", async () => {
    await host.start();
    host.update("M-0", "TASK_FAILED");
    await host.pass(1);

    const acknowledge = { agent_id: { value: "A-1" }, task_id: { value: WEB }, uuid: "dXVpZA==" };
    expect(host.streams.get("M-0")?.calls).toEqual([
      { type: "ACKNOWLEDGE", framework_id: { value: "M-0" }, acknowledge },
    ]);
    expect(host.tornDown).toEqual(["M-0"]);
  });

  it("is left to a command that ends it, whose reason goes into the log and the events", async () => {
    await host.start();
    await host.pass(5);
    await host.client?.announceEnd(["M-0"], "it was restarted by hand");
    expect(host.tornDown).toEqual([]);
    host.leadBy({ frameworks: [] });
    await host.pass(10);

    expect(host.logged).toContain(`${WEB}: ending framework M-0: it was restarted by hand`);
    expect(new EventReader(host).next()).toContainEqual(
      expect.objectContaining({ kind: "ended", framework: "M-0", reason: "it was restarted by hand" }),
    );
  });

  it("waits for the last update of a task that the master already lists as ended, but not forever", async () => {
    await host.start(30);
    const tasks = host.state?.frameworks?.[0]?.tasks ?? [];
    host.change("M-0", { tasks: tasks.map((task) => ({ ...task, state: "TASK_FINISHED" })) });
    await host.pass(9);
    const status = { task_id: { value: WEB }, state: "TASK_RUNNING", uuid: "dXVpZA==" };
    host.streams.get("M-0")?.to.event({ type: "UPDATE", update: { status } });
    await host.pass(9);
    expect(host.tornDown).toEqual([]);

    await host.pass(9);
    expect(host.tornDown).toEqual(["M-0"]);
  });

  it("stays if its task was reported lost, and its agent is back by now", async () => {
    await host.start();
    const status = { task_id: { value: WEB }, state: "TASK_LOST", source: "SOURCE_MASTER" };
    host.streams.get("M-0")?.to.event({ type: "UPDATE", update: { status } });
    await host.pass(10);
    expect(host.tornDown).toEqual([]);

    host.update("M-0", "TASK_LOST", { uuid: undefined });
    await host.pass(1);
    expect(host.tornDown).toEqual(["M-0"]);
  });

  it("keeps the mark of a move", async () => {
    const mark = { labels: [{ key: MOVING_LABEL, value: "yes" }] };
    host.add(frameworkJson("F", taskJson(WEB), { connected: false, ...mark }));
    await host.start();

    expect(JSON.stringify(host.streams.get("F")?.call)).toContain(MOVING_LABEL);
  });

  it("is left alone if it belongs to a service of another launcher, or has no task yet", async () => {
    host.add(frameworkJson("other", taskJson("db-1-20261224020000"), { connected: false }));
    host.add(frameworkJson("by-hand", undefined, WITH_EXECUTE));
    await host.start(60);

    expect([[...host.streams.keys()], host.tornDown]).toEqual([["M-0"], []]);
  });

  it("is torn down if it is empty, as when a new leader has accepted an id that was torn down before", async () => {
    host.add(frameworkJson("F", undefined, { connected: false }));
    host.leadBy({ recovered_slaves: [{ id: "A-2", hostname: "10.0.1.2" }], elected_time: host.clock.now() });
    await host.start(60);
    expect(host.tornDown).toEqual([]);

    host.leadBy({ recovered_slaves: [] });
    await host.pass(2);
    expect(host.tornDown).toEqual(["F"]);
  });

  it("is taken over by a host that does not lead only when nobody has held it for a while", async () => {
    host.leadBy(ELSEWHERE);
    host.add(frameworkJson("F", taskJson(WEB)));
    await host.start(60);
    host.change("F", { connected: false });
    await host.pass(5);
    expect(host.streams.size).toBe(0);

    await host.pass(7);
    expect([...host.streams.keys()]).toEqual(["F"]);
  });

  it.each<[string, () => void, number]>([
    ["another leader is elected", () => host.leadBy({ id: "N" }), 10],
    ["the leader is silent", () => undefined, 60],
    ["another launcher has taken it", () => host.streams.get("M-0")?.to.event({ type: "ERROR" }), 10],
  ])("is subscribed again when %s, and its task continues", async (_, happen, seconds) => {
    await host.start();
    const first = host.streams.get("M-0");
    happen();
    await host.pass(seconds);

    expect([first?.isOpen, host.streams.get("M-0")?.isOpen]).toEqual([false, true]);
    expect([host.started, host.tornDown]).toEqual([[WEB], []]);
  });
});

describe("a mesos-execute of an earlier process", () => {
  let killed: boolean[];
  beforeEach(() => {
    killed = [];
    host.processes.find = () => [{ kill: () => killed.push(host.streams.has("F")) }];
  });

  it("ends only when its framework is taken over, also by a host that does not lead", async () => {
    host.state = undefined;
    await host.start(30);
    expect(killed).toEqual([]);

    host.leadBy(ELSEWHERE);
    host.add(frameworkJson("F", taskJson(WEB), WITH_EXECUTE));
    await host.pass(5);
    expect(killed).toEqual([true]);
  });

  it("is gone before anything starts, as it may still look for an offer", async () => {
    await host.start(0.9);
    expect([killed.length, host.started]).toEqual([1, []]);

    await host.pass(2);
    expect(host.started).toEqual([WEB]);
  });
});

it("reads events that arrive in chunks of any size", () => {
  const events = [{ type: "SUBSCRIBED" }, { type: "ERROR", error: { message: "größer\nals" } }];
  const texts = events.map((event) => JSON.stringify(event));
  const bytes = Buffer.from(texts.map((text) => `${Buffer.byteLength(text)}\n${text}`).join(""));
  for (const size of [1, 7, bytes.length]) {
    const seen: object[] = [];
    const read = recordReader((event) => seen.push(event));
    for (let at = 0; at < bytes.length; at += size) read(bytes.subarray(at, at + size));

    expect(seen).toEqual(events);
  }
});
