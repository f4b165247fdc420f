import { TerraformVariable } from "cdktf";
import { Construct } from "constructs";

import { MesosTask, TaskSecret } from "../../lib";
import { importedCluster, testStack } from "../support/stacks";
import { configurationOf } from "../support/template";

describe("TaskSecret.fromVariable", () => {
  it("synthesizes the same as an ephemeral variable of your own", () => {
    const [short, long] = [testStack(), testStack()];
    const variable = new TerraformVariable(long, "database_password", { type: "string", sensitive: true });
    variable.addOverride("ephemeral", true);
    for (const [stack, PASSWORD] of [
      [short, TaskSecret.fromVariable(short, "database_password")],
      [long, TaskSecret.fromTerraform(variable.stringValue)],
    ] as const) {
      const cluster = importedCluster(stack);
      new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", secrets: { PASSWORD } });
    }

    const { variable: variables, resource, locals } = configurationOf(long);
    expect(configurationOf(short)).toMatchObject({
      variable: variables,
      resource,
      ...(locals && { locals }),
    });
  });

  it("declares one variable with exactly that name, wherever in the stack it is called", () => {
    const stack = testStack();

    TaskSecret.fromVariable(new Construct(stack, "Inner"), "api-Token_1");
    TaskSecret.fromVariable(stack, "api-Token_1");

    expect(configurationOf(stack).variable).toEqual({
      "api-Token_1": { type: "string", sensitive: true, ephemeral: true },
    });
  });

  it.each([
    [undefined, "be a string, got nothing"],
    ["1st", 'begin with a letter and have only letters, digits, underscores and hyphens, got "1st"; give'],
    ["version", 'not be a word that Terraform reserves, got "version"'],
    ["plain", 'not be the id of another construct in the stack, got "plain"'],
  ])("refuses the name %s", (name, rule) => {
    const stack = testStack();
    new TerraformVariable(stack, "plain", {});

    expect(() => TaskSecret.fromVariable(stack, name as string)).toThrow(`test: 'name' must ${rule}`);
  });
});
