import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable } from "cdktf";

import type { ProvisionerName } from "../../lib/contracts/provisioner-inputs";
import type { MesosClusterAttributes } from "../../lib/cluster/imported/imported-cluster";
import { MesosJob } from "../../lib/workloads/jobs/mesos-job";
import { MesosTask } from "../../lib/workloads/mesos-task";
import { provisionerInput } from "../../client/stacks/template";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { runsStep } from "../support/steps";
import { type Block, configurationOf } from "../support/template";

function teardown(attributes: Partial<MesosClusterAttributes>, ...taskNames: string[]): Block {
  const stack = testStack();
  const cluster = importedCluster(stack, attributes);
  for (const taskName of taskNames) new MesosTask(stack, taskName, { cluster, taskName, image: "nginx" });
  const resources: Record<string, Block> = configurationOf(stack).resource.terraform_data;
  return {
    launcher: resources.Cluster_Launcher_Teardown_Launcher_0346662B,
    services: resources.Cluster_Launcher_Teardown_Services_305ADF24,
  };
}

/** Matches the provisioner that runs a step at a destroy, with the logins of the last deploy. */
function destroyer(name: ProvisionerName, input: object): unknown {
  const asymmetricMatch = (provisioner: Block) => {
    expect(provisioner["local-exec"].when).toBe("destroy");
    expect(provisionerInput({ provisioner }, name)).toMatchObject({
      access: { stored: { hosts: "${self.output.hosts}" }, keyFile: expect.stringMatching(/\/demo$/) },
      root: "${self.output.root}",
      ...input,
    });
    return true;
  };
  return { asymmetricMatch };
}

const STOPPER = destroyer("remove-task", {
  name: "${self.output.service}",
  owner: { id: '${try(self.output.owner, "")}', stack: "test" },
  elsewhere: [],
});

const INPUT = {
  hosts: "198.51.100.1/i-1 198.51.100.2/i-2",
  user: "admin",
  port: 22,
  key_file: "/keys/demo",
  bastion: "",
  bastion_port: 22,
  root: "/opt/cdktf-mesos/launcher",
};

describe("Teardown", () => {
  it("stops each service with the values of the last deploy, before it removes the launcher", () => {
    expect(teardown({}, "web", "db").services).toEqual({
      for_each: { web: "web", db: "db" },
      input: {
        ...INPUT,
        service: "${each.key}",
        owner: "${terraform_data.Cluster_Launcher_Teardown_Launcher_0346662B.id}",
      },
      provisioner: [runsStep("check-manifest"), STOPPER],
      depends_on: ["terraform_data.Cluster_Launcher_Teardown_Launcher_0346662B"],
    });
  });

  it("names the variable with the key's path and its default, as a destroy cannot refer to it", () => {
    const stack = testStack();
    const privateKeyFile = new TerraformVariable(stack, "key", { default: "~/.ssh/demo" }).stringValue;
    importedCluster(stack, { ssh: { privateKeyFile } });
    const { provisioner } =
      configurationOf(stack).resource.terraform_data.Cluster_Launcher_Teardown_Services_305ADF24;

    expect(provisionerInput({ provisioner }, "remove-task")?.access).toMatchObject({
      keyVariable: "TF_VAR_key",
      keyFile: "~/.ssh/demo",
    });
  });

  it("removes the launcher from the masters", () => {
    expect(teardown({}).launcher).toEqual({
      input: { ...INPUT, service: "" },
      triggers_replace: "created in format 7",
      lifecycle: { ignore_changes: ["triggers_replace"] },
      provisioner: [
        destroyer("uninstall-launcher", { owner: { id: "${self.id}", stack: "test" }, declared: [] }),
      ],
    });
  });

  it("names its services, as the launcher stays while another stack uses it", () => {
    expect(teardown({}, "web", "db").launcher.provisioner).toEqual([
      destroyer("uninstall-launcher", { declared: ["web", "db"] }),
    ]);
  });

  it("is there also when there are no services, so that the last one that goes is stopped", () => {
    const stack = testStack();
    testCluster(stack);

    expect(
      configurationOf(stack).resource.terraform_data.Cluster_Launcher_Teardown_Services_305ADF24,
    ).toMatchObject({
      for_each: {},
      provisioner: [STOPPER],
    });
    expect(teardown({}).services.for_each).toEqual({});
  });

  it("knows the tasks that only other stacks declare on the same cluster, as one that leaves may have moved there", () => {
    const stack = testStack();
    const own = testCluster(stack);
    new MesosTask(stack, "Web", { cluster: own, taskName: "web", image: "nginx" });
    const { clusterName, masters } = own;
    const other = (id: string, attributes: Partial<MesosClusterAttributes>, ...taskNames: string[]) => {
      const scope = new TerraformStack(stack.node.root, id);
      new NullProvider(scope, "Null");
      const cluster = importedCluster(scope, attributes);
      for (const taskName of taskNames) new MesosTask(scope, taskName, { cluster, taskName, image: "nginx" });
      return cluster;
    };
    const cluster = other("a$b", { clusterName, masters }, "web", "db");
    new MesosJob(cluster, "Job", { cluster, jobName: "backup", image: "nginx" });
    other("staging", { clusterName }, "blog");

    const { provisioner } =
      configurationOf(stack).resource.terraform_data.Cluster_Launcher_Teardown_Services_305ADF24;

    expect(provisionerInput({ provisioner }, "remove-task")?.elsewhere).toEqual([
      { name: "db", isJob: false, stack: "a_b" },
      { name: "backup", isJob: true, stack: "a_b" },
    ]);
  });

  it("knows the bastion", () => {
    const ssh = {
      privateKeyFile: "~/k",
      bastionHost: "bastion.example",
      port: 2222,
      bastionPort: 22,
      user: "core",
    };

    expect(teardown({ ssh }).services.input).toMatchObject({
      bastion: "bastion.example",
      bastion_port: 22,
      port: 2222,
      user: "core",
      key_file: "~/k",
    });
  });

  it("follows hosts that Terraform knows", () => {
    const stack = testStack();
    const host = new TerraformVariable(stack, "host", {}).stringValue;
    importedCluster(stack, { masters: [{ host }, { host: "198.51.100.2" }] });

    expect(
      configurationOf(stack).resource.terraform_data.Cluster_Launcher_Teardown_Services_305ADF24.input.hosts,
    ).toBe("${var.host}/${var.host} 198.51.100.2/198.51.100.2");
  });

  it("contacts nothing when the masters is set to be forgotten", () => {
    const { services, launcher } = teardown({ forget: true }, "web");

    expect([services.provisioner ?? [], launcher.provisioner ?? []]).toEqual([[], []]);
    expect(services.for_each).toEqual({ web: "web" });
  });

  it("keeps the network path to the masters until it has finished", () => {
    const stack = testStack();
    testCluster(stack, { agentCount: 1 });

    expect(
      configurationOf(stack).resource.terraform_data.Cluster_Launcher_Teardown_Services_305ADF24.depends_on,
    ).toEqual([
      expect.stringContaining("null_resource.Cluster_Join_Ready_"),
      expect.stringContaining("terraform_data.Cluster_Volumes_Removal_"),
      expect.stringContaining("terraform_data.Cluster_Routers_Removal_"),
      expect.stringContaining("terraform_data.Cluster_Launcher_Teardown_Agents_"),
    ]);
  });

  it("drains a removed or replaced agent while its machine and the masters still exist", () => {
    const stack = testStack();
    testCluster(stack, { agentCount: 2 });
    const { Cluster_Launcher_Teardown_Agents_2CDE8966: agents } =
      configurationOf(stack).resource.terraform_data;

    const [first, second] = ["Agent1_701C7305", "Agent2_E7449807"].map((agent) => ({
      instance: `\${aws_instance.Cluster_Agents_${agent}.id}`,
      address: `\${aws_instance.Cluster_Agents_${agent}.private_ip}`,
    }));
    expect(agents).toMatchObject({
      for_each: { 1: first, 2: second },
      triggers_replace: { instance: "${each.value.instance}" },
      input: { address: "${each.value.address}", root: "/opt/cdktf-mesos/launcher" },
      provisioner: [destroyer("drain-agent", { address: "${self.output.address}" })],
      depends_on: [
        expect.stringContaining("null_resource.Cluster_Join_Ready_"),
        expect.stringContaining("terraform_data.Cluster_Volumes_Removal_"),
        expect.stringContaining("terraform_data.Cluster_Routers_Removal_"),
      ],
    });
  });

  it("drains no agent of a forgotten or imported cluster", () => {
    const stack = testStack();
    testCluster(stack, { forget: true });
    const { Cluster_Launcher_Teardown_Agents_2CDE8966: agents } =
      configurationOf(stack).resource.terraform_data;
    expect(agents.provisioner).toBeUndefined();

    const imported = testStack();
    importedCluster(imported, {});
    expect(Object.keys(configurationOf(imported).resource.terraform_data)).toEqual([
      expect.stringContaining("Cluster_Launcher_Exposure_"),
      expect.stringContaining("Cluster_Launcher_Format_"),
      expect.stringContaining("Cluster_Launcher_Teardown_Launcher_"),
      expect.stringContaining("Cluster_Launcher_Teardown_Services_"),
      expect.stringContaining("Cluster_PrivateKey_"),
      "MesosPaths",
    ]);
  });
});
