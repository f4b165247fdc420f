import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, Testing } from "cdktf";
import { MesosCluster, Network, SockShop } from "../../lib";
import { importedCluster, testApp, testCluster, testStack } from "../support/stacks";

const OPTIONS = {
  clusterName: "small",
  keyName: "key",
  ssh: { privateKeyFile: "~/key" },
  adminCidrs: ["203.0.113.7/32"],
};

function synthesized(
  declare: (stack: TerraformStack) => unknown,
): Record<"provider" | "resource", Record<string, unknown>> {
  const stack = new TerraformStack(testApp(), "test");
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  declare(stack);
  return JSON.parse(Testing.synth(stack, true));
}

describe("a stack has one provider for null_resource", () => {
  it.each<[string, (stack: TerraformStack) => unknown]>([
    ["if the program declares none", (stack) => importedCluster(stack)],
    [
      "if the program declares one after the cluster",
      (stack) => [importedCluster(stack), new NullProvider(stack, "Null")],
    ],
    [
      "if it has two clusters",
      (stack) => [importedCluster(stack), new MesosCluster(stack, "Mesos", OPTIONS)],
    ],
  ])("%s", (_, declare) => expect(synthesized(declare).provider.null).toEqual([{}]));
});

describe("a cluster without 'network'", () => {
  it("keeps its machines when the program declares that network later", () => {
    const before = synthesized((stack) => new MesosCluster(stack, "Mesos", OPTIONS)).resource;
    const after = synthesized((stack) => {
      const network = new Network(stack, "MesosNetwork", { networkName: "small" });
      return new MesosCluster(stack, "Mesos", { ...OPTIONS, network });
    }).resource;

    expect(Object.keys(before)).toEqual(expect.arrayContaining(["aws_vpc", "aws_instance"]));
    expect({ ...after, terraform_data: {} }).toEqual({ ...before, terraform_data: {} });
  });

  it("names its own property if the name is wrong", () => {
    expect(() => new MesosCluster(testStack(), "Mesos", { ...OPTIONS, clusterName: "No" })).toThrow(
      "test/Mesos: 'clusterName' must",
    );
  });
});

it("addAgentGroup returns the new agents", () => {
  const cluster = testCluster(testStack(), { agentCount: 1 });
  const agentResources = { cpus: 1, memoryMiB: 2048 };

  expect(cluster.addAgentGroup("Big", { agentType: "t3.large", agentCount: 2, agentResources })).toEqual({
    groupName: "Big",
    agentResources,
    agents: [cluster.agents[1], cluster.agents[2]],
    agentAddresses: [cluster.agentAddresses[1], cluster.agentAddresses[2]],
  });
});

it("SockShop offers the volumes of its databases", () => {
  const stack = testStack();
  const { volumes } = new SockShop(stack, "Shop", {
    cluster: testCluster(stack, { router: { cidrs: [] } }),
  });

  expect(
    Object.values(volumes)
      .map(({ volumeName }) => volumeName)
      .sort(),
  ).toEqual(["carts-db", "orders-db", "session-db", "user-db"]);
});
