import type { TerraformStack } from "cdktf";
import { HostCluster, type IMesosCluster } from "../../lib";
import { volumeOf } from "../../lib/compose/default-volume";
import { testCluster, testStack } from "../support/stacks";

const PLAN = { applicationName: "blog", storesData: true };

const onAws = (stack: TerraformStack) => testCluster(stack, { mastersRunTasks: true, agentCount: 2 });
const onHosts =
  (...agents: number[]) =>
  (stack: TerraformStack) =>
    new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: [{ host: "192.168.1.1" }],
      agents: agents.map((number) => ({ host: `192.168.1.${number}` })),
      ssh: { privateKeyFile: "~/.ssh/demo", user: "me" },
    });

function agentOf(cluster: (stack: TerraformStack) => IMesosCluster, volumeHost?: string): string | undefined {
  const stack = testStack();
  return volumeOf(stack, { cluster: cluster(stack), volumeHost }, PLAN)?.volumeId.replace("blog-data@", "");
}

describe("the default volume of an application", () => {
  it("stays on a master that runs tasks when agents are added, in any order", () => {
    expect([agentOf(onAws), agentOf(onHosts(2, 1))]).toEqual(["master-1", "192.168.1.1"]);
  });

  it("is otherwise on the first agent", () => {
    expect(agentOf(onHosts(3, 2))).toBe("192.168.1.3");
  });

  it("is on its volumeHost", () => {
    expect([agentOf(onAws, "agent-2"), agentOf(onHosts(1, 2), "192.168.1.2")]).toEqual([
      "agent-2",
      "192.168.1.2",
    ]);
  });

  it("refuses a volumeHost that is not an agent, or that comes with a volume", () => {
    const cluster = onHosts(1)(testStack());

    expect(() => agentOf(onAws, "10.0.0.4")).toThrow(`'volumeHost' must be a machine like "agent-1"`);
    expect(() => agentOf(onHosts(2), "agent-1")).toThrow(`agents, like "192.168.1.2", got "agent-1"`);
    expect(() =>
      volumeOf(cluster, { cluster, volume: cluster.addVolume("a"), volumeHost: "b" }, PLAN),
    ).toThrow(/must be left out with 'volume'.*; set 'host' in the options of addVolume/);
  });
});
