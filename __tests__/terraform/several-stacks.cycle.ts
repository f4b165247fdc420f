import { join } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { type App, LocalBackend, TerraformStack } from "cdktf";

import { LoadBalancer, MesosCluster, MesosTask, NatGateways, Network } from "../../lib";
import { serviceStatus } from "../../tools/simulation/rehearsal/service-status";
import { describeTerraform } from "../support/terraform";
import { rehearsedTerraform } from "./rehearsed-terraform";

/** Not the default: nothing else of ours may assume where the launcher is. */
const DIRECTORY = "/srv/mesos";

const STACKS = ["network", "cluster", "balancer", "shop", "blog"];

describeTerraform("a network, its cluster, a load balancer and two tasks in a stack each", () => {
  const terraform = rehearsedTerraform();

  function stackOf(app: App, name: string): TerraformStack {
    const stack = new TerraformStack(app, name);
    new LocalBackend(stack, { path: join(terraform.project.directory, `${name}.tfstate`) });
    new AwsProvider(stack, "Aws", { region: "eu-west-1" });
    new NullProvider(stack, "Null");
    return stack;
  }

  it("are deployed one after the other, have nothing to do a second time, and are destroyed", async () => {
    terraform.project.synth((app) => {
      const stack = (name: string) => stackOf(app, name);
      const ssh = { privateKeyFile: terraform.rehearsal.privateKeyFile, port: terraform.rehearsal.sshPort };
      const network = new Network(stack("network"), "Network", {
        networkName: "demo",
        natGateways: NatGateways.ONE,
      });
      const cluster = new MesosCluster(stack("cluster"), "Cluster", {
        clusterName: "demo",
        network,
        publicAddresses: true,
        agentCount: 1,
        keyName: "demo",
        ssh,
        adminCidrs: ["127.0.0.0/8"],
      });
      new LoadBalancer(stack("balancer"), "Balancer", { cluster, port: 80, cidrs: ["198.51.100.0/24"] });
      const { clusterName, masters, masterUrl, masterRoleArn } = cluster;
      for (const taskName of ["shop", "blog"]) {
        const tasks = stack(taskName);
        new MesosTask(tasks, "Web", {
          cluster: MesosCluster.fromAttributes(tasks, "Cluster", {
            clusterName,
            masters,
            masterUrl,
            masterRoleArn,
            ssh,
            directory: DIRECTORY,
          }),
          taskName,
          image: "redis:6.0.17-alpine",
        });
      }
    });

    for (const name of STACKS) expect(await terraform.project.stack(name).apply()).toMatchObject({ code: 0 });
    for (const name of STACKS) {
      expect(await terraform.project.stack(name).plan("-detailed-exitcode")).toMatchObject({ code: 0 });
    }
    const services = await serviceStatus(terraform.rehearsal);
    expect(services.map(({ service, state }) => `${service} ${state}`).sort()).toEqual([
      "blog-1 TASK_RUNNING",
      "shop-1 TASK_RUNNING",
    ]);
    for (const name of [...STACKS].reverse()) {
      expect(await terraform.project.stack(name).destroy()).toMatchObject({ code: 0 });
      if (name !== "blog") continue;
      expect(terraform.rehearsal.placements()).toMatchObject([{ task: expect.stringMatching(/^shop-1-/) }]);
    }
    expect(terraform.project.cloud.objects()).toEqual([]);
  });
});
