import { Instance } from "@cdktf/provider-aws/lib/instance";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { VpcSecurityGroupEgressRule as EgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { VpcSecurityGroupIngressRule as IngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import type { TerraformStack } from "cdktf";

import { LoadBalancer } from "../../../../lib/cluster/balancers/load-balancer";
import type { MesosCluster } from "../../../../lib/cluster/aws/mesos-cluster";
import { NetworkLoadBalancer } from "../../../../lib/cluster/balancers/network-load-balancer";
import { NatGateways, Network } from "../../../../lib/network/network";
import { appStacks } from "../../../support/app";
import { importedCluster, testCluster, testNetwork, testStack } from "../../../support/stacks";

/** A way to build a cluster, and who may reach what from outside it. */
export interface Shape {
  readonly build: () => TerraformStack;
  /** Prefix of the names of its groups; none where it makes no machines. */
  readonly owner?: string;
  /** What passes besides the traffic between machines. */
  readonly outside: readonly string[];
}

const ADMINS = ["203.0.113.7/32"];

/** Machines fetch packages and images, and begin no other conversation. */
function fetching(owner: string): string[] {
  return ["agents", "masters"].flatMap((role) =>
    [443, 80].map((port) => `${owner}-${role} > internet: tcp ${port} over the internet`),
  );
}

function imported(stack: TerraformStack, kind: "public" | "private"): Network {
  return Network.fromAttributes(stack, "Network", {
    vpcId: "vpc-1",
    vpcCidr: "10.0.0.0/16",
    reservedCidr: "10.0.255.0/26",
    availabilityZones: ["eu-west-1a", "eu-west-1b"],
    [`${kind}SubnetIds`]: ["subnet-1", "subnet-2"],
    [`${kind}RouteTableIds`]: ["rtb-1", "rtb-1"],
  }) as Network;
}

function inStack(build: (stack: TerraformStack) => unknown): () => TerraformStack {
  return () => {
    const stack = testStack();
    build(stack);
    return stack;
  };
}

/** A bastion of the user's own, in a public subnet, that administrators reach and that reaches the machines. */
function addBastion(stack: TerraformStack): MesosCluster {
  const network = testNetwork(stack, { natGateways: NatGateways.ONE });
  const { id: securityGroupId } = new SecurityGroup(stack, "BastionGroup", {
    vpcId: network.vpcId,
    tags: { Name: "bastion" },
  });
  const cluster = testCluster(stack, { network, adminCidrs: [], bastionSecurityGroupId: securityGroupId });
  const ssh = { securityGroupId, ipProtocol: "tcp", fromPort: 22, toPort: 22 };
  new IngressRule(stack, "FromAdmins", { ...ssh, cidrIpv4: ADMINS[0] });
  new EgressRule(stack, "ToMasters", { ...ssh, referencedSecurityGroupId: cluster.masterSecurityGroupId });
  new EgressRule(stack, "ToAgents", { ...ssh, referencedSecurityGroupId: cluster.agentSecurityGroupId });
  new Instance(stack, "Bastion", {
    ami: "ami-1",
    instanceType: "t3.nano",
    subnetId: network.publicSubnetIds[0],
    associatePublicIpAddress: true,
    vpcSecurityGroupIds: [securityGroupId],
  });
  return cluster;
}

/** A bastion that nobody reaches from outside: it asks Systems Manager for sessions, and those who may are led through. */
function addClosedBastion(stack: TerraformStack): void {
  const network = testNetwork(stack, { natGateways: NatGateways.ONE });
  const { id: securityGroupId } = new SecurityGroup(stack, "BastionGroup", {
    vpcId: network.vpcId,
    tags: { Name: "bastion" },
  });
  const ssh = { privateKeyFile: "~/.ssh/demo", bastionHost: "127.0.0.1", bastionPort: 2222 };
  const access = { adminCidrs: [], bastionSecurityGroupId: securityGroupId };
  const cluster = testCluster(stack, { network, ssh, ...access });
  const out = { securityGroupId, ipProtocol: "tcp" };
  const toSsh = { ...out, fromPort: 22, toPort: 22 };
  new EgressRule(stack, "ToMasters", { ...toSsh, referencedSecurityGroupId: cluster.masterSecurityGroupId });
  new EgressRule(stack, "ToAgents", { ...toSsh, referencedSecurityGroupId: cluster.agentSecurityGroupId });
  new EgressRule(stack, "ToAws", { ...out, fromPort: 443, toPort: 443, cidrIpv4: "0.0.0.0/0" });
  new Instance(stack, "Bastion", {
    ami: "ami-1",
    instanceType: "t3.nano",
    subnetId: network.privateSubnetIds[0],
    vpcSecurityGroupIds: [securityGroupId],
  });
}

/** Every shape the library supports. */
export const SHAPES: Readonly<Record<string, Shape>> = {
  "the app": {
    build: () => appStacks().mesos,
    owner: "sock-shop",
    outside: [
      ...fetching("sock-shop"),
      "var.admin_cidrs > sock-shop-agents: tcp var.ssh_port over the internet",
      "var.admin_cidrs > sock-shop-masters: tcp var.ssh_port over the internet",
      "var.shop_cidrs or var.admin_cidrs > sock-shop-agents: tcp 80 over the internet",
      "var.shop_cidrs or var.admin_cidrs > sock-shop-agents: tcp 443 over the internet",
      "sock-shop-masters > sock-shop-agents: tcp 80",
    ],
  },
  "the app behind a load balancer": {
    build: () => appStacks({ CDKTF_MESOS_LOAD_BALANCER: "true" }).mesos,
    owner: "sock-shop",
    outside: [
      ...fetching("sock-shop"),
      "var.admin_cidrs > sock-shop-agents: tcp var.ssh_port over the internet",
      "var.admin_cidrs > sock-shop-masters: tcp var.ssh_port over the internet",
      "var.shop_cidrs or var.admin_cidrs > sock-shop-balancer: tcp 80 over the internet",
      "sock-shop-balancer > sock-shop-agents: tcp 80",
      "sock-shop-masters > sock-shop-agents: tcp 80",
    ],
  },
  "a private network behind a load balancer with TLS": {
    build: inStack((stack) => {
      const network = testNetwork(stack, { natGateways: NatGateways.ONE });
      const cluster = testCluster(stack, { network, adminCidrs: ["10.8.0.0/24"] });
      const certificateArn = "arn:aws:acm:eu-west-1:123456789012:certificate/1";
      new LoadBalancer(stack, "Web", {
        cluster,
        port: 8080,
        cidrs: ["0.0.0.0/0"],
        domainName: "example.com",
        certificateArn,
      });
    }),
    owner: "demo",
    outside: [
      ...fetching("demo"),
      "10.8.0.0/24 > demo-agents: tcp 22",
      "10.8.0.0/24 > demo-masters: tcp 22",
      "internet > demo-balancer: tcp 80 over the internet",
      "internet > demo-balancer: tcp 443 over the internet",
      // whom everybody reaches, machines reach too: they may fetch from everywhere
      ...["agents", "masters"].flatMap((role) =>
        [80, 443].map((port) => `demo-${role} > demo-balancer: tcp ${port}`),
      ),
      "demo-balancer > demo-agents: tcp 8080",
    ],
  },
  "routers behind a network load balancer": {
    build: inStack((stack) => {
      const cluster = testCluster(stack, { adminCidrs: ADMINS, router: { cidrs: ["192.0.2.0/24"] } });
      new NetworkLoadBalancer(stack, "Web", { cluster });
    }),
    owner: "demo",
    outside: [
      ...fetching("demo"),
      "203.0.113.7/32 > demo-agents: tcp 22 over the internet",
      "203.0.113.7/32 > demo-masters: tcp 22 over the internet",
      "demo-masters > demo-agents: tcp 80",
      ...[80, 443].flatMap((port) => [
        `192.0.2.0/24 > demo-network-balancer: tcp ${port} over the internet`,
        `demo-network-balancer > demo-agents: tcp ${port}`,
      ]),
    ],
  },
  "a public network, web open to all": {
    build: inStack((stack) => {
      const cluster = testCluster(stack, { masterCount: 3, adminCidrs: ADMINS });
      cluster.allowToAgents("Web", 80, ["0.0.0.0/0"], "the web");
      cluster.allowToAgents("WebTls", 443, ["0.0.0.0/0"], "the web");
    }),
    owner: "demo",
    outside: [
      ...fetching("demo"),
      "203.0.113.7/32 > demo-agents: tcp 22 over the internet",
      "203.0.113.7/32 > demo-masters: tcp 22 over the internet",
      "internet > demo-agents: tcp 80 over the internet",
      "internet > demo-agents: tcp 443 over the internet",
      // whom everybody reaches, machines reach too: they may fetch from everywhere
      ...["agents", "masters"].flatMap((role) =>
        [80, 443].map((port) => `demo-${role} > demo-agents: tcp ${port}`),
      ),
    ],
  },
  "a private network with NAT": {
    build: inStack((stack) => {
      const network = testNetwork(stack, { natGateways: NatGateways.ONE_PER_ZONE });
      testCluster(stack, { network, masterCount: 3, adminCidrs: ["10.8.0.0/24"] });
    }),
    owner: "demo",
    outside: [...fetching("demo"), "10.8.0.0/24 > demo-agents: tcp 22", "10.8.0.0/24 > demo-masters: tcp 22"],
  },
  "a private network behind a bastion": {
    build: inStack(addBastion),
    owner: "demo",
    outside: [
      ...fetching("demo"),
      "203.0.113.7/32 > bastion: tcp 22 over the internet",
      "bastion > demo-agents: tcp 22",
      "bastion > demo-masters: tcp 22",
    ],
  },
  "a private network without SSH from outside": {
    build: inStack(addClosedBastion),
    owner: "demo",
    outside: [
      ...fetching("demo"),
      "bastion > internet: tcp 443 over the internet",
      "bastion > demo-agents: tcp 22",
      "bastion > demo-masters: tcp 22",
    ],
  },
  "a public network that was there, with a balancer of the user's own": {
    build: inStack((stack) => {
      const cluster = testCluster(stack, { network: imported(stack, "public"), adminCidrs: ADMINS });
      cluster.allowGroupToAgents("Web", 80, "sg-1", "the balancer");
    }),
    owner: "demo",
    outside: [
      ...fetching("demo"),
      "203.0.113.7/32 > demo-agents: tcp 22 over the internet",
      "203.0.113.7/32 > demo-masters: tcp 22 over the internet",
      "sg-1 > demo-agents: tcp 80",
    ],
  },
  "a private network that was there": {
    build: inStack((stack) =>
      testCluster(stack, { network: imported(stack, "private"), adminCidrs: ["10.8.0.0/24"] }),
    ),
    owner: "demo",
    outside: [...fetching("demo"), "10.8.0.0/24 > demo-agents: tcp 22", "10.8.0.0/24 > demo-masters: tcp 22"],
  },
  "hosts that were there": { build: inStack(importedCluster), outside: [] },
};
