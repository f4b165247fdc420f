import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack } from "cdktf";

import { LoadBalancer } from "../../lib/cluster/balancers/load-balancer";
import { testApp, testCluster, testNetwork } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";

/** Addresses in `depends_on` that the stack does not have. */
function missing(stack: TerraformStack): string[] {
  const { resource } = configurationOf(stack);
  const resources = Object.entries(resource as Record<string, Record<string, Block>>);
  const addresses = resources.flatMap(([type, ids]) => Object.keys(ids).map((id) => `${type}.${id}`));
  const named = resources.flatMap(([, ids]) =>
    Object.values(ids).flatMap(({ depends_on = [] }) => depends_on),
  );
  return named.filter((address: string) => !addresses.includes(address));
}

describe("ownDependencies", () => {
  it("leaves out resources of other stacks, which then come first", () => {
    const app = testApp();
    const [network, cluster, balancer] = ["network", "cluster", "balancer"].map((name) => {
      const stack = new TerraformStack(app, name);
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      new NullProvider(stack, "Null");
      return stack;
    }) as [TerraformStack, TerraformStack, TerraformStack];

    const mesos = testCluster(cluster, { network: testNetwork(network) });
    new LoadBalancer(balancer, "Balancer", { cluster: mesos, port: 80, cidrs: ["0.0.0.0/0"] });

    expect([cluster, balancer].flatMap(missing)).toEqual([]);
    expect(cluster.dependencies).toEqual([network]);
    expect(balancer.dependencies).toContain(network);
  });
});
