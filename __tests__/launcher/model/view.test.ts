import { LABELS } from "../../../machines/runtime/model/definition";
import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import type { MasterState, TaskJson } from "../../../machines/runtime/model/mesos-json";
import { viewOf } from "../../../machines/runtime/model/view";
import { agentJson, frameworkJson, masterState, type TaskOptions, taskJson } from "../support/mesos-state";

const TASK = "web-1-20260101000000";
const slaves = [
  agentJson(1),
  agentJson(2, { active: false }),
  agentJson(3, { active: false, deactivated: true }),
];
const seen = (task: TaskJson) => viewOf(masterState([frameworkJson("F-1", task)], { slaves }), 1000).tasks[0];
const checks = (...results: boolean[]) => results.map((healthy) => ({ state: "TASK_RUNNING", healthy }));

describe("a view", () => {
  it.each<[string, number, Partial<MasterState>]>([
    ["two of three", 2, { recovered_slaves: [agentJson(2), agentJson(3)] }],
    ["none", 0, {}],
    ["all, while the new leader has not read its registry", 1, { slaves: [] }],
  ])("has the leader, its election time, and the number of missing agents: %s", (_, lacking, agents) => {
    const state = masterState([], { leader: "master@10.0.0.5:5050", elected_time: 1234.5, ...agents });

    expect(viewOf(state, 2000).leader).toEqual({
      id: "M",
      address: "10.0.0.5",
      endpoint: "10.0.0.5:5050",
      electedAt: 1234,
      lacking,
    });
  });

  it.each([undefined, {} as MasterState])("has only its time if the answer is %j", (state) => {
    expect(viewOf(state, 7)).toEqual({ askedAt: 7, agents: [], awaited: [], frameworks: [], tasks: [] });
  });

  it("has the framework, state and definition of a task, and since when it is in that state", () => {
    const statuses = [5, 17.9].map((timestamp) => ({ state: "TASK_RUNNING", timestamp }));

    expect(seen(taskJson(TASK, { statuses }))).toMatchObject({
      replica: "web-1",
      framework: "F-1",
      state: "TASK_RUNNING",
      hash: "h1",
      since: 17.9,
      startedAt: 5,
    });
    expect(seen({ id: TASK, name: "web", slave_id: "A-1", state: "TASK_STAGING" })).toMatchObject({
      isLive: true,
      hash: "-",
      since: 1000,
      startedAt: 0,
    });
    expect(seen(taskJson(TASK, { state: "TASK_FAILED" }))).toMatchObject({ isLive: false });
    expect(seen(taskJson("of-somebody-else"))).toBeUndefined();
  });

  it.each<[string, TaskOptions, boolean, number]>([
    ["has no check", {}, true, 2],
    ["has not been checked yet", { health_check: {} }, false, 0],
    ["has passed its check", { healthy: true }, true, 2],
    ["has failed its check", { healthy: false }, false, 1],
    [
      "has failed its last check, and has no address",
      { health_check: {}, statuses: checks(true, false) },
      false,
      0,
    ],
    ["is being killed", { state: "TASK_KILLING" }, false, 0],
    ["is on an agent that does not answer", { slave_id: "A-2" }, false, 1],
    ["is on an agent that is drained", { slave_id: "A-3" }, true, 2],
  ])("has the health and the rank of a task that %s", (_, options, isHealthy, rank) => {
    expect(seen(taskJson(TASK, { ...options, labels: { [LABELS.routes]: "5 80,81" } }))).toMatchObject({
      isHealthy,
      route: { rank, drainSec: 5, ports: "80,81" },
    });
  });

  it.each([
    [{}, { isConnected: true, isTakenOver: true, isMoving: false, hasLiveTask: true, service: "web" }],
    [
      { connected: false, failover_timeout: 0 },
      { isConnected: false, isTakenOver: false },
    ],
    [{ labels: [{ key: MOVING_LABEL, value: "yes" }] }, { isMoving: true }],
    [
      { tasks: [], completed_tasks: [taskJson(TASK, { state: "TASK_FAILED" })] },
      { hasLiveTask: false, service: "web" },
    ],
  ])("describes a framework: %#", (more, expected) => {
    expect(viewOf(masterState([frameworkJson("F-1", taskJson(TASK), more)]), 1000).frameworks).toMatchObject([
      expected,
    ]);
  });
});
