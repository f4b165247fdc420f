import { NetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import { Subnet } from "@cdktf/provider-aws/lib/subnet";
import { Vpc } from "@cdktf/provider-aws/lib/vpc";
import { VpcSecurityGroupIngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";

import { MesosStack, SockShopStack, StateLocation } from "../../lib/app/index";
import { readNetwork } from "../../lib/app/settings/network-settings";
import { readSettings } from "../../lib/app/settings/read-settings";
import { testApp } from "../support/stacks";
import { configurationOf, resourcesOf } from "../support/template";

const NETWORK = {
  vpcId: "vpc-1",
  vpcCidr: "10.1.0.0/16",
  reservedCidr: "10.1.255.0/26",
  availabilityZones: ["eu-west-1a", "eu-west-1b"],
  privateSubnetIds: ["subnet-1", "subnet-2"],
  privateRouteTableIds: ["rtb-1", "rtb-1"],
};

const BASTION = { host: "203.0.113.20", port: 2222, securityGroupId: "sg-1" };

/** Both stacks with these keys in `context` of cdktf.json. */
function stacks(context: Record<string, unknown>) {
  const [app, state, settings] = [
    testApp(),
    StateLocation.from("/", undefined),
    readSettings({}, { masterCount: 3, ...context }),
  ];
  const place = readNetwork(context.network, context.bastion, settings);
  const mesos = new MesosStack(app, "mesos", settings, state, {}, place);
  return { mesos, shop: new SockShopStack(app, "sock-shop", settings, state, {}, place) };
}

const refusal = (context: Record<string, unknown>) => () =>
  readNetwork(context.network, context.bastion, readSettings({}, { flowLogDays: context.flowLogDays }));

/** What keeps a live cluster of an earlier release in its region. */
const IN_REGION = {
  lifecycle: {
    ignore_changes: expect.arrayContaining(["region"]),
    postcondition: expect.arrayContaining([
      expect.objectContaining({ condition: expect.stringContaining("self.region == data.aws_region.") }),
    ]),
  },
};

describe("context.network", () => {
  it("puts the cluster into that VPC", () => {
    const { mesos } = stacks({ network: NETWORK });

    expect(resourcesOf(mesos, Vpc)).toEqual([]);
    expect(resourcesOf(mesos, Subnet).map(({ vpc_id: id, cidr_block: cidr }) => [id, cidr])).toEqual([
      ["vpc-1", "10.1.255.0/28"],
      ["vpc-1", "10.1.255.16/28"],
    ]);
    expect(resourcesOf(mesos, Subnet)[0]).toMatchObject(IN_REGION);
    expect(resourcesOf(stacks({}).mesos, Vpc)[0]).toMatchObject(IN_REGION);
  });

  it("may have subnets in which no others can be created", () => {
    const masterAddresses = ["10.1.0.10", "10.1.1.10", "10.1.0.11"];
    const { reservedCidr, ...others } = NETWORK;
    expect(() => stacks({ network: { ...others, reservedCidr, masterAddresses } })).toThrow(
      "supply either 'reservedCidr' or 'masterAddresses', got both",
    );

    const { mesos } = stacks({ network: { ...others, masterAddresses } });

    expect(resourcesOf(mesos, Subnet)).toEqual([]);
    expect(resourcesOf(mesos, NetworkInterface).flatMap(({ private_ips: ips }) => ips)).toEqual(
      masterAddresses,
    );
    expect(resourcesOf(mesos, NetworkInterface)[0]).toMatchObject(IN_REGION);
  });

  it("may overlap the default range of the tasks, with another one", () => {
    const network = { ...NETWORK, vpcCidr: "10.40.0.0/16", reservedCidr: "10.40.255.0/26" };

    expect(() => stacks({ network })).toThrow(
      /'ipRange' must not overlap.*"10\.40\.0\.0\/16", got "10\.32\.0\.0\/12".*"weaveRange"/,
    );
    expect(() => stacks({ network, weaveRange: "10.64.0.0/12" })).not.toThrow();
  });

  it("is named when the library refuses a value", () => {
    expect(() => stacks({ network: { ...NETWORK, vpcCidr: "10.1.0.0" } })).toThrow(
      "context.network in cdktf.json: mesos/Network: 'vpcCidr' must be a literal network like",
    );
  });

  it.each<[unknown, string]>([
    ["vpc-1", 'network in cdktf.json must be an object with vpcId, vpcCidr, availabilityZones, got "vpc-1"'],
    [[], "network in cdktf.json must be an object with vpcId, vpcCidr, availabilityZones, got []"],
    [
      { vpcId: "vpc-1" },
      'network in cdktf.json must have vpcCidr, availabilityZones too, got {"vpcId":"vpc-1"}',
    ],
    [{ ...NETWORK, vpcId: 1 }, "network.vpcId in cdktf.json must be a string, got 1"],
    [
      { ...NETWORK, privateSubnetIds: "subnet-1" },
      'network.privateSubnetIds in cdktf.json must be a list of strings, got "subnet-1"',
    ],
    [
      { ...NETWORK, privateSubnetIds: [] },
      "network.privateSubnetIds in cdktf.json must be a list of strings, got []",
    ],
    [{ ...NETWORK, subnetIds: [] }, "network.subnetIds in cdktf.json is not a key"],
  ])("refuses %j", (network, error) => {
    expect(refusal({ network })).toThrow(`context.${error}`);
  });

  it("refuses flow logs, which belong to the VPC", () => {
    expect(refusal({ network: NETWORK, flowLogDays: 30 })).toThrow(
      new Error(
        "flowLogDays must be left out with context.network in cdktf.json, got 30; " +
          'remove it from "context", or run: unset CDKTF_MESOS_FLOW_LOG_DAYS. Record flow logs where the VPC was created',
      ),
    );
  });
});

describe("context.bastion", () => {
  it("is used to reach the machines in both stacks, and in the output ssh", () => {
    const { mesos, shop } = stacks({ network: NETWORK, bastion: BASTION });

    for (const stack of [mesos, shop]) {
      const text = JSON.stringify(configurationOf(stack).resource);
      expect(text).toContain('"bastion_host":"203.0.113.20","bastion_host_key"');
      expect(text.replaceAll("\\", "")).toContain('"bastion":{"host":"203.0.113.20","port":"2222"');
    }
    const { ssh, cluster } = configurationOf(mesos).output;
    expect(ssh.value).toMatch(
      /^ssh -o ProxyCommand='.* -p 2222 ubuntu@203\.0\.113\.20 -W %h:%p.*' -i .* ubuntu@10\.1\.255\.4$/,
    );
    expect(cluster.value.bastion).toEqual({ host: "203.0.113.20", port: 2222 });
  });

  it("may log in, and lets admin_cidrs be empty", () => {
    const { mesos } = stacks({ network: NETWORK, bastion: BASTION });
    const rules = resourcesOf(mesos, VpcSecurityGroupIngressRule);

    expect(rules.filter(({ referenced_security_group_id: id }) => id === "sg-1")).toHaveLength(2);
    const count = (context: Record<string, unknown>) =>
      configurationOf(stacks(context).mesos).variable.admin_cidrs.validation.length;
    expect([count({ network: NETWORK }), count({ network: NETWORK, bastion: BASTION })]).toEqual([6, 5]);
  });

  it.each<[unknown, string]>([
    [true, "bastion in cdktf.json must be an object with host, securityGroupId, got true"],
    [{ host: "a" }, 'bastion in cdktf.json must have securityGroupId too, got {"host":"a"}'],
    ...["22", 0, 65536, 22.5].map((port): [unknown, string] => [
      { ...BASTION, port },
      `bastion.port in cdktf.json must be a whole number from 1 to 65535, got ${JSON.stringify(port)}`,
    ]),
    [
      { ...BASTION, user: "me" },
      "bastion.user in cdktf.json is not a key of bastion; there are host, port, securityGroupId",
    ],
  ])("refuses %j", (bastion, error) => {
    expect(refusal({ network: NETWORK, bastion })).toThrow(new Error(`context.${error}`));
  });

  it("is refused for machines with public addresses", () => {
    expect(refusal({ bastion: BASTION })).toThrow(
      new Error(
        "context.bastion in cdktf.json must come with privateSubnetIds in context.network, got none; " +
          "machines with public addresses need no bastion, so leave it out and set admin_cidrs",
      ),
    );
  });
});
