import * as fs from "node:fs";
import { join } from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Fn, LocalBackend, type LocalExecProvisioner, TerraformResource, TerraformStack } from "cdktf";
import { MesosTask, TaskSecret } from "../../lib";
import type { StepInputs } from "../../lib/contracts/step-inputs";
import { stepIn } from "../../lib/contracts/step-format";
import { readStack } from "../../client/stacks/stack-files";
import { exactSecrets, refuseChangedSecrets } from "../../client/terraform/exact-secrets";
import { runTerraform } from "../../client/terraform/run-terraform";
import { importedCluster } from "../support/stacks";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

const DECOMPOSED = "gru\u0308n";
const base64 = (text: string) => Buffer.from(text).toString("base64");

describeTerraform("a secret with decomposed letters", () => {
  let project: TerraformProject;

  beforeAll(async () => {
    project = await terraformProject();
  });
  afterAll(() => project.close());

  /** A task whose first step, which sends secrets, writes its variables to the file `uploaded` in the stack's folder. */
  function declare(secretsOf: (stack: TerraformStack) => Record<string, TaskSecret>): StackFolder {
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      new NullProvider(stack, "Null");
      new LocalBackend(stack, { path: "../../../one.tfstate" });
      const cluster = importedCluster(stack);
      const task = new MesosTask(stack, "Web", {
        cluster,
        taskName: "web",
        image: "app:1",
        secrets: secretsOf(stack),
      });
      const resource = task.node.defaultChild as TerraformResource;
      const { environment } = resource.provisioners?.[0] as LocalExecProvisioner;
      for (const one of stack.node.findAll())
        if (one instanceof TerraformResource && one !== resource) one.addOverride("provisioner", undefined);
      const command = `node -p "JSON.stringify(process.env)" >uploaded`;
      resource.provisioners = [{ type: "local-exec", command, environment }];
    });
    return project.stack("one");
  }

  it("reaches its task unchanged, from wherever it is set", async () => {
    const values = {
      environment: `1${DECOMPOSED}`,
      argument: `2=${DECOMPOSED}`,
      quoted: `3"${DECOMPOSED}\${`,
      heredoc: `4\n  ${DECOMPOSED}\n`,
      json: `5${DECOMPOSED}`,
      composed: "6grün",
    };
    const stack = declare((scope) =>
      Object.fromEntries(Object.keys(values).map((name) => [name, TaskSecret.fromVariable(scope, name)])),
    );
    const [hcl, json] = [join(project.directory, "a.tfvars"), join(project.directory, "b.tfvars.json")];
    fs.writeFileSync(
      hcl,
      `quoted = "3\\"gru\\u0308n$\${"\nheredoc = <<-END\n  4\n    ${DECOMPOSED}\n  END\n`,
    );
    fs.writeFileSync(json, JSON.stringify({ composed: values.composed, json: values.json }));
    const variables = [`-var-file=${hcl}`, `-var-file=${json}`, `-var=argument=${values.argument}`];
    const environment = { ...stack.env, TF_VAR_environment: values.environment, TF_VAR_json: "overridden" };
    const options = { folder: stack.directory, environment, signal: new AbortController().signal };
    expect(await stack.validate()).toMatchObject({ code: 0 });
    expect(() => refuseChangedSecrets(readStack(stack.directory), variables, environment)).not.toThrow();

    const plan = await runTerraform(["plan", "-input=false", "-out=plan", ...variables], options);
    const apply = await runTerraform(["apply", "-input=false", ...variables, "plan"], options);

    expect([plan.errors, apply.errors]).toEqual([[], []]);
    const step = stepIn(JSON.parse(fs.readFileSync(join(stack.directory, "uploaded"), "utf8")), "process");
    const { secrets } = step?.input as StepInputs["send-secrets"];
    expect(
      Object.fromEntries(Object.entries(secrets).map(([name, parts]) => [name, parts.join("")])),
    ).toEqual(Object.fromEntries(Object.entries(values).map(([name, value]) => [name, base64(value)])));
    expect(JSON.stringify(await stack.stateJson())).not.toContain(base64(values.json));
  });

  it("is refused if Terraform computes with it", () => {
    const { directory } = declare((scope) => ({
      PASSWORD: TaskSecret.fromVariable(scope, "password"),
      ENCODED: TaskSecret.fromTerraform(
        Fn.urlencode(TaskSecret.fromVariable(scope, "password")._value ?? ""),
      ),
    }));
    const refuse = (TF_VAR_password: string) => () =>
      refuseChangedSecrets(readStack(directory), [], { TF_VAR_password });

    expect(refuse(DECOMPOSED)).toThrow("the variable password has decomposed letters");
    expect(refuse(DECOMPOSED.normalize())).not.toThrow();
    expect(exactSecrets([], { TF_VAR_password: DECOMPOSED.normalize() })).toEqual({});
  });
});
