import { reregister } from "../../../../../../simulation/lab/programs/mesos/master/registration";
import { awaitedAgent } from "../../../../../../simulation/lab/programs/mesos/master/registry";
import type { Registration, ReportedTask } from "../../../../../../simulation/lab/programs/mesos/messages";
import { ClusterState, emptyCluster } from "../../../../../../simulation/mesos/cluster-state";
import { teardown } from "../../../../../../simulation/mesos/framework";
import { NOTHING } from "../../../../../../simulation/mesos/resources";

const INFO = { user: "root", role: "*", checkpoint: true, partitionAware: false };

function reported(framework: string, task: string): ReportedTask {
  return {
    framework,
    info: INFO,
    task: {
      name: task,
      task_id: { value: task },
      agent_id: { value: "" },
      resources: [{ name: "cpus", type: "SCALAR", scalar: { value: 0.5 } }],
    },
    container: `container of ${task}`,
    state: "TASK_RUNNING",
    statuses: [],
  };
}

function registration(tasks: readonly ReportedTask[]): Registration {
  return {
    id: "S0",
    address: "10.0.1.4",
    port: 5051,
    hostname: "10.0.1.4",
    resources: "cpus:2;mem:100",
    attributes: { zone: "a" },
    tasks,
  };
}

const register = (state: ClusterState, tasks: readonly ReportedTask[]) =>
  reregister(state, registration(tasks), "S0", 7);

describe("an agent that registers again", () => {
  it("keeps its identity, and its frameworks are known as recovered", () => {
    const { state, effects } = register(emptyCluster(1), [reported("F1", "a"), reported("F2", "b")]);
    expect(effects).toEqual([]);
    expect(state.agents).toMatchObject([
      { id: "S0", address: "10.0.1.4", attributes: { zone: "a" }, reregisteredAt: 7 },
    ]);
    expect(state.frameworks).toMatchObject([
      { id: "F1", recovered: true, active: false, tasks: [{ agent: "S0", state: "TASK_RUNNING" }] },
      { id: "F2", recovered: true, active: false, tasks: [{ container: "container of b" }] },
    ]);
  });

  it("is listed once, however often it registers", () => {
    const once = register(emptyCluster(1), [reported("F1", "a")]).state;
    const twice = register(once, [reported("F1", "a")]).state;
    expect(twice).toEqual(once);
  });

  it("is no longer awaited, while the others still are", () => {
    const recovered = ["S0", "S1"].map((id) => awaitedAgent({ id, address: "10.0.1.4", total: NOTHING }, 3));
    const { state } = register({ ...emptyCluster(1), recovered }, []);
    expect(state.agents).toMatchObject([{ id: "S0" }]);
    expect(state.recovered).toMatchObject([{ agent: { id: "S1" } }]);
  });

  it("has to end the tasks of a framework that was removed", () => {
    const known = register(emptyCluster(1), [reported("F1", "a")]).state;
    const removed = { ...known, frameworks: [], removed: known.frameworks };
    const { state, effects } = register(removed, [reported("F1", "a")]);
    expect(effects).toEqual([{ kind: "shutdown", machine: "10.0.1.4:5051", framework: "F1" }]);
    expect(state.frameworks).toEqual([]);
  });

  it("brings back tasks that were out of reach", () => {
    const known = register(emptyCluster(1), [reported("F1", "a")]).state;
    const [framework] = known.frameworks;
    if (framework === undefined) throw new Error("the framework is there");
    const lost = {
      ...known,
      agents: [],
      frameworks: [{ ...framework, tasks: [], unreachable: framework.tasks }],
    };
    expect(register(lost, [reported("F1", "a")]).state.frameworks).toMatchObject([
      { tasks: [{ agent: "S0" }], unreachable: [] },
    ]);
  });

  it("has to end its tasks while it is drained", () => {
    const { state } = register(emptyCluster(1), [reported("F1", "a")]);
    const agents = state.agents.map((agent) => ({ ...agent, draining: { markGone: true } }));
    expect(register({ ...state, agents }, [reported("F1", "a")]).effects).toEqual([
      { kind: "kill", machine: "10.0.1.4:5051", framework: "F1", task: "a" },
    ]);
  });

  it("has lost the tasks it does not name", () => {
    const known = register(emptyCluster(1), [reported("F1", "a"), reported("F2", "b")]).state;
    expect(register(known, [reported("F2", "b")]).state.frameworks).toMatchObject([
      { tasks: [{ state: "TASK_LOST" }] },
      { tasks: [{ state: "TASK_RUNNING" }] },
    ]);
  });

  it("brings back a forgotten framework without its task, which a teardown still ends", () => {
    const known = register(emptyCluster(1), []).state;
    const { state } = register(known, [reported("F1", "a")]);
    expect(state.frameworks).toMatchObject([{ id: "F1", tasks: [] }]);
    expect(teardown(state, { kind: "teardown", framework: "F1", at: 8 }).effects).toEqual([
      { kind: "shutdown", machine: "10.0.1.4:5051", framework: "F1" },
    ]);
  });
});
