import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { type TerraformResource, TerraformStack } from "cdktf";
import { resourcesOf } from "../../../../cli/deploy/summary/changes";
import { HostCluster } from "../../../../lib";
import { forgetLostSecret } from "../../../../cli/commands/recover/resources";
import { StackRunner } from "../../../../client/terraform/stack-runner";
import { type TerraformProject, terraformProject } from "../../../support/terraform";

let project: TerraformProject;
beforeAll(async () => void (project = await terraformProject()));
afterAll(() => project.close());

it("lets a cluster get a new secret, but only if the old one is lost", async () => {
  const [key, secrets] = [
    path.join(project.directory, "id.pub"),
    path.join(project.directory, ".cluster-secrets"),
  ];
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", "id"], { cwd: project.directory });
  project.synth((app) => {
    const hosts = [{ host: "192.0.2.1" }];
    const cluster = new HostCluster(new TerraformStack(app, "test"), "Mesos", {
      clusterName: "blog",
      masters: hosts,
      agents: hosts,
      ssh: { privateKeyFile: key },
    });
    // no agent has the key
    (cluster.node.findChild("PrivateKey") as TerraformResource).provisioners = undefined;
  });
  const stack = project.stack("test");
  const runner = new StackRunner(project.directory, "test", {
    environment: stack.env as Record<string, string>,
  });
  const state = resourcesOf(runner.template);
  const target = `-target=${state.find(({ name }) => name.endsWith("/KeyLayout"))?.address}`;
  const secretsAfterRecovery = async (): Promise<string[]> => {
    await forgetLostSecret(runner, state, new AbortController().signal).finally(() => runner.discardPlan());
    expect(await stack.apply(target)).toEqual({ code: 0, output: expect.stringContaining("Apply complete") });
    return fs.readdirSync(secrets);
  };
  expect(await stack.apply(target)).toEqual({ code: 0, output: expect.stringContaining("Apply complete") });
  const first = fs.readdirSync(secrets);

  expect(await secretsAfterRecovery()).toEqual(first);
  fs.rmSync(secrets, { recursive: true });
  expect(await secretsAfterRecovery()).not.toEqual(first);
});
