import { ModelCluster, ModelOptions, taskOf } from "../rehearsal/mesos/model";

/** A cluster with one task that runs. */
function running(options: ModelOptions = {}, info = {}) {
  const cluster = new ModelCluster(options);
  const process = cluster.execute(taskOf("web"), info);
  cluster.run(process);
  return { cluster, process };
}

const states = (statuses: readonly { state: string }[] = []) => statuses.map(({ state }) => state);

describe("surprising behaviour of the real Mesos", () => {
  it("offers an agent to one framework at a time", () => {
    const cluster = new ModelCluster({ agents: 0 });
    for (const id of ["a", "b"]) cluster.execute(taskOf(id));

    cluster.addAgent("agent");

    expect([...cluster.executions.values()].filter(({ state }) => state.launched)).toHaveLength(1);
  });

  it("makes no larger offer after mesos-execute has declined a small one", () => {
    const cluster = new ModelCluster({ agents: 0 });
    const process = cluster.execute(taskOf("big", "cpus:4;mem:32"));
    cluster.addAgent("small");
    cluster.addAgent("large", "cpus:8;mem:1024");

    cluster.pass(10);

    expect(cluster.execution(process).state.launched).toBe(false);
  });

  it("gives mesos-execute the exit code 0 for a failed task", () => {
    const { cluster, process } = running();

    cluster.report(process, "TASK_FAILED");

    expect(cluster.execution(process).exit).toBe(0);
  });

  it("ends a framework with the connection of its process", () => {
    const { cluster, process } = running();

    cluster.happen({ kind: "disconnect", process });

    expect(cluster.state.frameworks).toHaveLength(0);
    expect(cluster.done.filter(({ kind }) => kind === "shutdown")).toHaveLength(1);
  });

  it("keeps a framework of an earlier leader whose process is gone", () => {
    const { cluster } = running({ masters: ["a", "b", "c"] });

    cluster.happen({ kind: "masterDown", address: "a", nextId: "next" });
    cluster.pass(100);

    expect(cluster.state.leader).toMatchObject({ address: "b", id: "next" });
    expect(cluster.state.frameworks).toMatchObject([{ recovered: true, active: false }]);
  });

  it("lets two frameworks run a task of the same id", () => {
    const { cluster } = running();

    const process = cluster.execute(taskOf("web"));

    const seen = cluster.state.frameworks.map(({ tasks }) => tasks.map(({ info }) => info.task_id.value));
    expect(seen).toEqual([["web"], ["web"]]);
    expect(cluster.execution(process).lines.join("\n")).not.toContain("TASK_ERROR");
  });

  it("adds TASK_KILLED to a finished task of a removed framework", () => {
    const { cluster, process } = running();

    cluster.report(process, "TASK_FINISHED");

    const task = cluster.state.removed[0]?.completed[0];
    expect(states(task?.statuses)).toEqual(["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED", "TASK_KILLED"]);
    expect(task?.state).toBe("TASK_FINISHED");
  });

  it("lists no task that it has refused", () => {
    const cluster = new ModelCluster();

    cluster.execute(taskOf("a/b"));

    expect(cluster.state.removed.flatMap(({ completed }) => completed)).toHaveLength(0);
  });

  it("lets a partition-aware framework wait for a task on a lost agent", () => {
    const { cluster, process } = running({}, { partitionAware: true });
    cluster.happen({ kind: "agentDown", machine: "agent-0" });

    cluster.happen({ kind: "agentLost", agent: "L1-S0", downSince: cluster.now });

    expect(cluster.execution(process).exit).toBeUndefined();
    expect(cluster.execution(process).lines).toContain(
      "Received status update TASK_UNREACHABLE for task 'web'",
    );
  });

  it("loses a task without checkpoints as soon as its agent is down", () => {
    const { cluster, process } = running({}, { checkpoint: false });

    cluster.happen({ kind: "agentDown", machine: "agent-0" });

    expect(cluster.execution(process).exit).toBe(0);
  });

  it("refuses the id of a framework that was torn down", () => {
    const { cluster, process } = running();
    cluster.happen({ kind: "teardown", framework: "L1-0000" });

    cluster.subscribe(process);

    expect(cluster.execution(process).exit).toBe(1);
  });
});
