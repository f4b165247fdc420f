/** The real Terraform plans and applies, without the provisioners. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { LocalBackend, TerraformStack } from "cdktf";
import { ConstructPaths, MesosCluster, MesosTask } from "../../lib";
import { readStack } from "../../client/stacks/stack-files";
import { testNetwork } from "../support/stacks";
import { type TerraformProject, terraformProject } from "../support/terraform";

let project: TerraformProject;
beforeAll(async () => {
  project = await terraformProject();
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
});
afterAll(() => project.close());

function declare(id: string, deployedId?: string) {
  project.synth((app) => {
    const stack = new TerraformStack(app, "test");
    new AwsProvider(stack, "Aws", { region: "eu-west-1" });
    if (deployedId !== undefined) ConstructPaths.keep(stack, id, deployedId);
    const cluster = new MesosCluster(stack, id, {
      clusterName: "demo",
      network: testNetwork(stack),
      keyName: "demo",
      ssh: { privateKeyFile: join(project.directory, "key") },
      adminCidrs: ["203.0.113.7/32"],
      agentCount: 1,
    });
    const volumes = [{ volume: cluster.addVolume("data", { sizeGiB: 1 }), path: "/data" }];
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", volumes });
    new LocalBackend(stack, { path: "../../../test.tfstate" });
  });
  const template = readStack(project.stack("test").directory);
  return project.write(
    JSON.parse(JSON.stringify(template, (key, value) => (key === "provisioner" ? undefined : value))),
  );
}

it("a cluster on AWS with another id gets one error, which advises only ConstructPaths.keep", async () => {
  expect(await declare("Mesos").apply()).toMatchObject({ code: 0 });

  const { output } = await declare("Cluster").plan();
  const errors = output.split(/^\W*Error: /m).slice(1);

  expect(errors).toEqual([expect.stringContaining('ConstructPaths.keep(stack, "Cluster", "Mesos");')]);
  expect(await declare("Cluster", "Mesos").plan()).toMatchObject({ code: 0 });
});
