import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable } from "cdktf";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { MesosTask } from "../../lib";
import { readSettings } from "../../lib/app/settings/read-settings";
import { SockShopStack, StateLocation } from "../../lib/app/index";
import type { IMesosCluster } from "../../lib/task/i-mesos-cluster";
import { testCluster } from "../support/stacks";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

/** Creates a private key in a project's folder, and returns its path. */
function createKey({ directory }: TerraformProject): string {
  const file = join(directory, "key");
  spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file]);
  return file;
}

describeTerraform("accounts of registries", () => {
  let project: TerraformProject;
  beforeAll(async () => {
    project = await terraformProject();
    const privateKeyFile = createKey(project);
    project.synth((app) => {
      const stack = new TerraformStack(app, "test");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      new NullProvider(stack, "Null");
      const variable = new TerraformVariable(stack, "auth", { type: "string", sensitive: true });
      variable.addOverride("ephemeral", true);
      testCluster(stack, { agentCount: 1, ssh: { privateKeyFile }, registryAuth: variable.stringValue });
    });
  });
  afterAll(() => project.close());

  const plan = (auth: unknown) =>
    project.stack("test").plan("-var", `auth=${typeof auth === "string" ? auth : JSON.stringify(auth)}`);
  const login = { auth: Buffer.from("me:hunter2").toString("base64") };

  it.each([[""], [{ auths: { "registry.example": login } }], [{ "registry.example": login }]])(
    "are accepted: %j",
    async (auth) => expect(await plan(auth)).toMatchObject({ code: 0 }),
  );

  it.each([
    [{ auths: { "https://index.docker.io/v1/": {} }, credsStore: "desktop" }],
    [{ auths: {} }],
    [{ credsStore: "desktop" }],
    [{ auths: { "registry.example": login }, credHelpers: { "other.example": "ecr-login" } }],
    ["no JSON"],
  ])("are refused at plan: %j", async (auth) => {
    const { code, output } = await plan(auth);

    expect({ code, output }).toMatchObject({
      code: 1,
      output: expect.stringContaining("'registryAuth' must be"),
    });
    // on one line, so that it can be copied
    expect(output).toContain("&& docker --config login login registry.example");
  });
});

describeTerraform("an image in Amazon ECR of a task in the demo shop's stack sock-shop", () => {
  let project: TerraformProject;
  beforeAll(async () => {
    project = await terraformProject();
    createKey(project);
    project.synth((app) => {
      const state = StateLocation.from(project.directory, undefined);
      const stack = new SockShopStack(app, "sock-shop", readSettings({}), state);
      const cluster = stack.node.findChild("Cluster") as IMesosCluster;
      const image = "123456789012.dkr.ecr.eu-west-1.amazonaws.com/web:1";
      new MesosTask(stack, "Web", { cluster, taskName: "web", image });
    });
  });
  afterAll(() => project.close());

  /** Plans with a state of the stack mesos that names these roles. */
  function planWith(roles: object) {
    const value = {
      name: "sock-shop",
      master_url: "10.0.0.4:5050",
      ssh_user: "ubuntu",
      master_role_arn: "",
      masters: [{ host: "198.51.100.1", instance_id: "i-1" }],
      ...roles,
    };
    const outputs = { cluster: { value, type: typeOf(value) } };
    const state = {
      version: 4,
      terraform_version: "1.10.0",
      serial: 1,
      lineage: "a",
      outputs,
      resources: [],
    };
    writeFileSync(join(project.directory, "terraform.mesos.tfstate"), JSON.stringify(state));
    return project
      .stack("sock-shop")
      .plan(
        `-var=private_key_file=${project.directory}/key`,
        "-var=aws_key_name=demo",
        "-var=aws_region=eu-west-1",
      );
  }

  it("lets the roles of the cluster pull it", async () => {
    const arn = "arn:aws-cn:iam::123456789012:role/agents";
    const { code, output } = await planWith({ agent_role_arns: [arn] });

    expect({ code, output }).toMatchObject({ code: 0, output: expect.not.stringContaining("Warning") });
    expect(output).toContain(`Role1_`);
    expect(output).toContain(`["${arn}"] will be created`);
    expect(output).toContain("arn:aws-cn:ecr:eu-west-1:123456789012:repository/web");
  });
});

/** The type of a value, as a state names it. */
function typeOf(value: unknown): unknown {
  if (Array.isArray(value)) return ["tuple", value.map(typeOf)];
  if (typeof value !== "object" || value === null) return typeof value;
  return ["object", Object.fromEntries(Object.entries(value).map(([key, member]) => [key, typeOf(member)]))];
}
