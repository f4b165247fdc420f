import { MOVING_LABEL, subscribeCall } from "../../../../machines/runtime/model/framework-info";
import type { MasterState, SchedulerEvent, StatusV1 } from "../../../../machines/runtime/model/mesos-json";
import { recordReader } from "../../../../machines/runtime/system/node-mesos";
import { respondAsMaster } from "../../../../simulation/mesos/http/master-api";
import { RECORD_IO, SCHEDULER_PATH, streamId } from "../../../../simulation/mesos/http/scheduler-api";
import { healthUpdate, memoryExceeded, type StatusUpdate } from "../../../../simulation/mesos/status-update";
import { ModelCluster, taskOf } from "../../rehearsal/mesos/model";

const FAIL_OVER = { electionSec: 10, reregisterSec: 3, reregisterTimeoutSec: 600 };
const FRAMEWORK = "L2-0000";
const AGENT = "L2-S0";
const FAILED: StatusUpdate = { state: "TASK_FAILED", source: "SOURCE_EXECUTOR" };

let cluster: ModelCluster;
let execute: number;
let connections: number;

beforeEach(() => {
  cluster = new ModelCluster({ masters: ["a", "b", "c"], failOver: FAIL_OVER });
  execute = cluster.execute(taskOf("web"));
  cluster.run(execute);
  connections = 100;
});

function ask(url: string, body?: object, stream?: string, address = cluster.state.leader?.address ?? "") {
  const request = {
    method: body ? "POST" : "GET",
    url,
    contentType: "application/json",
    stream,
    body: JSON.stringify(body),
  };
  const answer = respondAsMaster(request, { state: cluster.state, address, now: cluster.now });
  if (answer.event) cluster.happen(answer.event);
  return answer;
}

const listed = () => (JSON.parse(String(ask("/state").body)) as MasterState).frameworks?.[0];

function report(update: StatusUpdate): void {
  cluster.now += 0.01;
  cluster.happen({ kind: "status", framework: FRAMEWORK, task: "web", update });
}

function changeLeader(): void {
  cluster.happen({ kind: "masterDown", address: "a", nextId: "next" });
  cluster.pass(FAIL_OVER.electionSec + FAIL_OVER.reregisterSec);
}

/** A launcher's connection. */
class Subscriber {
  public readonly process = ++connections;
  public readonly stream = streamId(cluster.state, this.process);

  constructor({ framework = FRAMEWORK, isMoving = false, hasPrincipal = false } = {}) {
    const { subscription } = ask(SCHEDULER_PATH, subscribeCall({ framework, isMoving, hasPrincipal }));
    if (subscription === undefined) throw new Error("the leader has not accepted the call");
    cluster.happen({ kind: "subscribe", process: this.process, ...subscription });
  }

  public get events(): SchedulerEvent[] {
    const events: SchedulerEvent[] = [];
    const read = recordReader((event) => events.push(event));
    for (const effect of cluster.done) {
      if (effect.kind !== "tell" || effect.process !== this.process) continue;
      if (effect.message.kind === "offers" || effect.message.kind === "closed")
        events.push({ type: effect.message.kind });
      else read(Buffer.from(RECORD_IO.encode(effect.message)));
    }
    return events;
  }

  public get updates(): StatusV1[] {
    return this.events.flatMap(({ update }) => update?.status ?? []);
  }

  /** Acknowledges the last update, and returns the status of the answer. */
  public acknowledge(): number {
    const { agent_id, task_id, uuid } = this.updates.at(-1) ?? {};
    const call = {
      type: "ACKNOWLEDGE",
      framework_id: { value: FRAMEWORK },
      acknowledge: { agent_id, task_id, uuid },
    };
    return ask(SCHEDULER_PATH, call, this.stream).status;
  }
}

describe("a subscription in the place of mesos-execute", () => {
  it("ends that, keeps the task, and gets neither its state nor offers", () => {
    const launcher = new Subscriber();
    cluster.pass(30);

    expect(cluster.execution(execute).exit).toBe(1);
    expect(launcher.events.map(({ type }) => type)).toEqual(["SUBSCRIBED", "HEARTBEAT"]);
    expect(listed()).toMatchObject({ connected: true, tasks: [{ state: "TASK_RUNNING" }] });
  });

  it("replaces an earlier one, whose calls are refused, and gets its unacknowledged update", () => {
    const earlier = new Subscriber();
    report(healthUpdate(true));
    const later = new Subscriber();

    expect(earlier.events.at(-1)).toEqual({ type: "ERROR", error: { message: "Framework failed over" } });
    expect(later.updates).toEqual(earlier.updates);
    expect([earlier.acknowledge(), later.acknowledge()]).toEqual([400, 202]);
  });

  it("sets labels and a failover timeout, which the next leader knows, until another one takes the labels away", () => {
    new Subscriber({ isMoving: true });
    changeLeader();
    expect(listed()).toMatchObject({
      name: "mesos-execute instance",
      connected: false,
      labels: [{ key: MOVING_LABEL, value: "yes" }],
    });
    expect(listed()?.failover_timeout).toBeGreaterThan(86_400);

    new Subscriber();

    expect(listed()?.labels).toBeUndefined();
  });

  it("cannot change the principal", () => {
    expect(new Subscriber({ hasPrincipal: true }).events).toEqual([
      { type: "ERROR", error: { message: "Changing framework's principal is not allowed." } },
    ]);
    expect(cluster.execution(execute).exit).toBeUndefined();
  });

  it("is closed by a teardown, and then refused by this leader but not by the next", () => {
    const launcher = new Subscriber();
    cluster.happen({ kind: "teardown", framework: FRAMEWORK });
    expect(launcher.events.at(-1)).toEqual({ type: "closed" });
    expect(new Subscriber().events).toEqual([
      { type: "ERROR", error: { message: "Framework has been removed" } },
    ]);

    changeLeader();

    expect(new Subscriber().events[0]).toMatchObject({ type: "SUBSCRIBED" });
    expect(listed()).toMatchObject({ id: FRAMEWORK, tasks: [] });
  });

  it("is redirected by a master that does not lead", () => {
    const call = subscribeCall({ framework: FRAMEWORK, hasPrincipal: false, isMoving: false });

    expect(ask(SCHEDULER_PATH, call, undefined, "b")).toEqual({
      status: 307,
      headers: { Location: `//a:5050${SCHEDULER_PATH}` },
    });
  });
});

describe("the updates of a task", () => {
  it("say why it has ended", () => {
    const launcher = new Subscriber();
    report(memoryExceeded(taskOf("web")));

    expect(launcher.updates).toMatchObject([
      {
        task_id: { value: "web" },
        agent_id: { value: AGENT },
        state: "TASK_FAILED",
        reason: "REASON_CONTAINER_LIMITATION_MEMORY",
        message: expect.stringContaining("Memory limit exceeded") as string,
        uuid: expect.stringMatching(/^.{22}==$/) as string,
        limitation: { resources: [{ name: "mem", scalar: { value: 64 } }] },
      },
    ]);
  });

  it("come one at a time, each again after 10 s and then after twice as long, until it is acknowledged", () => {
    const launcher = new Subscriber();
    report(healthUpdate(false));
    report(healthUpdate(true));
    const counts = [9, 1, 19, 1].map((seconds) => {
      cluster.pass(seconds);
      return launcher.updates.length;
    });
    expect(counts).toEqual([1, 2, 2, 3]);
    expect(listed()?.tasks?.[0]?.statuses?.at(-1)?.healthy).toBe(false);

    launcher.acknowledge();
    launcher.acknowledge();
    cluster.pass(100);

    expect(launcher.updates.map(({ healthy }) => healthy)).toEqual([false, false, false, true]);
  });

  it("come again when any other framework subscribes again", () => {
    const launcher = new Subscriber();
    report(healthUpdate(true));

    new Subscriber({ framework: "other" });

    expect(launcher.updates).toHaveLength(2);
  });

  it("wait while their agent is disconnected", () => {
    const launcher = new Subscriber();
    cluster.happen({ kind: "agentDown", machine: "agent-0" });
    report(FAILED);
    expect(launcher.updates).toEqual([]);

    cluster.addAgent("agent-0");

    expect(launcher.updates).toMatchObject([{ state: "TASK_FAILED" }]);
  });

  it("reach the subscriber of a new leader, which knows nothing of the old streams", () => {
    const earlier = new Subscriber();
    report(FAILED);
    changeLeader();
    expect(earlier.events.at(-1)).toEqual({ type: "closed" });
    expect(earlier.acknowledge()).toBe(403);

    expect(new Subscriber().updates).toEqual(earlier.updates);
  });

  it("are lost if the master has made them, and nobody is subscribed", () => {
    const { process } = new Subscriber();
    cluster.happen({ kind: "disconnect", process });
    cluster.happen({ kind: "agentGone", agent: AGENT });

    expect(new Subscriber().updates).toEqual([]);
    expect(listed()?.tasks).toEqual([]);
  });

  it("leave an ended task listed, and its agent draining, until the last is acknowledged; the framework stays", () => {
    const launcher = new Subscriber();
    cluster.happen({ kind: "agentDrain", agent: AGENT, markGone: false });
    report({ state: "TASK_KILLED", source: "SOURCE_EXECUTOR" });
    expect(listed()).toMatchObject({ tasks: [{ state: "TASK_KILLED" }], completed_tasks: [] });
    expect(cluster.state.agents[0]?.draining).toEqual({ markGone: false });

    launcher.acknowledge();

    expect(listed()).toMatchObject({ tasks: [], completed_tasks: [{ state: "TASK_KILLED" }] });
    expect(cluster.state.agents[0]?.draining).toMatchObject({ isDrained: true });
  });
});

describe("a call is refused", () => {
  const acknowledge = { agent_id: { value: AGENT }, task_id: { value: "web" }, uuid: "" };
  const call = { type: "ACKNOWLEDGE", framework_id: { value: FRAMEWORK }, acknowledge };

  it.each([
    ["without a stream", call, undefined, "should include the 'Mesos-Stream-Id' header"],
    [
      "of an unknown framework",
      { ...call, framework_id: { value: "other" } },
      "1",
      "Framework cannot be found",
    ],
    ["without its fields", { ...call, acknowledge: undefined }, "1", "Expecting 'acknowledge' to be present"],
    [
      "to subscribe on a stream",
      { type: "SUBSCRIBE" },
      "1",
      "should not include the 'Mesos-Stream-Id' header",
    ],
  ])("%s", (_, body, stream, text) => {
    expect(ask(SCHEDULER_PATH, body, stream)).toMatchObject({
      status: 400,
      body: expect.stringContaining(text) as string,
    });
  });
});
