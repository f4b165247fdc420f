import { Testing } from "cdktf";

import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../lib/task/properties/mesos-task-props";
import type { MesosClusterAttributes } from "../../lib/cluster/imported/imported-cluster";
import { UpdateStrategy } from "../../lib/task/properties/update-strategy";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";

type Tasks = Record<string, Partial<MesosTaskProps>>;

const AGENTS = { agentCount: 3, agentResources: { cpus: 2, memoryMiB: 6144 } };

function declare(tasks: Tasks, attributes: Partial<MesosClusterAttributes> = AGENTS) {
  const stack = testStack();
  const cluster = importedCluster(stack, attributes);
  for (const [taskName, props] of Object.entries(tasks)) {
    new MesosTask(stack, taskName, { cluster, taskName, image: "nginx", ...props });
  }
  return { stack, cluster };
}

/** What a synth of the tasks is refused with. */
function refusal(tasks: Tasks, attributes?: Partial<MesosClusterAttributes>): string[] {
  const { stack } = declare(tasks, attributes);
  try {
    Testing.synth(stack, true);
  } catch (error) {
    return (error as Error).message.split("\n").filter((line) => line.startsWith("  ["));
  }
  return [];
}

function warnings(tasks: Tasks): string[] {
  return warningsOf(declare(tasks).stack);
}

describe("the tasks of a cluster", () => {
  it("are each refused at synth when a link has no target", () => {
    expect(refusal({ web: { links: [{ taskName: "db", port: 1 }] }, db: { ports: [3306] } })).toEqual([
      "  [test/Cluster] test/web: 'links' must name a port of the other task, got 1 of \"db\", which has 3306; " +
        "correct the link or that task's 'ports' ('expose' in a Compose file)",
    ]);
  });

  it("may be linked to at a port of the agent", () => {
    const links = [{ taskName: "router", port: 80 }];

    expect(refusal({ web: { links }, router: { hostPorts: [80] } })).toEqual([]);
  });

  it("are refused when they wait for each other, before Terraform sees a cycle", () => {
    const after = (taskName: string) => ({ ports: [1], links: [{ taskName, port: 1, startAfter: true }] });

    expect(refusal({ a: after("b"), b: after("a") })).toEqual([
      "  [test/Cluster] test/a: 'links' must not make tasks wait for each other, got a → b → a; " +
        "remove 'startAfter' or 'restartAfter' from one of them",
    ]);
  });

  it("are refused when the agents cannot hold them", () => {
    expect(refusal({ web: { cpus: 1.95 }, api: { replicas: 5, cpus: 1 } })).toEqual([
      "  [test/Cluster] test/web: 'cpus' must be at most 1.9, as an agent has 2 and Mesos' executor takes 0.1, " +
        "got 1.95; use less, or larger agents",
      "  [test/Cluster] test/Cluster: the tasks must fit on the agents, got 8.9 cpus of tasks " +
        "(1.95 of them to update the largest) for 6 cpus of 3 agents; use fewer or smaller tasks, or more or larger agents",
    ]);
  });

  it("are refused when a port is taken by more replicas than there are agents", () => {
    expect(
      refusal({ a: { hostPorts: [80], replicas: 3 }, b: { hostPorts: [80] } }, { agentCount: 3 }),
    ).toEqual([
      '  [test/Cluster] test/Cluster: port 80 can be used only once on each agent, got 4 replicas of "a" and "b" for 3 ' +
        "agents; use fewer replicas, another port, or more agents",
    ]);
  });

  it("are not checked for capacity if the agents are unknown", () => {
    expect(refusal({ web: { cpus: 64, hostPorts: [80], replicas: 9 } }, {})).toEqual([]);
  });

  it("are checked against the agents of a cluster that the library creates", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 2, agentType: "t3.medium" });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", memoryMiB: 2529 });

    new MesosTask(stack, "Dns", { cluster, taskName: "dns", image: "nginx", hostPorts: [53] });

    expect(() => Testing.synth(stack, true)).toThrow(
      "test/Dns: 'hostPorts' must be ports the agents offer, 80 and 31000 to 32000, got 53",
    );
    expect(() => Testing.synth(stack, true)).toThrow(
      /test\/Web: 'memoryMiB' must be at most 2528,.*got 2529\b/,
    );
  });

  it("are warned of when their sums fit, but no way to place them is found", () => {
    expect(warnings({ web: { replicas: 4, cpus: 1.5, updateStrategy: UpdateStrategy.STOP_FIRST } })).toEqual([
      "in total, the tasks fit on 3 agents of 2 cpus and 6144 MiB, but no way was found to place them all: " +
        'no agent has capacity left for "web", which may wait for an offer forever; use smaller tasks, or more or larger agents',
    ]);
    expect(warnings({ web: { replicas: 14, cpus: 0.4 } })).toEqual([]);
  });

  it("are warned of when an update finds no place for a second replica of the largest", () => {
    expect(warnings({ web: { replicas: 3, cpus: 1.5 } })).toEqual([
      expect.stringContaining('no agent has capacity left for "web"'),
    ]);
  });
});
