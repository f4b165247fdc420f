import { spawnSync } from "node:child_process";
import { DataResource, LocalBackend, TerraformStack } from "cdktf";
import { SIMULATED_VARIABLE } from "../../lib/contracts/simulated-shell";
import { SIMULATED_SHELL } from "../../lib/private/simulated-shell";
import { importedCluster } from "../support/stacks";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

describeTerraform("plain terraform in a rehearsal's copy of a project", () => {
  let project: TerraformProject;
  beforeAll(async () => void (project = await terraformProject()));
  afterAll(() => project.close());
  afterEach(() => jest.restoreAllMocks());

  it("plans only in the rehearsal's shell", async () => {
    jest.spyOn(process, "cwd").mockReturnValue("/${notes}/.rehearsal/run-7-1-a/project");
    jest.replaceProperty(process, "env", { ...process.env, [SIMULATED_VARIABLE]: "true" });
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      new LocalBackend(stack, { path: "../../../one.tfstate" });
      importedCluster(stack);
      new DataResource(stack, "Record", {});
    });
    jest.restoreAllMocks();
    const stack = project.stack("one");
    const record = "-target=terraform_data.Record";
    expect(await stack.apply(record, `-var=${SIMULATED_SHELL}=true`)).toMatchObject({ code: 0 });

    for (const options of [[], ["-destroy"], [record]]) {
      const { code, output } = await stack.plan(...options);
      expect([code, output]).toEqual([1, expect.stringContaining(`"${SIMULATED_SHELL}" is not set`)]);
    }
    const asked = spawnSync("terraform", ["plan"], { cwd: stack.directory, env: stack.env, input: "" });
    expect(String(asked.stdout)).toContain(
      "first run: source '/${notes}/.rehearsal/run-7-1-a/environment.sh'",
    );
  });
});
