import { writeUpdate } from "../../../machines/launcher/updates/records";
import { status } from "../../../machines/launcher/commands/reports/status";
import { tellStatus } from "../../../machines/launcher/commands/reports/tell-status";
import { LABELS } from "../../../machines/runtime/model/definition";
import type { AgentJson, TaskJson } from "../../../machines/runtime/model/mesos-json";
import type { ReplicaStatus } from "../../../machines/protocol/requests/status";
import { agentJson, definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";
import { attempt, record, TASK } from "./support";

const OLD = "web-1-20250101000000";

let host: TestHost;
beforeEach(() => (host = new TestHost()));

async function ask(): Promise<ReplicaStatus[]> {
  const { code, stdout, stderr } = await host.run("status", status, []);
  expect([code, stderr]).toEqual([0, ""]);
  return JSON.parse(stdout) as ReplicaStatus[];
}

/** `A-2` does not answer, and `A-3` is drained. */
function runs(...tasks: TaskJson[]): void {
  const slaves = [
    agentJson(1),
    agentJson(2, { active: false }),
    agentJson(3, { active: false, deactivated: true }),
  ];
  host.state = masterState(
    tasks.map((task, at) => frameworkJson(`F-${at + 1}`, task)),
    { slaves },
  );
}

describe("status", () => {
  it("is an empty list if nothing is installed", async () => {
    expect(await ask()).toEqual([]);
  });

  it("has the state of a task that another launcher has started", async () => {
    host.install(definitionOf(TASK));
    runs(taskJson(OLD, { state: "TASK_KILLING" }), taskJson(TASK));

    expect(await ask()).toMatchObject([{ task: TASK, state: "TASK_RUNNING" }]);
  });

  it("says that the agent of a task that may grow ran out of memory, and for an hour after it runs again", async () => {
    const why = "killed because its agent ran out of memory; reserve more with 'memoryMiB'";
    const end = {
      state: "TASK_FAILED",
      reason: "REASON_EXECUTOR_TERMINATED",
      message: "Executor terminated",
    };
    const statuses = [{ state: "TASK_RUNNING" }, { ...end, timestamp: host.clock.now() }];
    host.mesos.tasks = async () => ({ completed_tasks: [{ ...attempt("F1", statuses, end), limits: {} }] });
    host.install(definitionOf(TASK));

    runs();
    expect(await ask()).toMatchObject([{ why }]);
    runs(taskJson(TASK, { limits: { mem: 512 } }));
    expect(await ask()).toMatchObject([{ out_of_memory: why }]);
    await host.clock.pass(3600);
    expect((await ask())[0]).not.toHaveProperty("out_of_memory");
  });

  it.each([
    [1, "it does not start"],
    [2, undefined],
  ])("names the cause of a rollback only until the next deploy: %d", async (age, expected) => {
    host.install(definitionOf(TASK));
    const generation = Number(TASK.slice(-14)) - age;
    writeUpdate(host, "web", {
      generation,
      before: [],
      hasServed: true,
      limitSec: 1,
      cause: "it does not start",
    });

    expect((await ask())[0]?.rolled_back).toBe(expected);
  });

  it("reports this host's own records when no master answers, unless an answer is required", async () => {
    const volumes = [{ container_path: "/data", mode: "RW", host_path: "/volumes/orders/data" }] as const;
    host.install(
      definitionOf(
        "db-1-20260101000000",
        { [LABELS.routes]: "5 80" },
        { container: { type: "MESOS", volumes } },
      ),
    );
    host.install(definitionOf(TASK));
    record(host, TASK, { tries: 4, state: "TASK_RUNNING", decision: "go" });
    host.state = undefined;

    expect(await ask()).toEqual([
      {
        task: "db-1-20260101000000",
        service: "db",
        image: null,
        unit: "active",
        restarts: 0,
        state: "",
        decision: "",
        routed: true,
        volumes: [{ name: "orders", path: "/data" }],
        mesos: [],
      },
      {
        task: TASK,
        service: "web",
        image: "web:1",
        unit: "active",
        restarts: 3,
        state: "TASK_RUNNING",
        decision: "go",
        mesos: [],
      },
    ]);
    expect(await host.run("status", status, ["--must-answer"])).toEqual({
      code: 1,
      stdout: "",
      stderr: "status: no leading Mesos master answers, so nobody knows what runs\n",
    });
  });

  it("has all tasks of a replica, and the image of one that is not as declared", async () => {
    host.install(definitionOf(TASK));
    const { container } = definitionOf(OLD);
    host.state = masterState([
      frameworkJson("F-1", taskJson(TASK, { healthy: true, container })),
      frameworkJson("F-0", taskJson(OLD, { hash: "old", statuses: [], container }), { connected: false }),
      frameworkJson("F-2", taskJson("other-web-1-20260101000000")),
      frameworkJson("F-3", taskJson("web-1-fill-20260101000000")),
      frameworkJson("F-4", undefined, { unreachable_tasks: [taskJson(TASK, { state: "TASK_UNREACHABLE" })] }),
    ]);

    const seen = { state: "TASK_RUNNING", agent: "10.0.1.1", reachable: true };
    expect((await ask())[0]?.mesos).toEqual([
      {
        ...seen,
        task: TASK,
        framework: "F-1",
        started: 1,
        connected: true,
        declared: true,
        healthy: true,
        address: "10.32.0.2",
        well: true,
      },
      {
        ...seen,
        task: OLD,
        framework: "F-0",
        connected: false,
        declared: false,
        healthy: null,
        address: null,
        image: "web:1",
        well: false,
      },
    ]);
  });

  it.each([
    ["has failed its check", { healthy: false }, { well: false }],
    ["has not been checked yet", { health_check: {} }, { well: false }],
    ["has no check", {}, { well: true }],
    ["is being killed", { state: "TASK_KILLING" }, { well: false }],
    ["is on an agent that does not answer", { slave_id: "A-2" }, { well: false, reachable: false }],
    ["is on an agent that is drained", { slave_id: "A-3" }, { well: true, reachable: true }],
  ])("judges a task that %s", async (_, options, expected) => {
    host.install(definitionOf(TASK));
    runs(taskJson(TASK, options));

    expect(await ask()).toMatchObject([{ mesos: [expected] }]);
  });

  it("treats any task as declared if this master has no definition of its replica", async () => {
    host.install(definitionOf(TASK), false);
    runs(taskJson(TASK, { hash: "any" }));

    expect(await ask()).toMatchObject([{ mesos: [{ declared: true }] }]);
  });
});

describe("the status of a replica that runs nowhere", () => {
  const removed = { state: "TASK_KILLED", reason: "REASON_FRAMEWORK_REMOVED" };
  const NO_ROOM = "its agent was lost; no agent has this free: 0.1 CPUs, 64 MiB, port 80";
  const offers = (more: Partial<AgentJson>) =>
    (host.state = masterState([], {
      slaves: [agentJson(1, { resources: { cpus: 2, mem: 1000, ports: "[80-90]" }, ...more })],
    }));

  beforeEach(() => {
    const port = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 80, end: 80 }] } } as const;
    host.install(definitionOf(TASK, {}, { resources: [...definitionOf(TASK).resources, port] }));
    offers({});
    const lost = { state: "TASK_LOST", reason: "REASON_AGENT_REMOVED", message: "health check timed out" };
    host.mesos.tasks = async () => ({ completed_tasks: [attempt("F1", [lost, removed])] });
  });

  it.each([
    ["has room for it", { used_resources: { cpus: 1.9, mem: 936 } }, "its agent was lost"],
    ["lacks memory", { used_resources: { mem: 937 } }, NO_ROOM],
    ["lacks the port", { used_resources: { ports: "[80-80]" } }, NO_ROOM],
    ["does not answer", { active: false }, NO_ROOM],
  ])("has the reasons for its end and its wait if another agent %s", async (_, agent, why) => {
    offers(agent);

    const replicas = await ask();
    expect(replicas).toMatchObject([{ state: "", last_state: "TASK_LOST", why }]);
    expect(replicas[0]?.lacks_room ?? false).toBe(why === NO_ROOM);
  });

  const failed = { state: "TASK_FAILED", message: "no such path\nmore" };
  const limitation = { resources: [{ name: "mem", scalar: { value: 532 } }] };
  const fill = { id: "web-1-fill-20260101000000" };

  it.each([
    [
      "exceeded its memory",
      attempt("F1", [{ ...failed, limitation }]),
      "TASK_FAILED",
      "Memory limit exceeded: 500 MiB",
    ],
    [
      "has a long message",
      attempt("F1", [{ ...failed, message: "x".repeat(201) }]),
      "TASK_FAILED",
      `${"x".repeat(200)}…`,
    ],
    [
      "was torn down",
      attempt("F1", [{ state: "TASK_RUNNING", message: "up" }, removed], removed),
      "TASK_KILLED",
      "",
    ],
    [
      "failed its health check",
      attempt("F1", [
        { state: "TASK_KILLED", healthy: false, message: "Command terminated with signal Terminated" },
      ]),
      "TASK_KILLED",
      "its health check failed",
    ],
    ["could not fill its volumes", attempt("F1", [failed], fill), "TASK_FAILED", "no such path"],
    ["has only filled its volumes", attempt("F1", [{ state: "TASK_FINISHED" }], fill), null, ""],
  ])("has the reason if it %s", async (_, last, state, why) => {
    host.mesos.tasks = async () => ({ completed_tasks: [last] });

    expect(await ask()).toMatchObject([{ last_state: state, why }]);
  });

  it("reports a refusal first, and otherwise the step that it waits for", async () => {
    const decision = { wait: "2 agents have not come back to the new leader" };
    record(host, TASK, { decision });
    expect(await ask()).toMatchObject([{ why: "2 agents have not come back to the new leader" }]);

    record(host, TASK, { decision, refusal: "Mesos refuses it", isGivenUp: true });
    expect(await ask()).toMatchObject([{ unit: "failed", why: "Mesos refuses it" }]);
  });

  it("says when the next try begins", async () => {
    record(host, TASK, { failures: 3, retryAt: host.clock.now() + 7.5 });

    expect(await ask()).toMatchObject([{ why: "its agent was lost; the next try is in 8s" }]);
  });

  it("has no reason if it was stopped", async () => {
    host.files.put(`${host.paths.tasks}/web.paused`, "");

    expect((await ask()).map(({ unit, why }) => [unit, why])).toEqual([["inactive", undefined]]);
  });

  it("says that the launcher does not run, which is the reason only if the master leads", async () => {
    host.processes.run = async () => ({ code: 3, stdout: "", stderr: "" });
    expect(await ask()).toMatchObject([
      { unit: "active", launcher_down: true, why: "the launcher of the leading master does not run" },
    ]);

    host.state = { ...offers({}), leader: "master@10.0.0.2:5050" };
    expect(await ask()).toMatchObject([{ launcher_down: true, why: "its agent was lost" }]);
  });
});

describe("tell-status", () => {
  const tell = async () =>
    (await host.run("tell-status", tellStatus, [], { input: "GET / HTTP/1.1\r\n\r\n" })).stdout.split(
      "\r\n\r\n",
    );

  it("names the problem of each service, in the form of a state with one output", async () => {
    const id = (replica: string) => `${replica}-20260101000000`;
    for (const replica of ["web-1", "web-2", "db-1", "bad-1", "old-1", "far-1", "full-1", "slow-1"])
      host.install(definitionOf(id(replica)));
    record(host, id("full-1"), { decision: { wait: "no room" } });
    runs(
      taskJson(id("web-2"), { state: "TASK_STAGING" }),
      taskJson(id("db-1")),
      taskJson(id("db-1"), { state: "TASK_KILLING" }),
      taskJson(id("bad-1"), { healthy: false }),
      taskJson(id("old-1"), { hash: "old" }),
      taskJson(id("far-1"), { slave_id: "A-2" }),
      taskJson(id("slow-1"), { health_check: {} }),
    );

    const [head, body = ""] = await tell();

    const value = {
      bad: "bad-1 is not healthy",
      db: "",
      far: "far-1 is on 10.0.1.2, which does not answer",
      full: "full-1 is not running (no room)",
      old: "old-1 is not as declared",
      slow: "slow-1 is not healthy yet",
      web: "web-1 is not running, web-2 is TASK_STAGING",
    };
    expect(head).toBe("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close");
    expect(JSON.parse(body)).toEqual({
      version: 4,
      terraform_version: "1.0.0",
      serial: 1,
      lineage: "services",
      resources: [],
      outputs: { services: { value, type: ["map", "string"] } },
    });
  });

  it("lists no service if none is declared", async () => {
    expect(JSON.parse((await tell())[1] ?? "")).toHaveProperty("outputs.services.value", {});
  });

  it("reports it when no leading master answers", async () => {
    host.state = undefined;

    expect(await tell()).toEqual(["HTTP/1.1 503 Service Unavailable\r\nConnection: close", ""]);
  });
});

it.each([
  ["this master leads", masterState(), true],
  ["another one leads", masterState([], { leader: "master@10.0.0.2:5050" }), false],
  ["none leads", undefined, false],
])("is-leading reports that %s", async (_, state, isLeading) => {
  host.state = state;

  expect((await host.request("is-leading", {})).result).toBe(isLeading);
});
