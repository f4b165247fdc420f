import { Eip } from "@cdktf/provider-aws/lib/eip";
import { Instance } from "@cdktf/provider-aws/lib/instance";
import { NetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import { RouteTableAssociation } from "@cdktf/provider-aws/lib/route-table-association";
import { Subnet } from "@cdktf/provider-aws/lib/subnet";
import type { TerraformStack } from "cdktf";

import type { INetwork } from "../../lib/network/i-network";
import { Network } from "../../lib/network/network";
import type { NetworkAttributes } from "../../lib/network/imported-network";
import { testCluster, testStack } from "../support/stacks";
import { resourcesOf } from "../support/template";

/** Subnets that another account shares, in which only machines can be created. */
function sharedNetwork(stack: TerraformStack, attributes: Partial<NetworkAttributes> = {}): INetwork {
  return Network.fromAttributes(stack, "Network", {
    vpcId: "vpc-1",
    vpcCidr: "10.0.0.0/16",
    masterAddresses: ["10.0.1.10", "10.0.2.10", "10.0.1.11"],
    availabilityZones: ["eu-west-1a", "eu-west-1b"],
    privateSubnetIds: ["subnet-1", "subnet-2"],
    ...attributes,
  });
}

describe("a cluster in shared subnets", () => {
  it("has its masters at the given addresses, and creates no subnet", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { network: sharedNetwork(stack), masterCount: 3 });

    expect(
      resourcesOf(stack, NetworkInterface).map(({ subnet_id: subnet, private_ips: ips }) => [subnet, ips]),
    ).toEqual([
      ["subnet-1", ["10.0.1.10"]],
      ["subnet-2", ["10.0.2.10"]],
      ["subnet-1", ["10.0.1.11"]],
    ]);
    expect(cluster.masterUrl).toBe("zk://10.0.1.10:2181,10.0.2.10:2181,10.0.1.11:2181/mesos");
    expect([...resourcesOf(stack, Subnet), ...resourcesOf(stack, RouteTableAssociation)]).toEqual([]);
  });

  it("may be in a single public subnet of the smallest size", () => {
    const stack = testStack();
    const network = sharedNetwork(stack, {
      vpcCidr: "192.168.7.0/28",
      masterAddresses: ["192.168.7.14"],
      availabilityZones: ["eu-west-1a"],
      publicSubnetIds: ["subnet-7"],
      publicRouteTableIds: ["rtb-7"],
      privateSubnetIds: undefined,
    });
    testCluster(stack, { network });

    expect(resourcesOf(stack, NetworkInterface)).toMatchObject([
      { subnet_id: "subnet-7", private_ips: ["192.168.7.14"] },
    ]);
    expect(resourcesOf(stack, Eip)).toHaveLength(1);
    expect(resourcesOf(stack, Instance)).toHaveLength(4);
  });

  it("fails unless each master has an address", () => {
    const stack = testStack();

    expect(() => testCluster(stack, { network: sharedNetwork(stack) })).toThrow(
      new Error(
        "test/Cluster: 'masterAddresses' of the network must have one address for each master, of which there are 1, " +
          'got ["10.0.1.10","10.0.2.10","10.0.1.11"]',
      ),
    );
  });

  it("fails when another cluster has the addresses", () => {
    const stack = testStack();
    const network = sharedNetwork(stack, { masterAddresses: ["10.0.1.10"] });
    testCluster(stack, { network });

    expect(() => testCluster(testStack(), { network })).toThrow(
      new Error(
        "test/Cluster: 'masterAddresses' of the network must be free, got those of test/Cluster; " +
          "call 'Network.fromAttributes' once for each cluster, with different addresses",
      ),
    );
  });
});
