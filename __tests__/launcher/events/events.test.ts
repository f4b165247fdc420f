import type { ClusterEvent } from "../../../machines/protocol/requests/logs";
import type { Launcher, Controller, Update } from "../../../machines/launcher/daemon/controller";
import { EventReader, EventWriter } from "../../../machines/launcher/events/event-files";
import { EventRecorder } from "../../../machines/launcher/events/recorder";
import { readServices } from "../../../machines/launcher/model/declared";
import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import { parseTaskId, type TaskId } from "../../../machines/runtime/model/ids";
import type { MasterState } from "../../../machines/runtime/model/mesos-json";
import { type Task, viewOf } from "../../../machines/runtime/model/view";
import { attempt, TASK } from "../reports/support";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
  type TaskOptions,
} from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const ID = parseTaskId(TASK) as TaskId;
const FOLDER = "/opt/cdktf-mesos/launcher/events";

let host: TestHost;
let launcher: { -readonly [K in "host" | "view" | "services"]: Launcher[K] };
let controller: Controller;
let reader: EventReader;

const restart = () => (controller = new EventRecorder(launcher as Launcher));
const web = (options?: TaskOptions, more?: Partial<MasterState>) =>
  masterState([frameworkJson("F-1", taskJson(TASK, options))], more);
const update = (state: string, more?: Partial<Update>) =>
  controller.update?.({ ...ID, framework: "F-1", state, ...more });
const recorded = () =>
  reader
    .next()
    .map(({ kind, machine, state, reason }) => [kind, machine, state, reason].filter(Boolean).join(" "));

/** Lets the part see these views, a second apart, and returns the new events. */
async function see(...states: (MasterState | undefined)[]): Promise<string[]> {
  for (const state of states) {
    await host.clock.pass(1);
    launcher.view = viewOf(state, host.clock.now());
    launcher.services = readServices(host);
    controller.reconcile();
  }
  await host.clock.pass(0);
  return recorded();
}

beforeEach(async () => {
  host = new TestHost();
  launcher = { host, view: viewOf(undefined, 0), services: new Map() };
  reader = new EventReader(host);
  restart();
  await see(masterState());
});

describe("the recorder of events", () => {
  it("records each change of a task once, with the time of its agent, also if the process restarts", async () => {
    const moving = masterState([
      frameworkJson("F-1", taskJson(TASK, { healthy: true, since: 9 }), { labels: [{ key: MOVING_LABEL }] }),
    ]);
    const states = [web({ state: "TASK_STAGING" }), web({ since: 5 }), web({ healthy: true, since: 6 })];
    states.push(
      web({ healthy: false, since: 7 }),
      web({ healthy: false, since: 8 }),
      web({ healthy: true, since: 9 }),
      moving,
      masterState(),
    );
    for (const state of states) {
      await see(state, state);
      restart();
      await see(state);
    }

    const [leader, ...ofTask] = new EventReader(host).next();
    expect(leader).toEqual({ time: 1, kind: "leader", machine: "10.0.0.1" });
    expect(ofTask[0]).toEqual({
      time: 5,
      kind: "started",
      service: "web",
      task: TASK,
      framework: "F-1",
      machine: "10.0.1.1",
    });
    expect(ofTask.map(({ kind, time }) => (time < 10 ? `${kind} ${time}` : kind))).toEqual([
      "started 5",
      "healthy 6",
      "unhealthy 7",
      "healthy 9",
      "moving",
      "ended",
    ]);
  });

  it.each<[string, Partial<Update>, string]>([
    ["TASK_FAILED", { message: "exit\u001b[2J 1\nmore" }, "failed 10.0.1.1 TASK_FAILED exit 1"],
    ["TASK_FAILED", { limitation: "mem:532" }, "failed 10.0.1.1 TASK_FAILED Memory limit exceeded: 500 MiB"],
    [
      "TASK_KILLED",
      { healthy: false, message: "Terminated" },
      "failed 10.0.1.1 TASK_KILLED its health check failed",
    ],
    ["TASK_LOST", { reason: "REASON_AGENT_REMOVED" }, "failed 10.0.1.1 TASK_LOST its agent was lost"],
    [
      "TASK_FAILED",
      { limitation: '[{"name":"mem","scalar":{"value":96.0},"type":"SCALAR"}]' },
      "failed 10.0.1.1 TASK_FAILED Memory limit exceeded: 64 MiB",
    ],
    ["TASK_FINISHED", {}, "ended 10.0.1.1 TASK_FINISHED"],
  ])(
    "takes the reason from the update %s %j, which may come again, as may an older view",
    async (state, more, expected) => {
      await see(web());
      update(state, more);
      update(state, more);
      restart();
      update(state, more);

      expect(await see(web(), masterState())).toEqual([expected]);
    },
  );

  it.each<[TaskOptions, string]>([
    [{ limits: { mem: 512 } }, "killed because its agent ran out of memory; reserve more with 'memoryMiB'"],
    [{ limits: { mem: 512 }, state: "TASK_STAGING" }, "Executor terminated"],
    [{}, "Executor terminated"],
  ])("explains the end of the executor of a task with %j", async (options, why) => {
    await see(web(options));
    update("TASK_FAILED", { reason: "REASON_EXECUTOR_TERMINATED", message: "Executor terminated" });

    expect(recorded()).toEqual([`failed 10.0.1.1 TASK_FAILED ${why}`]);
  });

  it("records a run that no view has listed", async () => {
    update("TASK_RUNNING");
    launcher.view = viewOf(masterState(), host.clock.now() - 1);
    controller.reconcile();
    await host.clock.pass(1);
    update("TASK_FINISHED");
    update("TASK_RUNNING", { framework: "F-2" });

    expect(await see(masterState())).toEqual(["started", "ended TASK_FINISHED", "started", "ended"]);
  });

  it("takes the agent from the view if the update comes first", async () => {
    update("TASK_RUNNING");

    expect(await see(web(), masterState())).toEqual(["started 10.0.1.1", "ended 10.0.1.1"]);
  });

  it("says why this launcher has ended a task, once it is gone", async () => {
    await see(web());
    controller.ending?.(launcher.view.tasks[0] as Task, "it is replaced");

    expect(await see(web())).toEqual([]);
    expect(await see(masterState())).toEqual(["ended 10.0.1.1 TASK_KILLED it is replaced"]);
  });

  it("asks the leader once why tasks have vanished, even one that never ran", async () => {
    const failed = attempt("F-1", [{ state: "TASK_FAILED", message: "no such image", timestamp: 77 }]);
    const tasks = jest.fn(() => host.clock.sleep(1.5).then(() => ({ completed_tasks: [failed] })));
    host.mesos.tasks = tasks;
    await see(
      masterState(["F-1", "F-2"].map((id) => frameworkJson(id, taskJson(TASK, { state: "TASK_STAGING" })))),
    );

    expect(await see(masterState(), masterState(), masterState())).toEqual([
      "failed 10.0.1.1 TASK_FAILED no such image",
      "ended 10.0.1.1",
    ]);
    expect(new EventReader(host).next()[1]?.time).toBe(77);
    expect(tasks).toHaveBeenCalledTimes(1);
  });

  it.each([
    ["web-1", true, "the service was stopped"],
    ["web-2", false, "the service has fewer replicas now"],
  ])("knows from its files why a command has ended a task: %s", async (replica, isStopped, reason) => {
    host.install(definitionOf(`${replica}-20260101000000`));
    if (isStopped) host.files.put(`${host.paths.tasks}/web.paused`, "");
    const removed = { state: "TASK_KILLED", reason: "REASON_FRAMEWORK_REMOVED" };
    host.mesos.tasks = async () => ({
      completed_tasks: [attempt("F-1", [{ state: "TASK_RUNNING" }, removed], removed)],
    });
    await see(web());

    expect(await see(masterState())).toEqual([`ended 10.0.1.1 TASK_KILLED ${reason}`]);
  });

  it("knows that a service was removed", async () => {
    host.install(definitionOf(TASK));
    await see(web());
    host.files.remove(`${host.paths.tasks}/${TASK}.json`);

    expect(await see(masterState())).toEqual(["ended 10.0.1.1 the service was removed"]);
  });

  it("records no task as ended or lost during an election", async () => {
    const elected = { leader: "master@10.0.0.2:5050", elected_time: host.clock.now(), slaves: [] };
    const lacking = masterState([], { ...elected, recovered_slaves: [agentJson(1)] });
    await see(web());

    expect(await see(undefined, masterState([], elected), lacking)).toEqual(["leader 10.0.0.2"]);
    await host.clock.pass(host.periods.SETTLE_SEC);
    expect(await see(lacking)).toEqual(["agent-lost 10.0.1.1"]);
    expect(await see(web({}, { ...elected, slaves: [agentJson(1)] }))).toEqual(["agent-back 10.0.1.1"]);
  });

  it("records an agent that is lost and comes back with another id, but not one that is drained", async () => {
    const agents = (...more: ReturnType<typeof agentJson>[]) =>
      masterState([], { slaves: [agentJson(1), ...more] });
    const drained = agentJson(3, { active: false, deactivated: true });

    expect(
      await see(
        agents(agentJson(2), agentJson(3)),
        agents(agentJson(2, { active: false }), drained),
        agents(),
      ),
    ).toEqual(["agent-lost 10.0.1.2"]);
    restart();
    expect(await see(agents(), agents(agentJson(2, { id: "new" })))).toEqual(["agent-back 10.0.1.2"]);
  });

  it("records why a task cannot start, and the same again only after it has run", async () => {
    controller.hindered?.(ID, "no capacity");
    restart();
    controller.hindered?.(ID, "no capacity");
    expect(await see(web())).toEqual(["waiting no capacity", "started 10.0.1.1"]);

    controller.hindered?.(ID, "no capacity");
    expect(recorded()).toEqual(["waiting no capacity"]);
  });

  it("touches no file and sends no request while 1,000 tasks run", async () => {
    const state = masterState(
      Array.from({ length: 1000 }, (_, at) =>
        frameworkJson(`F-${at}`, taskJson(`web-${at}-20260101000000`, { healthy: true })),
      ),
    );
    expect(await see(state)).toHaveLength(2000);
    restart();
    const spies = [
      jest.spyOn(host.files, "write"),
      jest.spyOn(host.files, "read"),
      jest.spyOn(host.mesos, "tasks"),
    ];

    launcher.view = viewOf(state, host.clock.now());
    controller.reconcile();

    for (const spy of spies) expect(spy).not.toHaveBeenCalled();
  });

  it("continues while the disk is full, and logs that once", async () => {
    const append = jest.spyOn(host.files, "append").mockImplementation(() => {
      throw new Error("ENOSPC");
    });
    await see(web(), web({ healthy: true }));
    append.mockRestore();

    expect(await see(web({ healthy: false }))).toEqual(["unhealthy 10.0.1.1"]);
    expect(host.logged).toEqual(["could not record events: ENOSPC"]);
  });
});

describe("the files of events", () => {
  const waiting = (time: number, service = "web"): ClusterEvent => ({
    time,
    kind: "waiting",
    service,
    task: `${service}-${time}`,
  });

  it("are bounded, lose nothing for a reader, and remember a task whose start they have dropped", async () => {
    await see(web());
    const writer = new EventWriter(host);
    let count = 0;
    for (let round = 0; round < 60; round++) {
      writer.write(
        Array.from({ length: 100 }, (_, at) => ({ ...waiting(round * 100 + at), reason: "x".repeat(1000) })),
      );
      count += reader.next().length;
    }
    restart();

    expect(count).toBe(6000);
    expect(host.files.list(FOLDER).length).toBeLessThanOrEqual(17);
    expect(new EventReader(host).next()[0]?.time).toBeGreaterThan(1000);
    expect(await see(web())).toEqual([]);
  });

  it("continue after a line that a loss of power has cut", async () => {
    host.files.append(`${FOLDER}/1.jsonl`, '{"time":5,"ki');
    expect(recorded()).toEqual([]);
    restart();

    expect(await see(web())).toEqual(["started 10.0.1.1"]);
  });

  it("are sent by the request events: all, or those of a service, and new ones until its client leaves", async () => {
    const writer = new EventWriter(host);
    const times = async (params = {}) =>
      (await host.request("events", params, { openSec: 3 })).events.flat().map(({ time }) => time);
    writer.write([waiting(2), waiting(3, "db")]);
    expect(await times()).toEqual([1, 2, 3]);

    host.clock.after(0.5, () => writer.write([waiting(4, "db"), waiting(5)]));
    expect(await times({ service: "web", follow: true })).toEqual([2, 5]);
  });
});
