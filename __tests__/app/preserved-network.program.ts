import { MesosStack, readContext, StateLocation } from "../../lib/app";
import { testApp } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

const network = {
  vpcId: "vpc-1",
  vpcCidr: "10.1.0.0/16",
  reservedCidr: "10.1.255.0/26",
  availabilityZones: ["eu-west-1a", "eu-west-1b"],
  publicSubnetIds: ["subnet-1", "subnet-2"],
  publicRouteTableIds: ["rtb-1", "rtb-1"],
};

const FORGOTTEN = "network is not set, but the cluster is in the existing VPC vpc-1,";

describeTerraform("a deploy without the setting network", () => {
  let project: TerraformProject;
  beforeEach(async () => (project = await terraformProject()));
  afterEach(() => project.close());

  async function apply(record: Block, flowLogDays = 0) {
    const variable = { flow_log_days: { default: flowLogDays } };
    const { code, output } = await project
      .write({ variable, resource: { terraform_data: { Settings: record } } }, "mesos")
      .apply();
    return { code, output: output.replace(/\s+/g, " ") };
  }

  /** Applies only the part of the settings' record that is about the VPC. */
  function deploy(context: Record<string, unknown>) {
    const { settings, artifacts, ...options } = readContext({}, context);
    const stack = new MesosStack(
      testApp(),
      "mesos",
      settings,
      StateLocation.from("/", undefined),
      artifacts,
      options,
    );
    const { input, lifecycle } = configurationOf(stack).resource.terraform_data.Settings;
    const ours = (all: unknown[]) => all.filter((one) => /flowLogDays|existingVpc/.test(JSON.stringify(one)));
    const record = {
      input: { flowLogDays: input.flowLogDays, existingVpc: input.existingVpc },
      lifecycle: {
        ignore_changes: ours(lifecycle.ignore_changes),
        postcondition: ours(lifecycle.postcondition),
      },
    };
    return apply(record, settings.flowLogDays);
  }

  const refused = (text: string) => ({ code: 1, output: expect.stringContaining(text) });

  it("is refused for a cluster in an existing VPC", async () => {
    expect(await deploy({ network })).toMatchObject({ code: 0 });

    expect(await deploy({})).toEqual(refused(FORGOTTEN));
    expect(await deploy({ flowLogDays: 30 })).toEqual(refused(FORGOTTEN));
  });

  it("is refused if the record names the VPC in place of flowLogDays", async () => {
    await apply({ input: { flowLogDays: "none, because the key network in cdktf.json names vpc-1" } });

    expect(await deploy({})).toEqual(refused("names vpc-1"));
    expect(await deploy({ network })).toMatchObject({ code: 0 });
  });

  it("passes for a cluster in its own VPC, unless flowLogDays is forgotten", async () => {
    await apply({ input: { flowLogDays: 30 } });

    expect(await deploy({ flowLogDays: 30 })).toMatchObject({ code: 0 });
    expect(await deploy({})).toEqual(refused('"flowLogDays": 30'));
  });
});
