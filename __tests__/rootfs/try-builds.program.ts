/** The removal of services by the real Terraform, without our command. The stack keeps only the resources that need no provider. */
import * as fs from "node:fs";
import { App, TerraformStack } from "cdktf";

import { MesosTask, TaskImage } from "../../lib";
import { makeKeyPair } from "../../simulation/aws/account/key-pair";
import { readStack } from "../../client/stacks/stack-files";
import { provideTerraform, terraformProgram } from "../../client/terraform/provide-terraform";
import { importedCluster } from "../support/stacks";
import { Sandbox } from "./sandbox";
import { apiScript } from "../support/fake-launcher";

const computer = new Sandbox();
afterAll(() => computer.remove());

/** Synthesizes services with one image, and returns its name. */
function declare(dockerfile: string, ...names: string[]): string {
  computer.write("site/Dockerfile", dockerfile);
  const app = new App({ outdir: computer.path("out") });
  const stack = new TerraformStack(app, "test");
  const cluster = importedCluster(stack, {
    directory: computer.path("master"),
    masters: [{ host: "192.0.2.1" }],
    ssh: { privateKeyFile: computer.path("key"), user: "me" },
  });
  const image = TaskImage.fromFolder(computer.path("site"));
  const tasks = names.map((taskName) => new MesosTask(stack, taskName, { cluster, taskName, image }));
  app.synth();
  const { resource, locals } = readStack(computer.path("out/stacks/test"));
  const teardown = Object.entries(resource?.terraform_data ?? {})
    .filter(([id]) => /_(?:Teardown|ComposeData)_/.test(id))
    .map(([id, block]) => [id, { ...block, depends_on: undefined }] as const);
  const part = { locals, resource: { terraform_data: Object.fromEntries(teardown) } };
  computer.write("out/stacks/test/cdk.tf.json", JSON.stringify(part));
  return tasks[0]?._image ?? "";
}

async function terraform(command: string) {
  for (const name of ["stop-service", "docker"]) fs.rmSync(computer.path(`${name}.calls`), { force: true });
  const { code, stdout, stderr } = await computer.run(
    computer.write("run", 'exec "$@"'),
    [terraformProgram(), `-chdir=${computer.path("out/stacks/test")}`, command, "-auto-approve", "-no-color"],
    { CHECKPOINT_DISABLE: "1" },
  );
  const stopped = computer.calls("stop-service").flat();
  const builds = computer.calls("docker").filter(([verb]) => verb === "build").length;
  return { code, builds, stopped: stopped.sort(), output: stdout + stderr };
}

it("removes no service while a build fails, and builds nothing for a known image or a destroy", async () => {
  provideTerraform();
  computer.write("key", makeKeyPair("").private, 0o600);
  computer.command("docker", '[[ $1 != build ]] || ! grep -q broken "${*: -1}/Dockerfile"');
  const deployed = declare("FROM scratch", "web", "worker", "mail");
  computer.command("ssh", 'cd && exec sh -c "${*: -1}"');
  computer.command("sudo", 'exec "$@"');
  computer.command("stop-service", "");
  computer.command(
    "api",
    apiScript(`known-images*) echo '["${deployed}"]' ;; remove-task*) stop-service "$name"; echo {} ;;`),
  );
  fs.cpSync(computer.path("bin"), computer.path("master/launcher/bin"), { recursive: true });
  expect(await terraform("apply")).toMatchObject({
    code: 0,
    output: expect.stringContaining("Apply complete"),
  });

  declare("FROM scratch", "web", "worker");
  expect(await terraform("apply")).toMatchObject({ code: 0, builds: 0, stopped: ["mail"] });

  declare("broken", "www");
  expect(await terraform("apply")).toEqual({
    code: 1,
    builds: 1,
    stopped: [],
    output: expect.stringContaining("web was not removed, because an image could not be built"),
  });

  declare("FROM repaired", "www");
  expect(await terraform("apply")).toMatchObject({ code: 0, builds: 1, stopped: ["web", "worker"] });

  declare("broken", "other");
  expect(await terraform("destroy")).toMatchObject({ code: 0, builds: 0, stopped: ["www"] });
});
