import { join } from "node:path";

import { App, type TerraformStack } from "cdktf";

import { HostsStack, MesosStack, readContext, SockShopStack, StateLocation } from "../../lib/app";
import { type Block, configurationOf } from "../support/template";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

type Context = Record<string, unknown>;

const HOSTS = {
  hosts: { user: "me", masters: ["192.0.2.1"], agents: ["192.0.2.2", "192.0.2.3", "192.0.2.4"] },
};
const S3 = { state: { backend: "s3", bucket: "states", region: "eu-west-1" } };
const GROUPS = { agentGroups: { Big: { agentType: "m7i.large" } } };

describeTerraform("a forgotten key that keeps data", () => {
  let project: TerraformProject;
  beforeEach(async () => (project = await terraformProject()));
  afterEach(() => project.close());

  /** A stack of the app, as `main.ts` makes it. */
  function declare(name: string, context: Context): TerraformStack {
    const app = new App({ outdir: join(project.directory, "app.out"), context });
    const { settings, hosts, artifacts, ...options } = readContext({}, context);
    const state = StateLocation.from(project.directory, context.state, {});
    if (name === "sock-shop") return new SockShopStack(app, name, settings, state);
    return hosts === undefined
      ? new MesosStack(app, name, settings, state, artifacts, options)
      : new HostsStack(app, name, settings, state, hosts, artifacts);
  }

  /** Applies only the records of a stack, with their checks of our keys. Its state is where the app keeps a local one. */
  async function deploy(name: string, context: Context) {
    const stack = declare(name, context);
    const { Settings: settings } = configurationOf(stack).resource.terraform_data;
    const { postcondition = [], ignore_changes: ignored = [] } = settings.lifecycle;
    const ours = (checks: Block[]) =>
      checks.filter((one) => one.error_message.includes("so this deploy would"));
    const input = Object.fromEntries(
      Object.entries(settings.input).filter(([key]) => key.startsWith("kept_")),
    );
    const lifecycle = {
      ignore_changes: ignored,
      postcondition: ours(postcondition),
    };
    const records = {
      Settings: { input, lifecycle },
    };
    const terraform = { backend: { local: { path: stateFile(name) } } };
    const folder = project.write({ terraform, resource: { terraform_data: records } }, name);
    const { code, output } = await folder.apply();
    return { code, output: output.replace(/\s+/g, " "), folder };
  }

  const stateFile = (name: string) => join(project.directory, `terraform.${name}.tfstate`);
  const refused = (line: string) => ({ code: 1, output: expect.stringContaining(`in cdktf.json: ${line}`) });

  it.each<[string, Context, Context, string, Context]>([
    [
      "mesos",
      { alerts: { slack: true } },
      { clusterMetrics: false },
      '"monitoring": true',
      { monitoring: false },
    ],
    ["mesos", GROUPS, {}, '"agentGroups": {"Big":{"agentType":"m7i.large"', { agentGroups: {} }],
    ["sock-shop", { monitoring: true }, {}, '"monitoring": true', { monitoring: false }],
    [
      "sock-shop",
      { monitoring: true, monitoringGiB: 50 },
      { monitoring: true },
      '"monitoringGiB": 50',
      { monitoring: true, monitoringGiB: 10 },
    ],
  ])("stops %s after %j, until it is turned off explicitly", async (name, on, forgotten, line, off) => {
    // A synth cannot read this state, so only Terraform can know.
    const withS3 = (context: Context) => deploy(name, { ...S3, ...context });

    expect(await withS3(on)).toMatchObject({ code: 0 });
    expect(await withS3(forgotten)).toMatchObject(refused(line));
    expect(await withS3(off)).toMatchObject({ code: 0 });
    expect(await withS3(forgotten)).toMatchObject({ code: 0 });
  });

  it("stops a move from hosts of your own to AWS, but no destroy", async () => {
    await deploy("mesos", HOSTS);

    const { folder, ...result } = await deploy("mesos", {});

    expect(result).toMatchObject(refused('"hosts":'));
    expect(await folder.destroy()).toMatchObject({ code: 0 });
  });
});
