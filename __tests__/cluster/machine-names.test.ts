import { HostCluster, MesosCluster, MesosTask } from "../../lib";
import { testCluster, testStack } from "../support/stacks";
import { configurationOf } from "../support/template";

it("machines on AWS have the names by which commands call them", () => {
  const cluster = testCluster(testStack(), { mastersRunTasks: true, agentCount: 1 });
  cluster.addAgentGroup("Big", { agentType: "m7i.large" });

  expect(cluster.masters.map(({ name }) => name)).toEqual(["master-1"]);
  expect(cluster.agents.map(({ name }) => name)).toEqual(["master-1", "agent-1", "agent-big-1"]);
});

it("those names change no trigger, also if a program passes the machines on", () => {
  const synthWith = (change: object) => {
    const stack = testStack();
    const masters = testCluster(stack).masters.map((one) => ({ ...one, ...change }));
    const cluster = MesosCluster.fromAttributes(stack, "Again", {
      clusterName: "again",
      masters,
      masterUrl: "10.0.0.4:5050",
      ssh: { privateKeyFile: "/key" },
    });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27" });
    return JSON.stringify(configurationOf(stack));
  };

  expect(synthWith({})).toBe(synthWith({ name: undefined }));
  expect(synthWith({ name: "other" })).toContain("/other/");
});

it("a host without a name has its address as one, which the stack does not record as a given name", () => {
  const stack = testStack();
  const cluster = new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [{ host: "192.0.2.1" }],
    agents: [{ host: "192.0.2.2" }, { host: "192.0.2.3", name: "attic" }],
    ssh: { privateKeyFile: "/key" },
  });
  const volume = cluster.addVolume("data", { host: cluster.agents[0]?.name });

  expect([...cluster.masters, ...cluster.agents].map(({ name }) => name)).toEqual([
    "192.0.2.1",
    "192.0.2.2",
    "attic",
  ]);
  expect(volume._place.host).toBe("192.0.2.2");
  const text = JSON.stringify(configurationOf(stack));
  expect([...new Set(text.match(/(?<=bin\/follow-move )\S+/g))]).toEqual(["attic"]);
  expect(text).not.toContain("192.0.2.2/192.0.2.2/");
});
