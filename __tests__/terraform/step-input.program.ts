import { Fn, TerraformStack, TerraformVariable } from "cdktf";
import { provisionerIn } from "../../lib/contracts/provisioner-format";
import { localProvisioner, provisionerCondition } from "../../lib/ssh/provisioner";
import { TerraformData } from "../../lib/private/terraform-data";
import { terraformLiteral } from "../../lib/private/terraform-literal";
import { describeTerraform, terraformProject } from "../support/terraform";

const TEXT = 'a "b" \\ ${c} %{d}\n$e ü';

describeTerraform("the input of a step", () => {
  it("arrives with its types and any text, also from values that only Terraform knows", async () => {
    const project = await terraformProject();
    try {
      project.synth((app) => {
        const stack = new TerraformStack(app, "one");
        const variable = (id: string, value: unknown) => new TerraformVariable(stack, id, { default: value });
        const input = {
          plain: 'a "b" \\',
          literal: terraformLiteral(TEXT),
          text: `<${variable("text", TEXT).stringValue}>`,
          number: variable("number", 3).numberValue,
          list: Fn.split(",", "a,b"),
          condition: provisionerCondition("1 > 2"),
        };
        const step = localProvisioner(stack, "report-secret", () => input as never);
        const command = `'${process.execPath}' -p '"<" + btoa(encodeURI(JSON.stringify(process.env, (k, v) => !k || k.startsWith("CDKTF_MESOS_STEP") ? v : undefined))) + ">"'`;
        new TerraformData(stack, "Step", { provisioners: [{ ...step, command, interpreter: undefined }] });
      });
      const { output } = await project.stack("one").apply();
      const environment = JSON.parse(decodeURI(atob(/<([\w+/=]{20,})>/.exec(output)?.[1] ?? ""))) as Record<
        string,
        string
      >;

      expect(provisionerIn(environment, "process")?.input).toEqual({
        plain: 'a "b" \\',
        literal: TEXT,
        text: `<${TEXT}>`,
        number: 3,
        list: ["a", "b"],
        condition: false,
      });
    } finally {
      await project.close();
    }
  });
});
