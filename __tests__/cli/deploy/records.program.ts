/** Two applications share a Compose file, and only one is deployed. The real Terraform plans and applies it, without the scripts. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { LocalBackend, TerraformStack } from "cdktf";
import { ComposeApplication, type ComposeApplicationProps, HostCluster } from "../../../lib";
import { choiceOf } from "../../../cli/deploy/chosen-services";
import { lostData } from "../../../cli/deploy/data-guard";
import { lossText } from "../../../lib/contracts/data-losses";
import { StackPlanner } from "../../../cli/deploy/plan-stack";
import type { Session } from "../../../cli/deploy/session";
import { readStack } from "../../../client/stacks/stack-files";
import type { Template } from "../../../client/stacks/template";
import type { PlannedStack, PlanScope, StackRunner } from "../../../client/terraform/stack-runner";
import { withKnownImages } from "../../compose/known-images";
import { writeProject } from "../../compose/projects";
import { type TerraformProject, terraformProject } from "../../support/terraform";

jest.mock("../../../cli/deploy/summary/masters", () => ({
  fetchDeclarations: async () => new Map(),
  queryAll: () => async () => [],
  clustersToQuery: () => [],
}));

let project: TerraformProject;
beforeAll(async () => {
  project = await terraformProject();
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
  expect(await withoutScripts(program("old")).apply()).toMatchObject({ code: 0 });
});
afterAll(() => project.close());

function program(
  volume: string,
  staging: Partial<ComposeApplicationProps> = {},
  env = "MODE=live\n",
): Template {
  const db = { image: "app:1", volumes: [`${volume}:/data`], environment: { MODE: "$MODE" } };
  const yaml = JSON.stringify({ services: { db }, volumes: { [volume]: {} } });
  const filesWith = (values: string) => [writeProject({ "compose.yaml": yaml, ".env": values })];
  project.synth((app) => {
    const [stack, hosts] = [new TerraformStack(app, "test"), [{ host: "192.0.2.1" }]];
    const ssh = { privateKeyFile: join(project.directory, "key") };
    const cluster = new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: hosts,
      agents: hosts,
      ssh,
    });
    withKnownImages(() => [
      new ComposeApplication(stack, "Staging", { cluster, files: filesWith("MODE=test\n"), ...staging }),
      new ComposeApplication(stack, "Production", { cluster, files: filesWith(env) }),
    ]);
    new LocalBackend(stack, { path: "../../../test.tfstate" });
  });
  return readStack(project.stack("test").directory);
}

const withoutScripts = (template: Template) =>
  project.write(
    JSON.parse(JSON.stringify(template, (key, value) => (key === "provisioner" ? undefined : value))),
  );

async function planVariant(template: Template, { targets = [] }: PlanScope): Promise<PlannedStack> {
  const stack = withoutScripts(template);
  const plan = await stack.planJson(...targets.map((address) => `-target=${address}`));
  return { name: "test", folder: stack.directory, lines: [], template, plan };
}

async function planOf(application: string, template: Template): Promise<PlannedStack> {
  const session = { project: project.directory, all: [], stop: new AbortController() } as unknown as Session;
  const planner = new StackPlanner(
    session,
    choiceOf([application], ["test"], () => template),
    {},
  );
  const runner = { name: "test", template, planVariant } as unknown as StackRunner;
  return planner.completed(runner, await planner.first(runner));
}

async function refusalOf(template: Template): Promise<string> {
  return lossText(await lostData(await planVariant(template, {})));
}

it("gives each application its own advice", async () => {
  const output = await refusalOf(program("new"));

  for (const name of ["staging", "production"])
    expect(output.replace(/\s+/g, " ")).toContain(`${name}: abandonedData: ["${name}-data/volumes/old"]`);
});

it("refuses only the losses of the application that is deployed", async () => {
  await expect(planOf("staging", program("new"))).rejects.toThrow(/^staging-db would(?!.*production)/s);
});

it("leaves the records of the other application as they are", async () => {
  const consent = { abandonedData: ["staging-data/volumes/old"] };

  await planOf("staging", program("new", consent, ""));
  expect(await project.stack("test").apply("test.plan")).toMatchObject({ code: 0 });

  await expect(planOf("production", program("new"))).rejects.toThrow(/^production-db would(?!.*staging)/s);
  expect((await withoutScripts(program("new", {}, "")).plan()).output).toContain("missing now");
  expect(await refusalOf(program("new"))).not.toContain("staging-db would");
});
