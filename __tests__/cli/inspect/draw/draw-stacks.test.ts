import { DbInstance } from "@cdktf/provider-aws/lib/db-instance";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { type App, TerraformStack } from "cdktf";

import {
  HostCluster,
  LoadBalancer,
  MesosCluster,
  MesosTask,
  NetworkLoadBalancer,
  PortProtocol,
} from "../../../../lib";
import { testApp, testCluster, testStack } from "../../../support/stacks";
import { chartOf } from "./chart";

function stackIn(app: App, name: string): TerraformStack {
  const stack = new TerraformStack(app, name);
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  new NullProvider(stack, "Null");
  return stack;
}

/** The lines of a chart without indentation. */
const linesOf = (chart: string) => chart.split("\n").map((line) => line.trim());

describe("drawStacks", () => {
  it.each(["agents", "balancer", "hosts"])("draws a published port to its task, through the %s", (way) => {
    const stack = testStack();
    const router = { cidrs: [] };
    const hosts = { masters: [{ host: "192.168.1.11" }], agents: [{ host: "192.168.1.12" }] };
    const cluster =
      way === "hosts"
        ? new HostCluster(stack, "Cluster", {
            clusterName: "home",
            ...hosts,
            ssh: { privateKeyFile: "/key" },
            router,
          })
        : testCluster(stack, { agentCount: 1, router });
    if (way === "balancer") new NetworkLoadBalancer(stack, "Balancer", { cluster: cluster as MesosCluster });
    const publishedPorts = [{ port: 27015, protocol: PortProtocol.UDP, cidrs: ["192.0.2.0/24"] }];
    new MesosTask(stack, "Game", { cluster, taskName: "game", image: "game:1", publishedPorts });
    const chart = chartOf(stack);
    const idOf = (label: string) => new RegExp(`(n\\d+)\\W+${label}`).exec(chart)?.[1];

    expect(chart).toContain(`${idOf("192.0.2.0/24")} -->|"udp 27015"|`);
    expect(chart).toContain(`-->|"udp 27015"| ${idOf("game")}\n`);
  });

  it.each([
    [0, "1 master that runs tasks"],
    [2, "1 master that runs tasks, and 2 agents"],
  ])("draws a master that runs tasks in one box with %d other agents", (agentCount, title) => {
    const stack = testStack();
    const cluster = testCluster(stack, {
      mastersRunTasks: true,
      agentCount,
      router: { cidrs: ["0.0.0.0/0"] },
    });
    new MesosTask(stack, "Web", {
      cluster,
      taskName: "web",
      image: "nginx:1",
      memoryMiB: 64,
      routes: [{ port: 80 }],
    });
    const lines = linesOf(chartOf(stack));

    expect(lines).toEqual(expect.arrayContaining([`subgraph n4["${title}"]`, 'n5["web"]']));
    expect(
      lines
        .filter((line) => line.includes("-->"))
        .map((line) => line.slice(3))
        .sort(),
    ).toEqual(['-->|"SSH"| n4', expect.stringMatching(/port 443.* n5$/)]);
  });

  it("puts tasks into the groups of agents that run them", () => {
    const stack = testStack();
    const cluster = testCluster(stack);
    cluster.addAgentGroup("Big", { agentType: "r6i.large", agentCount: 2 });
    cluster.addScalingGroup("Burst", { agentType: "t3.large", maxCount: 10 });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1", replicas: 3 });
    new MesosTask(stack, "Db", { cluster, taskName: "db", image: "redis:7", agentGroup: "Big" });

    expect(chartOf(stack)).toBe(
      `flowchart LR
  n1(["203.0.113.7/32"])
  subgraph n2["demo-vpc, 10.0.0.0/16"]
    n3["1 master"]
    subgraph n4["5 to 15 agents"]
      subgraph n5["group Big: 2 agents"]
        n6["db"]
      end
      n7["group Burst: 0 to 10 agents"]
      n8["web<br/>3 replicas"]
    end
  end
  n1 -->|"SSH"| n4
  n1 -->|"SSH"| n3
  n3 -->|"tasks"| n4`,
    );
  });

  it("draws machines of your own, and who can connect to them", () => {
    const stack = new TerraformStack(testApp(), "home");
    new NullProvider(stack, "Null");
    const cluster = new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: [{ host: "192.168.1.11" }],
      agents: [{ host: "192.168.1.12" }, { host: "192.168.1.13" }],
      ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
    });
    cluster.allowToAgents("Web", 80, ["192.168.0.0/16"], "the web");
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1", hostPorts: [80] });

    expect(chartOf(stack)).toBe(
      `flowchart LR
  n1(["192.168.0.0/16"])
  subgraph n2["cluster home"]
    n3["1 master"]
    subgraph n4["2 agents"]
      n5["web"]
    end
  end
  n1 -->|"port 80"| n5
  n3 -->|"tasks"| n4`,
    );
  });

  it("connects a load balancer and a cluster in different stacks", () => {
    const app = testApp();
    const [machines, web] = [stackIn(app, "machines"), stackIn(app, "web")];
    const cluster = testCluster(machines);
    new LoadBalancer(web, "Balancer", { cluster, port: 80, cidrs: ["0.0.0.0/0"] });
    const lines = linesOf(chartOf(machines, web));

    expect(lines).toContain('n4["load balancer<br/>demo-balancer"]');
    expect(lines).toContain('n2 -->|"port 80"| n4');
    expect(lines).toContain('n4 -->|"port 80"| n6');
  });

  it("keeps clusters with the same name apart, and finds the one that a stack uses", () => {
    const app = testApp();
    const stacks = ["staging", "production"].map((stage) => {
      const machines = stackIn(app, `${stage}-machines`);
      const { clusterName, masters, masterUrl } = testCluster(machines);
      const services = stackIn(app, `${stage}-services`);
      const ssh = { privateKeyFile: "~/.ssh/demo" };
      const cluster = MesosCluster.fromAttributes(services, "Cluster", {
        clusterName,
        masters,
        masterUrl,
        ssh,
      });
      new MesosTask(services, "Web", { cluster, taskName: `web-${stage}`, image: "nginx:1" });
      return [machines, services];
    });
    const [first, ...others] = stacks.flat() as [TerraformStack];
    const chart = chartOf(first, ...others);

    expect(chart.match(/"1 master"/g)).toHaveLength(2);
    expect(chart).toMatch(/"3 agents"\]\n\s+n\d+\["web-staging"\]\n\s+end/);
    expect(chart).toMatch(/"3 agents"\]\n\s+n\d+\["web-production"\]\n\s+end/);
  });

  it("shows a database by its security group", () => {
    const stack = testStack();
    const cluster = testCluster(stack);
    const { id } = new SecurityGroup(stack, "Database", {
      vpcId: cluster.network.vpcId,
      ingress: [{ protocol: "tcp", fromPort: 5432, toPort: 5432, securityGroups: ["sg-1"] }],
      tags: { Name: 'orders "old" | <b>\n```end' },
    });
    new DbInstance(stack, "Orders", { instanceClass: "db.t3.micro", vpcSecurityGroupIds: [id] });
    const lines = linesOf(chartOf(stack));

    expect(lines.join("\n")).toContain('(["sg-1"])');
    expect(lines.join("\n")).toContain('["orders #34;old#34; #124; #60;b#62; #96;#96;#96;end"]');
  });
});
