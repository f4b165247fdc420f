/** The real Terraform plans and applies, without the provisioners. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { LocalBackend, TerraformStack } from "cdktf";
import { MesosCluster, type MesosClusterAttributes, MesosTask, Protection } from "../../lib";
import { readStack } from "../../client/stacks/stack-files";
import { importedCluster } from "../support/stacks";
import { type TerraformProject, terraformProject } from "../support/terraform";

let project: TerraformProject;
beforeEach(async () => {
  project = await terraformProject();
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
});
afterEach(() => project.close());

function declare(isBorrowed: boolean, attributes: Partial<MesosClusterAttributes> = {}) {
  project.synth((app) => {
    const stack = new TerraformStack(app, "test");
    const ssh = { privateKeyFile: join(project.directory, "key") };
    const home = isBorrowed ? new TerraformStack(app, "home") : stack;
    const imported = importedCluster(home, { ssh, protection: Protection.OFF, ...attributes });
    const cluster = isBorrowed ? MesosCluster.fromCluster(stack, "Mesos", imported) : imported;
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27" });
    new LocalBackend(stack, { path: "../../../test.tfstate" });
  });
  const template = readStack(project.stack("test").directory);
  return project.write(
    JSON.parse(JSON.stringify(template, (key, value) => (key === "provisioner" ? undefined : value))),
  );
}

it.each([
  ["the stack", false],
  ["a stack with fromCluster", true],
])("lets Protection.OFF imply a plain Mesos only until %s has run on our agents", async (_, isBorrowed) => {
  const unprotected = (attributes?: Partial<MesosClusterAttributes>) => declare(isBorrowed, attributes);
  expect(await unprotected().apply()).toMatchObject({ code: 0 });
  expect(await unprotected({ plainMesos: false }).apply()).toMatchObject({ code: 0 });

  const refused = await unprotected().plan();

  expect(refused.code).toBe(1);
  expect(refused.output.replace(/\s+/g, " ")).toMatch(/would run as root\..*plainMesos: false/);
  expect(await unprotected({ plainMesos: true }).apply()).toMatchObject({ code: 0 });
});
