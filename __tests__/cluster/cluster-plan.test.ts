import { type TerraformStack, TerraformVariable } from "cdktf";

import type { MesosClusterProps } from "../../lib/cluster/aws/cluster-props";
import type { NetworkAttributes } from "../../lib/network/imported-network";
import type { INetwork } from "../../lib/network/i-network";
import { Network } from "../../lib/network/network";
import { importedCluster, testCluster, testNetwork, testStack } from "../support/stacks";

function refusal(props: Partial<MesosClusterProps>, stack = testStack()): unknown {
  try {
    testCluster(stack, props);
  } catch (error) {
    return (error as Error).message;
  }
  return undefined;
}

/** An existing VPC with a private subnet. */
function ownNetwork(stack: TerraformStack, attributes: Partial<NetworkAttributes> = {}): INetwork {
  return Network.fromAttributes(stack, "Own", {
    vpcId: "vpc-1",
    vpcCidr: "10.0.0.0/16",
    reservedCidr: "10.0.255.0/26",
    availabilityZones: ["eu-west-1a"],
    privateSubnetIds: ["subnet-1"],
    privateRouteTableIds: ["rtb-1"],
    ...attributes,
  });
}

describe("planCluster", () => {
  test.each([
    ["t3.large", { cpus: 2, memoryMiB: 6144 }],
    ["m5.xlarge", { cpus: 4, memoryMiB: 13312 }],
  ])("computes the resources that a %s offers to tasks", (agentType, resources) => {
    expect(testCluster(testStack(), { agentType }).agentResources).toEqual(resources);
  });

  it("prefers explicit resources, for any instance type", () => {
    const agentResources = { cpus: 1, memoryMiB: 512 };

    expect(testCluster(testStack(), { agentType: "m1.large", agentResources }).agentResources).toEqual(
      agentResources,
    );
  });
});

describe("validateOwnerName", () => {
  it("fails when the cluster's name is over-long", () => {
    expect(refusal({ clusterName: "a".repeat(33) })).toBe(
      `test/Cluster: 'clusterName' must have at most 32 characters, got "${"a".repeat(33)}"`,
    );
  });

  it("fails when the cluster's name is ill-formed", () => {
    expect(refusal({ clusterName: "demo_1" })).toMatch(
      /test\/Cluster: 'clusterName' must be lower-case.*got "demo_1"/,
    );
  });
});

describe("validateGroupNames", () => {
  test.each(["sg", "sg-web"])(
    "fails for a cluster named %s, whose security groups AWS would refuse",
    (name) => {
      expect(refusal({ clusterName: name })).toContain(
        `test/Cluster: 'clusterName' must not begin with "sg-", got "${name}"`,
      );
    },
  );

  it("accepts other names that begin with the same letters, and a cluster that already exists", () => {
    expect(refusal({ clusterName: "sgx" })).toBeUndefined();
    expect(importedCluster(testStack(), { clusterName: "sg-web" }).clusterName).toBe("sg-web");
  });
});

describe("validateMasterCount", () => {
  test.each([
    [0, 1],
    [2, 3],
    [4, 5],
    [6, 5],
    [-1, 1],
    [1.5, 3],
  ])("fails when masterCount is %d", (masterCount, use) => {
    expect(refusal({ masterCount })).toMatch(
      new RegExp(`test/Cluster: 'masterCount' must be 1, 3 or 5.*got ${masterCount}; use ${use}$`),
    );
  });

  it("fails when several masters would share one zone", () => {
    const stack = testStack();

    expect(refusal({ masterCount: 3, network: testNetwork(stack, { zones: 1 }) }, stack)).toMatch(
      /test\/Cluster: 'network' must span at least 2 zones.*got 1;.*'zones'/,
    );
  });
});

describe("validateAgentCount", () => {
  test.each([0, -1, 2.5, NaN])("fails when agentCount is %d", (agentCount) => {
    expect(refusal({ agentCount })).toContain(
      `test/Cluster: 'agentCount' must be a whole number from 1 to 1000, got ${agentCount}`,
    );
  });
});

describe("validateInstanceType", () => {
  test.each(["masterType", "agentType"])("fails when %s is Arm", (property) => {
    expect(refusal({ [property]: "t4g.large" })).toContain(
      `test/Cluster: '${property}' must be an x86-64 instance type, got "t4g.large"`,
    );
  });

  test.each(["large", "t3.large ", "T3.large", "", "t3.large\n", "${x}.large"])(
    "fails when a type is %j",
    (masterType) => {
      expect(refusal({ masterType })).toBe(
        `test/Cluster: 'masterType' must be an instance type like "t3.large", got ${JSON.stringify(masterType)}`,
      );
    },
  );

  it("fails when a type is a token", () => {
    const stack = testStack();
    const agentType = new TerraformVariable(stack, "type", { type: "string" }).stringValue;

    expect(refusal({ agentType }, stack)).toContain("test/Cluster: 'agentType' must be known at synth");
  });
});

describe("validateResources", () => {
  test.each([
    ["cpus", { cpus: 0, memoryMiB: 512 }, 0],
    ["cpus", { cpus: NaN, memoryMiB: 512 }, NaN],
    ["memoryMiB", { cpus: 1, memoryMiB: -1 }, -1],
    ["memoryMiB", { cpus: 1, memoryMiB: Infinity }, Infinity],
  ])("fails when agentResources' %s is out of range: %j", (property, agentResources, got) => {
    expect(refusal({ agentResources })).toBe(
      `test/Cluster: 'agentResources.${property}' must be a number above 0, got ${got}`,
    );
  });

  it("fails when the size of the agents' type is not known", () => {
    expect(refusal({ agentType: "m1.large" })).toMatch(
      /test\/Cluster: 'agentResources' must be given.*"m1\.large".*agentCpus and agentMemoryMiB/,
    );
  });

  it("fails when the agents' type leaves no memory for tasks", () => {
    expect(refusal({ agentType: "t3.micro" })).toMatch(
      /test\/Cluster: 'agentType' must leave memory.*"t3\.micro".*1024 MiB/,
    );
  });
});

describe("validateSubnets", () => {
  it("fails when private addresses are asked for if there are no private subnets", () => {
    expect(refusal({ publicAddresses: false })).toMatch(
      /test\/Cluster: 'publicAddresses' is false.*test\/Network has no private/,
    );
  });

  it("fails when public addresses are asked for if there are no public subnets", () => {
    const stack = testStack();
    const network = ownNetwork(stack);

    expect(refusal({ network, publicAddresses: true }, stack)).toMatch(
      /test\/Cluster: 'publicAddresses' is true.*test\/Own has no public/,
    );
  });
});

describe("an existing VPC", () => {
  function warnings(attributes: Partial<NetworkAttributes>): unknown[] {
    const stack = testStack();
    const network = ownNetwork(stack, attributes);
    return testCluster(stack, { network }).node.metadata.map(({ data }) => data);
  }

  test.each<Partial<NetworkAttributes>>([
    { vpcCidr: "100.64.0.0/16", reservedCidr: "100.64.255.240/28" },
    { vpcCidr: "172.17.0.0/16", reservedCidr: "172.17.255.0/28" },
    { vpcCidr: "203.0.113.0/24", reservedCidr: "203.0.113.0/28" },
    { secondaryCidrs: ["100.127.0.0/16"], reservedCidr: "100.127.0.0/28" },
  ])("may have unusual ranges: %j", (attributes) => {
    expect(warnings(attributes)).toEqual([]);
  });

  it("fails when a secondary range overlaps the network of the tasks", () => {
    expect(() => warnings({ secondaryCidrs: ["100.64.0.0/16", "10.47.255.0/24"] })).toThrow(
      `test/Cluster/Weave: 'ipRange' must not overlap the VPC's "10.47.255.0/24", got "10.32.0.0/12"`,
    );
  });
});

describe("validateCidrs", () => {
  test.each(["0.0.0.0", "203.0.113.7/24", "everywhere", ""])("fails when adminCidrs holds %j", (cidr) => {
    expect(refusal({ adminCidrs: ["203.0.113.0/24", cidr] })).toBe(
      `test/Cluster: 'adminCidrs' must hold networks like "203.0.113.7/32", got ${JSON.stringify(cidr)}`,
    );
  });

  it("fails when a network that may reach the agents is invalid", () => {
    const cluster = testCluster(testStack());

    expect(() => cluster.allowToAgents("Shop", 80, ["all"], "the shop")).toThrow(
      new Error(`test/Cluster: 'cidrs' must hold networks like "203.0.113.7/32", got "all"`),
    );
  });

  it("leaves tokens to the variable's own validation", () => {
    const stack = testStack();
    const list = new TerraformVariable(stack, "list", { type: "list(string)" }).listValue;
    const one = new TerraformVariable(stack, "one", { type: "string" }).stringValue;

    expect(refusal({ adminCidrs: list }, stack)).toBeUndefined();
    expect(refusal({ adminCidrs: [one, "203.0.113.0/24"] })).toBeUndefined();
  });
});

describe("validateSecret", () => {
  test.each(["clusterSecret", "registryAuth"])(
    "fails when %s is a literal, and does not print it",
    (property) => {
      expect(refusal({ [property]: "hunter2" })).toBe(
        `test/Cluster: '${property}' must be a Terraform value, got a literal string, which would end up in the configuration; use a variable`,
      );
    },
  );
});

describe("validateStartTimeout", () => {
  test.each([59, 0, -1, 60.5, 86401, NaN])("fails when startTimeoutSec is %d", (startTimeoutSec) => {
    expect(refusal({ startTimeoutSec })).toBe(
      `test/Cluster: 'startTimeoutSec' must be a whole number from 60 to 86400, got ${startTimeoutSec}`,
    );
  });
});

describe("artifactsFile", () => {
  it("fails with the path of the cluster", () => {
    expect(refusal({ artifacts: { mesos: [] } })).toMatch(/test\/Cluster: 'artifacts\.mesos' must.*got \[\]/);
    expect(refusal({ artifactMirror: "mirror" })).toBe(
      `test/Cluster: 'artifactMirror' must be a literal URL like "https://mirror.example.com/files", got "mirror"`,
    );
  });
});
