import type { ReplicaStatus } from "../../../../client/cluster/replicas";
import { workloadsAmong } from "../../../../cli/commands/change-passwords/workloads";
import { passwordResources } from "../../../../cli/commands/change-passwords/resources";
import { testCluster, testStack } from "../../../support/stacks";

describe("the resources with passwords", () => {
  it("are found for three masters and all kinds of agents on AWS", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { masterCount: 3, agentCount: 1, router: { cidrs: ["0.0.0.0/0"] } });
    cluster.addAgentGroup("Big", { agentType: "t3.large", agentCount: 1 });
    cluster.addScalingGroup("Burst", { agentType: "t3.large", minCount: 1, maxCount: 2 });
    stack.prepareStack();

    const { joins, routers, stored, groups } = passwordResources(stack.toTerraform(), "test/Cluster");

    expect(joins.map((one) => one.split("_").at(-2))).toEqual([
      "Master1",
      "Master2",
      "Master3",
      "Agent1",
      "BigAgent1",
    ]);
    expect([routers.length, stored.length, groups.length]).toEqual([5, 1, 1]);
  });

  it("need a stack that creates the cluster", () => {
    expect(() => passwordResources({}, "test/Cluster")).toThrow("does not create the cluster");
  });
});

describe("the services and jobs that are stopped and started", () => {
  const replicas = [
    { service: "web", unit: "active" },
    { service: "web", unit: "active" },
    { service: "stopped", unit: "inactive" },
    { service: "migrate", unit: "inactive", completed: "framework" },
  ] as ReplicaStatus[];
  const declarations = [
    { name: "web", isStopped: false },
    { name: "backup", isJob: true, isStopped: false },
    { name: "held", isJob: true, isStopped: true },
  ];

  it("are not those that have completed, or that the user has stopped", () => {
    expect(workloadsAmong(replicas, declarations)).toEqual({ services: ["web"], jobs: ["backup"] });
  });

  it.each([
    ["change of passwords", { services: ["web"], jobs: ["backup"] }],
    ["restore", { services: [], jobs: [] }],
  ] as const)("include those that were stopped only for an interrupted run: %s", (kind, expected) => {
    const stopped = [{ service: "web", unit: "inactive", stopped_for: { kind } }] as ReplicaStatus[];
    const held = [{ name: "backup", isJob: true, isStopped: true, stoppedFor: { kind } }];

    expect(workloadsAmong(stopped, held)).toEqual(expected);
  });
});
