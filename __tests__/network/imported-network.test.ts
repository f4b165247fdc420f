import { TerraformHclModule, TerraformOutput, TerraformVariable } from "cdktf";

import type { NetworkAttributes } from "../../lib/network/imported-network";
import { Network } from "../../lib/network/network";
import { testCluster, testStack } from "../support/stacks";
import { allResources, configurationOf } from "../support/template";

const ATTRIBUTES: NetworkAttributes = {
  vpcId: "vpc-1",
  vpcCidr: "10.0.0.0/16",
  reservedCidr: "10.0.255.0/26",
  availabilityZones: ["eu-west-1a", "eu-west-1b"],
  publicSubnetIds: ["subnet-1", "subnet-2"],
  publicRouteTableIds: ["rtb-1", "rtb-1"],
};

const WITHOUT_SUBNETS = { ...ATTRIBUTES, publicSubnetIds: undefined, publicRouteTableIds: undefined };

describe("Network.fromAttributes", () => {
  it("returns the given attributes, and creates nothing", () => {
    const stack = testStack();
    const network = Network.fromAttributes(stack, "Network", ATTRIBUTES);

    expect(network).toMatchObject({
      vpcId: "vpc-1",
      vpcCidr: "10.0.0.0/16",
      availabilityZones: ["eu-west-1a", "eu-west-1b"],
      publicSubnetIds: ["subnet-1", "subnet-2"],
      publicRouteTableIds: ["rtb-1", "rtb-1"],
      privateSubnetIds: [],
      privateRouteTableIds: [],
      internetAccess: [],
    });
    expect(allResources(stack)).toEqual([]);
  });

  it("may have private subnets only", () => {
    const network = Network.fromAttributes(testStack(), "Network", {
      ...WITHOUT_SUBNETS,
      privateSubnetIds: ["subnet-3", "subnet-4"],
      privateRouteTableIds: ["rtb-2", "rtb-3"],
    });

    expect(network).toMatchObject({
      publicSubnetIds: [],
      publicRouteTableIds: [],
      privateSubnetIds: ["subnet-3", "subnet-4"],
      privateRouteTableIds: ["rtb-2", "rtb-3"],
    });
  });

  it("allocates the reserved range", () => {
    const network = Network.fromAttributes(testStack(), "Network", ATTRIBUTES);

    expect(network.allocateSubnetCidrs(2)).toEqual(["10.0.255.0/28", "10.0.255.16/28"]);
    expect(() => network.allocateSubnetCidrs(3)).toThrow(
      new Error(
        "test/Network: the reserved range 10.0.255.0/26 has 2 free /28 networks, but 3 are needed; " +
          "give the network a larger range",
      ),
    );
  });

  test.each<[string, Partial<NetworkAttributes>, string]>([
    [
      "a secondary range",
      { secondaryCidrs: ["100.64.0.0/16"], reservedCidr: "100.64.9.0/28" },
      "100.64.9.0/28",
    ],
    ["shared addresses", { vpcCidr: "100.100.0.0/16", reservedCidr: "100.100.1.0/28" }, "100.100.1.0/28"],
    ["public addresses", { vpcCidr: "203.0.113.0/24", reservedCidr: "203.0.113.240/28" }, "203.0.113.240/28"],
    ["Docker's usual range", { vpcCidr: "172.17.0.0/16", reservedCidr: "172.17.9.0/28" }, "172.17.9.0/28"],
  ])("may reserve a range in %s", (_, attributes, cidr) => {
    const network = Network.fromAttributes(testStack(), "Network", { ...ATTRIBUTES, ...attributes });

    expect(network.allocateSubnetCidrs(1)).toEqual([cidr]);
  });

  it("creates no subnets without a reserved range", () => {
    const network = Network.fromAttributes(testStack(), "Network", {
      ...ATTRIBUTES,
      reservedCidr: undefined,
      masterAddresses: ["10.0.1.10"],
    });

    expect(() => network.allocateSubnetCidrs(1)).toThrow(
      new Error("test/Network: 'reservedCidr' must be given to create subnets, got nothing"),
    );
  });

  it("fails when the reserved range is smaller than a subnet may be", () => {
    const network = Network.fromAttributes(testStack(), "Network", {
      ...ATTRIBUTES,
      reservedCidr: "10.0.255.0/29",
    });

    expect(() => network.allocateSubnetCidrs(1)).toThrow(
      "the reserved range 10.0.255.0/29 has 0 free /28 networks, but 1 are needed",
    );
  });

  describe("fails when", () => {
    test.each<[string, Partial<NetworkAttributes>, string | RegExp]>([
      [
        "vpcCidr is not a network",
        { vpcCidr: "10.0.0.0" },
        `'vpcCidr' must be a literal network like "10.0.0.0/16", got "10.0.0.0"`,
      ],
      [
        "reservedCidr is not a network",
        { reservedCidr: "10.0.255.1/26" },
        `'reservedCidr' must be a literal network like "10.0.0.0/16", got "10.0.255.1/26"`,
      ],
      [
        "reservedCidr lies outside the VPC",
        { reservedCidr: "10.1.0.0/26" },
        /'reservedCidr' must lie inside 'vpcCidr' "10\.0\.0\.0\/16", got "10\.1\.0\.0\/26".*'secondaryCidrs'/,
      ],
      [
        "reservedCidr lies outside all ranges",
        { reservedCidr: "10.1.0.0/26", secondaryCidrs: ["100.64.0.0/16"] },
        /'reservedCidr' must.*or 'secondaryCidrs' \["100\.64\.0\.0\/16"\], got "10\.1\.0\.0\/26"/,
      ],
      [
        "a secondary range is not a network",
        { secondaryCidrs: ["100.64.0.0"] },
        `'secondaryCidrs' must be a literal network like "10.0.0.0/16", got "100.64.0.0"`,
      ],
      [
        "masters have neither a range nor addresses",
        { reservedCidr: undefined },
        "supply either 'reservedCidr' or 'masterAddresses', got neither",
      ],
      [
        "masters have a range and addresses",
        { masterAddresses: ["10.0.1.10"] },
        "supply either 'reservedCidr' or 'masterAddresses', got both",
      ],
      ...["10.1.0.10", "10.0.1.10/32", "10.0.1", ""].map(
        (address): [string, Partial<NetworkAttributes>, string] => [
          `a master has the address ${JSON.stringify(address)}`,
          { reservedCidr: undefined, masterAddresses: [address] },
          `'masterAddresses' must hold different literal addresses of the VPC, like "10.0.0.10", got "${address}"`,
        ],
      ),
      [
        "two masters have the same address",
        { reservedCidr: undefined, masterAddresses: ["10.0.1.10", "10.0.2.10", "10.0.1.10"] },
        /'masterAddresses' must hold different.*got "10\.0\.1\.10"/,
      ],
      [
        "a list has not one entry a zone",
        { publicSubnetIds: ["subnet-1"] },
        `'publicSubnetIds' must have one entry for each of the 2 zones, got ["subnet-1"]`,
      ],
      [
        "a list of route tables has not one entry a zone",
        { publicRouteTableIds: [] },
        `'publicRouteTableIds' must have one entry for each of the 2 zones, got []`,
      ],
      [
        "there are no subnets",
        { publicSubnetIds: undefined, publicRouteTableIds: undefined },
        "supply 'publicSubnetIds' or 'privateSubnetIds', got neither",
      ],
      [
        "route tables of public subnets are missing",
        { publicRouteTableIds: undefined },
        "'publicSubnetIds' and 'publicRouteTableIds' must be given together",
      ],
      [
        "private subnets of route tables are missing",
        { privateRouteTableIds: ["rtb-2", "rtb-3"] },
        "'privateSubnetIds' and 'privateRouteTableIds' must be given together",
      ],
    ])("%s", (_, attributes, message) => {
      const create = () => Network.fromAttributes(testStack(), "Network", { ...ATTRIBUTES, ...attributes });

      expect(create).toThrow("test/Network: ");
      expect(create).toThrow(message);
    });

    test.each(["vpcCidr", "reservedCidr"])("%s is a token", (property) => {
      const stack = testStack();
      const token = new TerraformVariable(stack, "range", { type: "string" }).stringValue;

      expect(() => Network.fromAttributes(stack, "Network", { ...ATTRIBUTES, [property]: token })).toThrow(
        new Error(
          `test/Network: '${property}' must be a literal network like "10.0.0.0/16", got a token; give a value that is known at synth`,
        ),
      );
    });
  });

  describe("with the lists of a VPC module", () => {
    function fromModule(more: (list: (name: string) => string[]) => Partial<NetworkAttributes>) {
      const stack = testStack();
      const vpc = new TerraformHclModule(stack, "vpc", { source: "terraform-aws-modules/vpc/aws" });
      const list = (name: string) => vpc.getList(name);
      const lists = { publicSubnetIds: list("subnets"), publicRouteTableIds: list("tables") };
      const { vpcId, vpcCidr, reservedCidr } = ATTRIBUTES;
      const network = Network.fromAttributes(stack, "Network", {
        vpcId,
        vpcCidr,
        reservedCidr,
        availabilityZones: ["eu-west-1a", "eu-west-1b"],
        ...lists,
        ...more(list),
      });
      const { availabilityZones: zones, publicSubnetIds: subnets, publicRouteTableIds: tables } = network;
      new TerraformOutput(stack, "lists", { value: { zones, subnets, tables } });
      testCluster(stack, { network });
      return configurationOf(stack).output.lists.value;
    }

    it("takes an entry for each zone, and lets zones share a route table", () => {
      expect(fromModule(() => ({}))).toMatchObject({
        subnets: ["${tolist(module.vpc.subnets).0}", "${tolist(module.vpc.subnets).1}"],
        tables: ["${element(tolist(module.vpc.tables), 0)}", "${element(tolist(module.vpc.tables), 1)}"],
      });
    });

    it("takes the names of the zones too, if their number is given", () => {
      const { zones, subnets } = fromModule((list) => ({ availabilityZones: list("azs"), zones: 3 }));

      expect([zones[2], subnets.length]).toEqual(["${tolist(module.vpc.azs).2}", 3]);
    });

    it("needs that number", () => {
      expect(() => fromModule((list) => ({ availabilityZones: list("azs") }))).toThrow(
        /^test\/Network: 'availabilityZones' must .*, got a token; set 'zones'/,
      );
      expect(() => fromModule(() => ({ zones: 3 }))).toThrow(
        "'zones' must be 2, the number of 'availabilityZones', got 3",
      );
    });
  });
});
