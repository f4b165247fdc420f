import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { type App, TerraformOutput, TerraformStack } from "cdktf";
import { Construct } from "constructs";

import { HostCluster, LoadBalancer, MesosCluster } from "../../lib";
import { ownOutputs } from "../../client/cluster/outputs/cluster-outputs";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { configurationOf } from "../support/template";

const ssh = { privateKeyFile: "/keys/demo", user: "admin" };

describe("the output of a cluster", () => {
  it("has the login, the agents of later groups, and the load balancers of its own stack", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, ssh: { ...ssh, bastionHost: "192.0.2.1" } });
    cluster.addAgentGroup("Big", { agentType: "t3.large", agentCount: 2 });
    new LoadBalancer(stack, "Balancer", { cluster, port: 80, cidrs: ["0.0.0.0/0"] });
    const other = new TerraformStack(stack.node.root as App, "other");
    new AwsProvider(other, "Aws", { region: "eu-west-1" });
    new LoadBalancer(other, "Balancer", { cluster, port: 81, cidrs: ["0.0.0.0/0"] });
    const machine = { host: expect.stringContaining("_ip}"), instance_id: expect.stringContaining(".id}") };

    expect(ownOutputs(configurationOf(stack).output)).toEqual([
      {
        name: "demo",
        path: "test/Cluster",
        ssh_user: "admin",
        ssh_port: 22,
        key_file: "/keys/demo",
        bastion: { host: "192.0.2.1", port: 22 },
        masters: [machine],
        agents: [machine, ...[1, 2].map((number) => ({ ...machine, name_in_group: `agent-big-${number}` }))],
        node_addresses: ["10.0.0.4", ...Array<unknown>(3).fill(expect.stringContaining(".private_ip}"))],
        outdated: expect.stringMatching(/^\$\{try\(.*demo-agent-big-2/),
        format: '${var.mesos_migration == "running" ? 0 : 7}',
        reboot_hours: "02:00-05:00",
        shared: expect.objectContaining({ master_url: "zk://10.0.0.4:2181/mesos" }),
        urls: [expect.stringMatching(/^http:\/\/\$\{aws_lb\./)],
      },
    ]);
  });

  it("clashes with no other cluster or output, has no master URL, and may have sensitive values", () => {
    const stack = testStack();
    const first = importedCluster(stack, { masterUrl: "zk://10.0.0.4:2181/mesos" });
    MesosCluster.fromAttributes(new Construct(stack, "Other"), "Cluster", {
      clusterName: "demo",
      masters: [{ host: "192.0.2.1" }],
      masterUrl: "192.0.2.1:5050",
      ssh,
    });
    const [masters, agents] = [[{ host: "192.0.2.2" }], [{ host: "192.0.2.3" }]];
    new HostCluster(stack, "Hosts", { clusterName: "hosts", masters, agents, ssh });
    new TerraformOutput(first, "Output", { value: "mine" });
    new TerraformOutput(stack, "mesos_cluster_demo", { value: "mine" });

    const { output } = configurationOf(stack);

    expect(
      ownOutputs(output)
        .map(({ name, agents }) => `${name} ${agents.length}`)
        .sort(),
    ).toEqual(["demo 0", "demo 0", "hosts 1"]);
    expect(Object.values<{ sensitive?: boolean }>(output).filter(({ sensitive }) => sensitive)).toHaveLength(
      3,
    );
    expect(JSON.stringify(output)).not.toContain("password");
  });
});
