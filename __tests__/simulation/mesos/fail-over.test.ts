import { type ClusterState, liveTasks, runningAnywhere } from "../../../simulation/mesos/cluster-state";
import { agentFrameworksJson } from "../../../simulation/mesos/http/executor-json";
import { stateJson } from "../../../simulation/mesos/http/state-json";
import { healthUpdate } from "../../../simulation/mesos/status-update";
import { ModelCluster, taskOf } from "../rehearsal/mesos/model";

const FAIL_OVER = { electionSec: 10, reregisterSec: 3, reregisterTimeoutSec: 600 };

function threeMasters(): { cluster: ModelCluster; process: number } {
  const cluster = new ModelCluster({ masters: ["a", "b", "c"], failOver: FAIL_OVER });
  const process = cluster.execute(taskOf("web"));
  cluster.run(process);
  return { cluster, process };
}

function killLeader(cluster: ModelCluster): void {
  cluster.happen({ kind: "masterDown", address: cluster.state.leader?.address ?? "", nextId: "next" });
}

/** What the leader says of agents and frameworks. */
function seen(state: ClusterState) {
  const { leader } = state;
  if (leader === undefined) return undefined;
  const json = stateJson(state, leader, undefined);
  const frameworks = json.frameworks as unknown as { connected: boolean; tasks: { state: string }[] }[];
  return {
    slaves: (json.slaves as unknown[]).length,
    recovered: (json.recovered_slaves as { id: string }[]).map(({ id }) => id),
    frameworks: frameworks.map(({ connected, tasks }) => [connected, ...tasks.map((task) => task.state)]),
  };
}

describe("a framework with a failover timeout", () => {
  it("keeps its task when the process is gone that has subscribed in the place of mesos-execute", () => {
    const cluster = new ModelCluster();
    const process = cluster.execute(taskOf("web"));
    cluster.run(process);
    const info = { name: "alone", user: "root", role: "*", checkpoint: true, partitionAware: false };
    const successor = { process: 99, framework: "L1-0000", info: { ...info, failoverSec: 3600 } };
    cluster.happen({ kind: "subscribe", ...successor });
    expect(cluster.execution(process)).toMatchObject({ exit: 1 });
    expect(cluster.execution(process).lines.at(-1)).toContain("Framework failed over");

    cluster.happen({ kind: "disconnect", process: 99 });

    expect(seen(cluster.state)?.frameworks).toEqual([[false, "TASK_RUNNING"]]);
    expect(cluster.done).not.toContainEqual(expect.objectContaining({ kind: "shutdown" }));
  });
});

describe("a change of the leader", () => {
  it("takes as long as an election, and as long as agents take to register again", () => {
    const { cluster } = threeMasters();
    killLeader(cluster);
    cluster.pass(9);
    expect(cluster.state.leader).toBeUndefined();

    cluster.pass(1);
    expect(cluster.state.leader?.address).toBe("b");
    expect(seen(cluster.state)).toEqual({ slaves: 0, recovered: ["L2-S0"], frameworks: [] });

    cluster.pass(3);
    expect(seen(cluster.state)).toEqual({ slaves: 1, recovered: [], frameworks: [[false, "TASK_RUNNING"]] });
  });

  it("waits for an election until there is a majority", () => {
    const { cluster } = threeMasters();
    killLeader(cluster);
    cluster.happen({ kind: "masterDown", address: "c", nextId: "none" });
    cluster.pass(30);
    expect(cluster.state.leader).toBeUndefined();

    cluster.happen({ kind: "masterUp", address: "a", id: "again" });

    expect(cluster.state.leader?.address).toBe("b");
  });

  it("has agents register again one after another", () => {
    const cluster = new ModelCluster({ masters: ["a", "b", "c"], agents: 3, failOver: FAIL_OVER });
    killLeader(cluster);
    cluster.pass(10);
    const slaves = [0, 1, 1, 1].map((seconds) => {
      cluster.pass(seconds);
      return seen(cluster.state)?.slaves;
    });

    expect(slaves).toEqual([0, 1, 2, 3]);
  });

  it("returns its task to a framework that subscribed early, once the agent is back", () => {
    const { cluster, process } = threeMasters();
    killLeader(cluster);
    cluster.pass(10);
    cluster.subscribe(process);
    expect(seen(cluster.state)?.frameworks).toEqual([[true]]);

    cluster.pass(3);

    expect(seen(cluster.state)?.frameworks).toEqual([[true, "TASK_RUNNING"]]);
  });

  it("ends the tasks of a framework that was removed meanwhile", () => {
    const { cluster, process } = threeMasters();
    killLeader(cluster);
    cluster.pass(10);
    cluster.subscribe(process);
    cluster.happen({ kind: "disconnect", process });

    cluster.pass(3);

    expect(cluster.done).toContainEqual({ kind: "shutdown", machine: "agent-0", framework: "L2-0000" });
    expect(runningAnywhere(cluster.state)).toEqual([]);
  });

  it("drains an agent as soon as it is back, if it was to be drained before", () => {
    const { cluster } = threeMasters();
    killLeader(cluster);
    cluster.pass(10);
    cluster.happen({ kind: "agentDrain", agent: "L2-S0", markGone: true });
    expect(cluster.done.at(-1)).not.toMatchObject({ kind: "kill" });

    cluster.pass(3);

    const task = { machine: "agent-0", framework: "L2-0000", task: "web" };
    expect(cluster.done).toContainEqual({ kind: "kill", ...task });
    expect(cluster.state.agents).toMatchObject([{ id: "L2-S0", draining: { markGone: true } }]);
  });

  it("gives up an agent that is not back, and ends its tasks", () => {
    const { cluster } = threeMasters();
    killLeader(cluster);
    cluster.pass(10);

    cluster.happen({ kind: "agentGone", agent: "L2-S0" });
    cluster.pass(3);

    expect(cluster.done).toContainEqual({ kind: "shutdown", machine: "agent-0", framework: "L2-0000" });
    expect(seen(cluster.state)).toEqual({ slaves: 0, recovered: [], frameworks: [] });
  });

  it.each([
    ["nobody leads", 5],
    ["the agent is not back", 11],
  ])("reports the end of a task while %s as soon as there is a receiver", (_, seconds) => {
    const { cluster, process } = threeMasters();
    killLeader(cluster);
    cluster.pass(seconds);
    cluster.report(process, "TASK_FAILED");
    cluster.pass(13 - seconds);
    expect(liveTasks(cluster.state)).toEqual([]);
    expect(cluster.execution(process).exit).toBeUndefined();

    cluster.subscribe(process);

    expect(cluster.execution(process)).toMatchObject({ exit: 0 });
    expect(cluster.execution(process).lines).toContain("Received status update TASK_FAILED for task 'web'");
  });

  it("drops the tasks of an agent that does not return, without a status update", () => {
    const { cluster, process } = threeMasters();
    cluster.happen({ kind: "agentDown", machine: "agent-0" });
    killLeader(cluster);
    cluster.pass(10);
    cluster.subscribe(process);
    cluster.pass(599);
    expect(seen(cluster.state)).toEqual({ slaves: 0, recovered: ["L2-S0"], frameworks: [[true]] });

    cluster.pass(1);

    expect(seen(cluster.state)).toEqual({ slaves: 0, recovered: [], frameworks: [[true]] });
    expect(cluster.execution(process).exit).toBeUndefined();
    expect(cluster.execution(process).lines.at(-1)).toBe("Subscribed with ID L2-0000");
  });

  it("lets an agent that comes late be back with its id and its tasks", () => {
    const { cluster } = threeMasters();
    cluster.happen({ kind: "agentDown", machine: "agent-0" });
    killLeader(cluster);
    cluster.pass(60);

    cluster.addAgent("agent-0");

    expect(cluster.state.agents).toMatchObject([{ id: "L2-S0", downSince: undefined }]);
    expect(seen(cluster.state)).toEqual({ slaves: 1, recovered: [], frameworks: [[false, "TASK_RUNNING"]] });
  });

  it("keeps the time of an update that has waited for the new leader, so that the agent's later one still counts", () => {
    const { cluster } = threeMasters();
    killLeader(cluster);
    cluster.pass(13);

    const framework = cluster.state.frameworks[0]?.id ?? "";
    cluster.happen({ kind: "status", framework, task: "web", update: healthUpdate(false), madeAt: 5 });

    expect(liveTasks(cluster.state)[0]?.statuses.at(-1)).toMatchObject({ healthy: false, at: 5 });
  });

  it("has the leader learn late of an orphan's later updates, as nobody acknowledges the first", () => {
    const { cluster, process } = threeMasters();
    killLeader(cluster);
    cluster.pass(13);
    const states = () => seen(cluster.state)?.frameworks.flatMap(([, ...tasks]) => tasks);
    const known = () =>
      agentFrameworksJson(cluster.state, "L2-S0").flatMap(
        ({ executors }) => executors as { tasks: object[] }[],
      );

    cluster.report(process, "TASK_RUNNING");
    cluster.report(process, "TASK_FAILED");
    expect(known()).toMatchObject([{ tasks: [], completed_tasks: [{ id: "web", state: "TASK_FAILED" }] }]);
    cluster.pass(9);
    expect(states()).toEqual(["TASK_RUNNING"]);

    cluster.pass(1);
    expect(states()).toEqual(["TASK_FAILED"]);
  });

  it("keeps an orphan's task that has ended in the list of its tasks, since nobody acknowledges its end", () => {
    const { cluster, process } = threeMasters();
    killLeader(cluster);
    cluster.pass(13);

    cluster.report(process, "TASK_FAILED");

    expect(seen(cluster.state)?.frameworks).toEqual([[false, "TASK_FAILED"]]);
  });
});
