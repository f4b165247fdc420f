import { TerraformVariable } from "cdktf";
import { testCluster, testStack } from "../support/stacks";
import { allResources } from "../support/template";

const GROUP = { agentType: "m7i.large" };

describe("the name of a group", () => {
  it.each([
    ["Volumes", "Cluster_Volumes_Agent1_8FB5942B"],
    ["Routers", "Cluster_Routers_Agent1_47A04125"],
  ])("may be %s, and its machine keeps its id, which states have", (name, id) => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router: { cidrs: [] } });
    cluster.addAgentGroup(name, GROUP);
    cluster.addVolume("db", { sizeGiB: 1 });

    expect(allResources(stack).map((one) => one.id)).toContain(id);
    expect(() => cluster.addAgentGroup(name.toLowerCase(), GROUP)).toThrow(
      "that the cluster does not use yet",
    );
  });

  it("is refused only if it is one of a fixed list, so that no live group has to go", () => {
    const stack = testStack();
    const registryAuth = new TerraformVariable(stack, "logins", { type: "string", sensitive: true })
      .stringValue;
    const cluster = testCluster(stack, { agentCount: 1, registryAuth, outbound: [], taskLogDays: 7 });
    const isRefused = (name: string): boolean => {
      try {
        cluster.addAgentGroup(name, GROUP);
        return false;
      } catch (error) {
        return (error as Error).message.includes("does not use yet");
      }
    };

    expect(
      cluster.node.children
        .map(({ node }) => node.id)
        .filter(isRefused)
        .sort(),
    ).toEqual(
      "Agents Firewall Image InstanceProfile Join Launcher MasterCount Masters Partition PrivateKey Reachable RegistryAuth TaskLogs Weave WeaveRange".split(
        " ",
      ),
    );
  });
});
