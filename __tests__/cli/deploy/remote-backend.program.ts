/** The backend `remote` and `CloudBackend`, with the real Terraform. */
import { writeFileSync } from "node:fs";
import { explainedIn } from "../../../cli/deploy/failure";
import { synthesizeOnce } from "../../../client/stacks/current-stacks";
import { StackRunner } from "../../../client/terraform/stack-runner";
import { provisionerEnvironment } from "../../../lib/contracts/provisioner-format";
import { SimulatedHcp } from "../../support/simulated-hcp";
import { failure, printing, projectForEachTest, type StacksProject } from "./stacks-project";

const FIX = "set the execution mode to Local";

let project: StacksProject;
let hcp: SimulatedHcp;
projectForEachTest((one) => (project = one));
beforeEach(async () => {
  hcp = await SimulatedHcp.start();
  writeFileSync(project.path("terraform.rc"), hcp.cliConfig);
  project.env = { TF_CLI_CONFIG_FILE: project.path("terraform.rc"), CHECKPOINT_DISABLE: "1" };
  project.declare({ base: {}, hosted: { backend: { remote: hcp.options } } });
});
afterEach(() => hcp.close());

it("a workspace with remote runs is refused with the fix, before another stack is deployed", async () => {
  for (const command of ["deploy --auto-approve", "diff --skip-synth", "destroy --auto-approve --skip-synth"])
    expect(await project.run(command)).toMatchObject(failure(FIX));
  // as renew and replace do
  synthesizeOnce(project.folder, { skipSynth: true });
  const folder = StackRunner.open(project.folder, "hosted", {
    environment: project.env as Record<string, string>,
  });
  const error: unknown = await folder.withPlan({}, () => undefined).catch((failed: unknown) => failed);
  expect(String(explainedIn(project.folder, error))).toContain(FIX);

  expect(project.events()).toEqual([]);
});

it("a CloudBackend with our provisioners is refused in the same way, until its execution mode is Local", async () => {
  const environment = provisionerEnvironment({ name: "check-private-key", input: { file: "/no/key" } });
  project.declare({ base: {}, hosted: { cloud: hcp.options, environment } });

  for (const command of ["deploy --auto-approve", "diff hosted --skip-synth"])
    expect(await project.run(command)).toMatchObject(failure(FIX));
  expect(project.events()).toEqual([]);

  hcp.executionMode = "local";
  expect(await project.run("deploy --auto-approve --skip-synth")).toMatchObject({ code: 0 });
  expect(project.events()).toContain("create hosted 1");
});

it("a workspace with the execution mode Local takes a state, and is deployed and destroyed", async () => {
  hcp.executionMode = "local";
  project.declare({ hosted: {} });
  expect(await project.run("deploy --auto-approve")).toMatchObject({ code: 0 });
  project.declare({ base: {}, hosted: { backend: { remote: hcp.options }, version: "2" } });

  expect(await project.run("deploy --auto-approve --migrate-state")).toMatchObject({ code: 0 });
  expect(hcp.state).toContain('"value": "2"');
  expect(await project.run("diff --skip-synth")).toMatchObject(printing("hosted: no changes"));
  expect(await project.run("destroy hosted --auto-approve --skip-synth")).toMatchObject({ code: 0 });

  expect(project.events().filter((line) => line.includes("hosted"))).toEqual([
    "create hosted 1",
    "destroy hosted 2",
    "create hosted 2",
    "destroy hosted 2",
  ]);
});
