import { TerraformOutput, TerraformStack } from "cdktf";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";

import { MachineImage } from "../../lib/machine/machine-image";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

describeTerraform("machine images", () => {
  let project: TerraformProject;
  beforeAll(async () => void (project = await terraformProject()));
  afterAll(() => project.close());

  /** A plan that looks an image up in a region. */
  function plan(image: MachineImage, region: string) {
    project.synth((app) => {
      const stack = new TerraformStack(app, region);
      new AwsProvider(stack, "Aws", { region });
      new TerraformOutput(stack, "image", { value: image._imageId(stack) });
    });
    return project.stack(region);
  }

  it.each([
    ["eu-west-1", "099720109477"],
    ["us-gov-west-1", "513442679011"],
    ["cn-north-1", "837727238323"],
  ])("of Ubuntu come from Canonical's account for %s", async (region, owner) => {
    const { prior_state } = await plan(MachineImage.ubuntu2404(), region).planJson();
    const found: { type: string; values: { owner_id: string } }[] = prior_state.values.root_module.resources;

    expect(found.filter(({ type }) => type === "aws_ami").map(({ values }) => values.owner_id)).toEqual([
      owner,
    ]);
  });

  it("of Debian are refused in partitions without a known publisher", async () => {
    const { code, output } = await plan(MachineImage.debian12(), "cn-northwest-1").plan();

    expect({ code, output: output.replace(/\s+/g, " ") }).toMatchObject({
      code: 1,
      output: expect.stringContaining(
        "cn-northwest-1: no publisher of debian-12-amd64-* is known in the AWS partition aws-cn; use your own image with MachineImage.fromId",
      ),
    });
  });
});
