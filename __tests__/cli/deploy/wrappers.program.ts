/** Our commands, if `terraform` is a wrapper around the real one. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { originalTerraform } from "../../../client/terraform/provide-terraform";
import { printing, projectForEachTest, type StacksProject } from "./stacks-project";

/**
 * Does what the wrapper of setup-terraform does.
 *
 * @see https://github.com/hashicorp/setup-terraform/blob/main/wrapper/terraform.js
 */
const WRAPPER = `#!/usr/bin/env bash
output=$("$0-bin" "$@")
code=$?
echo "$output"
if [[ -n $GITHUB_OUTPUT ]]; then echo "$output" >>"$GITHUB_OUTPUT"; else echo "::set-output name=exitcode::$code"; fi
((code == 0 || code == 2))
`;

let project: StacksProject;
projectForEachTest((one) => {
  project = one;
  mkdirSync(project.path("action"));
  writeFileSync(project.path("action/terraform"), WRAPPER, { mode: 0o755 });
  symlinkSync(originalTerraform(), project.path("action/terraform-bin"));
  project.env = {
    PATH: `${project.path("action")}:${process.env.PATH}`,
    TERRAFORM_BINARY_NAME: "",
    GITHUB_OUTPUT: "",
  };
  project.declare({ app: {} });
});

it("go past the wrapper of setup-terraform, so that no plan gets into the outputs of the step", async () => {
  const env = { TERRAFORM_CLI_PATH: project.path("action"), GITHUB_OUTPUT: project.path("outputs") };

  expect(await project.run("deploy --auto-approve", env)).toMatchObject({ code: 0 });

  expect([project.events(), project.read("outputs")]).toEqual([["create app 1"], ""]);
});

it("see changes through an unknown wrapper that hides the exit code and adds lines", async () => {
  expect(await project.run("diff")).toMatchObject({ code: 2 });
  expect(await project.run("deploy --auto-approve --skip-synth")).toMatchObject({ code: 0 });
  expect(await project.run("diff --skip-synth")).toMatchObject(printing("app: no changes"));
  expect(await project.run("destroy --auto-approve --skip-synth")).toMatchObject({ code: 0 });

  expect(project.events()).toEqual(["create app 1", "destroy app 1"]);
});
