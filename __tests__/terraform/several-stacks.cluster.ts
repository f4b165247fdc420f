import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { type App, LocalBackend, type TerraformResource, TerraformStack } from "cdktf";

import { LoadBalancer, MesosCluster, MesosTask, NatGateways, Network } from "../../lib";
import { serviceStatus } from "../../simulation/rehearsal/service-status";
import { describeTerraform, runProgram } from "../support/terraform";
import { rehearsedTerraform } from "./rehearsed-terraform";

/** Not the default: nothing else of ours may assume where the launcher is. */
const DIRECTORY = "/srv/mesos";

/** The time of each plan. */
const FAST_CLOCK = "20990101000000";

const COMMAND = join(__dirname, "../../tools/bin/cdktf-mesos.js");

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

  /** @param homes the stack of each task */
  function declare(homes: Record<string, string>): void {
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
      for (const name of ["shop", "blog"]) {
        const tasks = stack(name);
        const attributes = { clusterName, masters, masterUrl, masterRoleArn, ssh, directory: DIRECTORY };
        const imported = MesosCluster.fromAttributes(tasks, "Cluster", attributes);
        for (const taskName of Object.keys(homes).filter((task) => homes[task] === name)) {
          const task = new MesosTask(tasks, taskName, {
            cluster: imported,
            taskName,
            image: "redis:6.0.17-alpine",
          });
          (task.node.findChild("Resource") as TerraformResource).addOverride(
            "triggers.generation",
            FAST_CLOCK,
          );
        }
      }
    });
  }

  it("are deployed one after the other, and have nothing to do a second time", async () => {
    declare({ shop: "shop", blog: "blog" });

    for (const name of STACKS) expect(await terraform.project.stack(name).apply()).toMatchObject({ code: 0 });
    for (const name of STACKS) {
      expect(await terraform.project.stack(name).plan("-detailed-exitcode")).toMatchObject({ code: 0 });
    }
    const services = await serviceStatus(terraform.rehearsal);
    expect(services.map(({ service, state }) => `${service} ${state}`).sort()).toEqual([
      "blog-1 TASK_RUNNING",
      "shop-1 TASK_RUNNING",
    ]);
  });

  it("take the generations of tasks from the masters, and not from a fast clock", () => {
    expect(terraform.rehearsal.placements().filter(({ task }) => task.endsWith(FAST_CLOCK))).toEqual([]);
  });

  it("swap their tasks, which keep running", async () => {
    const before = terraform.rehearsal.placements();
    declare({ shop: "blog", blog: "shop" });

    for (const [name, says] of [
      ["shop", "shop keeps running; it will belong to the stack blog"],
      ["blog", "blog keeps running; it now belongs to the stack shop"],
    ] as const) {
      expect(await terraform.project.stack(name).apply()).toMatchObject({
        code: 0,
        output: expect.stringContaining(says),
      });
      expect(terraform.rehearsal.placements()).toEqual(before);
    }
  });

  it("finish a move that was undone halfway, and name one that was abandoned", async () => {
    const [cwd, { env }] = [terraform.project.directory, terraform.project.stack("shop")];
    const run = (line: string) => runProgram(process.execPath, [COMMAND, ...line.split(" ")], { cwd, env });
    writeFileSync(join(cwd, "cdktf.json"), JSON.stringify({ app: "true" }));
    const before = terraform.rehearsal.placements();
    declare({ shop: "shop", blog: "shop", lost: "shop" });
    expect(await terraform.project.stack("shop").apply()).toMatchObject({ code: 0 });
    declare({ shop: "blog", blog: "shop", lost: "blog" });
    expect((await run("deploy shop --skip-synth --auto-approve")).output).toContain(
      "lost: moved to another stack",
    );
    declare({ shop: "blog", blog: "shop" });

    const { output } = await run("deploy blog --skip-synth --auto-approve");

    expect(output).toMatch(/shop +moves here from the stack shop/);
    expect((await run("status --stack blog")).output.match(/^\S+ belongs to no stack/gm)).toEqual([
      "lost belongs to no stack",
    ]);
    const [, removal = ""] = /To remove it, run: npx cdktf-mesos (.* lost)$/m.exec(output) ?? [];
    expect(await run(removal)).toEqual({ code: 0, output: "lost is removed\n" });
    expect(await run(removal.replace(/lost$/, "shop"))).toMatchObject({ code: 2 });
    expect(terraform.rehearsal.placements()).toEqual(before);
  });

  it("are destroyed, each with the task that it has now", async () => {
    for (const name of [...STACKS].reverse()) {
      expect(await terraform.project.stack(name).destroy()).toMatchObject({ code: 0 });
      if (name !== "blog") continue;
      expect(terraform.rehearsal.placements()).toMatchObject([{ task: expect.stringMatching(/^blog-1-/) }]);
    }
    expect(terraform.project.cloud.objects()).toEqual([]);
  });
});
