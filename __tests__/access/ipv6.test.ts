import { Instance } from "@cdktf/provider-aws/lib/instance";
import { Lb } from "@cdktf/provider-aws/lib/lb";
import { NetworkInterface } from "@cdktf/provider-aws/lib/network-interface";
import { Route } from "@cdktf/provider-aws/lib/route";
import { Route53Record } from "@cdktf/provider-aws/lib/route53-record";
import { Subnet } from "@cdktf/provider-aws/lib/subnet";
import { Vpc } from "@cdktf/provider-aws/lib/vpc";
import { VpcSecurityGroupEgressRule as EgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { VpcSecurityGroupIngressRule as IngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import { type TerraformStack, Testing } from "cdktf";
import { HostCluster, LoadBalancer, NatGateways, Network, NetworkLoadBalancer } from "../../lib";
import { ROUTER_PORTS } from "../../lib/contracts/ports";
import type { MesosClusterProps } from "../../lib/cluster/aws/cluster-props";
import { nftablesRules } from "../../lib/cluster/hosts/host-firewall";
import { testCluster, testNetwork, testStack } from "../support/stacks";
import { configurationOf, resourcesOf } from "../support/template";

const BOTH = ["0.0.0.0/0", "::/0"];
const router = { cidrs: BOTH };

function onAws(props: (stack: TerraformStack) => Partial<MesosClusterProps> = () => ({})) {
  const stack = testStack();
  return { stack, cluster: testCluster(stack, { agentCount: 1, router, ...props(stack) }) };
}

/** The ports that rules open to IPv6 networks, each with its networks. */
function ipv6Ports(stack: TerraformStack): string[] {
  return resourcesOf(stack, IngressRule)
    .filter((rule) => rule.cidr_ipv6 !== undefined)
    .map(
      (rule) =>
        `${rule.security_group_id.match(/Agents|Masters|Balancer/)} ${rule.from_port} ${rule.for_each}`,
    );
}

const existingVpc = (stack: TerraformStack) => ({
  network: Network.fromAttributes(stack, "Vpc", {
    vpcId: "vpc-1",
    vpcCidr: "10.0.0.0/16",
    reservedCidr: "10.0.255.0/24",
    availabilityZones: ["eu-west-1a", "eu-west-1b"],
    publicSubnetIds: ["subnet-1", "subnet-2"],
    publicRouteTableIds: ["rtb-1", "rtb-1"],
  }),
});

const privateAgents = (stack: TerraformStack) => ({
  network: testNetwork(stack, { natGateways: NatGateways.ONE }),
  publicAddresses: false,
});

describe("an IPv6 network in router.cidrs on AWS", () => {
  const { stack } = onAws(() => ({ mastersRunTasks: true }));

  it("gives the VPC a range, and each public subnet its own /64 with a route", () => {
    const numbers = resourcesOf(stack, Subnet).map((one) => /, 8, (\d+)\)/.exec(one.ipv6_cidr_block)?.[1]);

    expect(resourcesOf(stack, Vpc)).toMatchObject([{ assign_generated_ipv6_cidr_block: true }]);
    expect(resourcesOf(stack, Vpc)[0].lifecycle.ignore_changes).not.toContain(
      "assign_generated_ipv6_cidr_block",
    );
    expect(numbers.sort()).toEqual(["0", "1", "6"]);
    expect(resourcesOf(stack, Route).map((one) => one.destination_ipv6_cidr_block)).toContain("::/0");
  });

  it("gives an address to each machine with a router, and to no other", () => {
    const counts = (of: TerraformStack) =>
      [...resourcesOf(of, NetworkInterface), ...resourcesOf(of, Instance)].flatMap(
        (one) => one.ipv6_address_count ?? [],
      );

    expect(counts(stack)).toEqual([1, 1]);
    expect(counts(onAws().stack)).toEqual([1]);
  });

  it("opens only the ports of the routers, and lets out only what IPv4 does", () => {
    const out = resourcesOf(stack, EgressRule).filter((rule) => rule.cidr_ipv6 !== undefined);

    expect(ipv6Ports(stack).sort()).toEqual([
      'Agents 443 ${toset(["::/0"])}',
      'Agents 80 ${toset(["::/0"])}',
    ]);
    expect(out.map((rule) => rule.from_port).sort()).toEqual([443, 80]);
    expect(JSON.stringify(configurationOf(stack))).toContain("set-up-router install --only-ipv4-out");
  });

  it("is the only way to IPv6", () => {
    const text = JSON.stringify(configurationOf(onAws(() => ({ router: { cidrs: ["0.0.0.0/0"] } })).stack));

    expect(text.match(/"\w*ipv6\w*"(?::\w+)?|::\/0|only-ipv4-out/g)?.sort()).toEqual([
      // in ignore_changes
      '"assign_generated_ipv6_cidr_block"',
      '"ipv6_address_count":0',
    ]);
  });

  it.each([
    ["in an existing VPC", existingVpc],
    ["while the agents have no public addresses", privateAgents],
  ])("is refused %s, unless a LoadBalancer serves it", (why, props) => {
    const balanced = onAws(props);
    new LoadBalancer(balanced.stack, "Balancer", { cluster: balanced.cluster, port: 80, cidrs: BOTH });

    expect(() => Testing.synth(onAws(props).stack, true)).toThrow(
      `no IPv6 network ${why}, got ["::/0"]; remove`,
    );
    expect(resourcesOf(balanced.stack, Lb)).toMatchObject([{ ip_address_type: "dualstack" }]);
    expect(resourcesOf(balanced.stack, Instance).filter((one) => one.ipv6_address_count)).toEqual([]);
  });

  it("is refused behind a NetworkLoadBalancer", () => {
    const { stack: own, cluster } = onAws();
    new NetworkLoadBalancer(own, "Balancer", { cluster });

    expect(() => Testing.synth(own, true)).toThrow(
      /NetworkLoadBalancer, which hides the addresses.*; remove it/,
    );
  });
});

describe("a LoadBalancer with an IPv6 network", () => {
  it("takes the visitors in place of the agents, and gets an AAAA record", () => {
    const { stack, cluster } = onAws();
    const name = { domainName: "shop.example.com", hostedZoneId: "Z1" };
    new LoadBalancer(stack, "Balancer", { cluster, port: 80, cidrs: BOTH, ...name });

    expect(ipv6Ports(stack).filter((one) => one.includes("::"))).toEqual(['Balancer 80 ${toset(["::/0"])}']);
    expect(
      resourcesOf(stack, Route53Record)
        .map(({ type }) => type)
        .sort(),
    ).toEqual(["A", "AAAA"]);
  });

  it.each([
    [() => ({ router: { cidrs: [] } }), true, "add it to 'router.cidrs' of the cluster too"],
    [privateAgents, false, "in private subnets"],
  ])("is refused if it cannot serve it: case %#", (props, internetFacing, message) => {
    const { stack, cluster } = onAws(props);

    expect(
      () => new LoadBalancer(stack, "Balancer", { cluster, port: 80, cidrs: BOTH, internetFacing }),
    ).toThrow(message);
  });
});

describe("an IPv6 network in router.cidrs on hosts of your own", () => {
  function cluster(cidrs: string[], stack = testStack()) {
    const server = { host: "192.168.1.11" };
    const ssh = { privateKeyFile: "~/.ssh/id_ed25519", user: "me" };
    return new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: [server],
      agents: [server],
      ssh,
      router: { cidrs },
    });
  }

  function synthesized(cidrs: string[]): string {
    const stack = testStack();
    cluster(cidrs, stack);
    return Testing.synth(stack);
  }

  function rules(cidrs: string[]) {
    const network = { tasks: "10.32.0.0/13", nodes: "10.40.0.0/13", isAlone: true };
    const open = ROUTER_PORTS.map((port) => ({ ...port, cidrs }));
    return nftablesRules("agents", network, open, { cidrs }).match(/ip6? saddr \{[^}]*\} tcp dport \d+/g);
  }

  it("opens ports 80 and 443 to each family's own networks, after a check of IPv6 listeners", () => {
    const cidrs = ["203.0.113.0/24", "2001:db8::/32"];
    const text = synthesized(cidrs);

    expect(rules(cidrs)).toEqual(
      [80, 443].flatMap((port) => [
        `ip saddr { 203.0.113.0/24 } tcp dport ${port}`,
        `ip6 saddr { 2001:db8::/32 } tcp dport ${port}`,
      ]),
    );
    expect(text.match(/set-up-router check[\w-]*|published in tcp 80 \S+/g)?.sort()).toEqual([
      "published in tcp 80 203.0.113.0/24,",
      "set-up-router check-ipv6",
    ]);
  });

  it("opens nothing to IPv4 if it is alone", () => {
    expect(rules(["::/0"])).toEqual([80, 443].map((port) => `ip6 saddr { ::/0 } tcp dport ${port}`));
  });

  it("must be a network, and fits no other list", () => {
    expect(() => cluster(["2001:db8::1"])).toThrow("for one address, end it with /128");
    expect(() => cluster(BOTH).allowToAgents("Mail", 25, BOTH, "mail")).toThrow("only routes serve IPv6");
  });
});
