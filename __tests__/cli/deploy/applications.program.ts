/** A deploy of one of two Compose applications. The real Terraform plans and applies it, without the scripts. */
import { resourcesOf } from "../../../cli/deploy/summary/changes";
import { inputsIn } from "../../support/step-inputs";
import { TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster } from "../../../lib";
import { choiceOf } from "../../../cli/deploy/chosen-services";
import { StackPlanner } from "../../../cli/deploy/plan-stack";
import type { Session } from "../../../cli/deploy/session";
import { summarize } from "../../../cli/deploy/summary";
import type { Declarations } from "../../../cli/deploy/summary/declarations";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import { readStack } from "../../../client/stacks/stack-files";
import { type Template, allLocalProvisionersOf } from "../../../client/stacks/template";
import type { PlannedStack, PlanScope, StackRunner } from "../../../client/terraform/stack-runner";
import { withKnownImages } from "../../compose/known-images";
import { writeProject } from "../../compose/projects";
import { type TerraformProject, terraformProject } from "../../support/terraform";

let mockDeployed: Declarations;
jest.mock("../../../cli/deploy/summary/masters", () => ({
  fetchDeclarations: async () => new Map([["home", mockDeployed]]),
  clustersToQuery: () => [],
  queryAll: () => async () => [],
}));

let project: TerraformProject;
beforeAll(async () => void (project = await terraformProject()));
afterAll(() => project.close());

/** Each version has another image, upload, route, service and job. */
function program(version: string): Template {
  const folderOf = (id: string) =>
    writeProject({
      "compose.yaml": `services: {web: {build: web, volumes: ["./site:/site"]}, ${version}: {image: "app:1"}, ${version}-job: {image: "app:1"}}`,
      "web/Dockerfile": `FROM scratch\nENV VERSION=${id}${version}\n`,
      "site/page": version,
    });
  project.synth((app) => {
    const [stack, hosts] = [new TerraformStack(app, "test"), [{ host: "192.0.2.1" }]];
    const cluster = new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: hosts,
      agents: hosts,
      ssh: { privateKeyFile: "/keys/none" },
      router: { cidrs: ["0.0.0.0/0"] },
    });
    for (const [id, applicationName] of Object.entries({ First: "shop", Second: "shop-live" })) {
      const services = {
        web: { routes: [{ port: 80, path: `/${id}/${version}` }] },
        [`${version}-job`]: { schedule: "03:00", timeZone: "UTC" },
      };
      withKnownImages(
        () =>
          new ComposeApplication(stack, id, { cluster, applicationName, files: [folderOf(id)], services }),
      );
    }
  });
  return readStack(project.stack("test").directory);
}

const withoutScripts = (template: Template) =>
  project.write(
    JSON.parse(
      JSON.stringify(template, (key, value) =>
        /^(?:provisioner|(?:pre|post)condition)$/.test(key) ? undefined : value,
      ),
    ),
  );

async function planVariant(template: Template, { targets = [] }: PlanScope = {}): Promise<PlannedStack> {
  const stack = withoutScripts(template);
  const plan = await stack.planJson(...targets.map((address) => `-target=${address}`));
  return { name: "test", folder: stack.directory, lines: [], template, plan };
}

it("takes all changes of the application, and none of the other", async () => {
  const old = program("old");
  expect(await withoutScripts(old).apply()).toMatchObject({ code: 0 });
  const { services, jobs } = tasksOf(resourcesOf(old));
  mockDeployed = new Map(
    [...services, ...jobs].map(({ name, spec }) => [
      name,
      { name, spec, image: spec.image, isJob: name.endsWith("job"), generation: 1, isStopped: false },
    ]),
  );
  const template = program("new");
  const session = { project: project.directory, all: [], stop: new AbortController() } as unknown as Session;
  const planner = new StackPlanner(
    session,
    choiceOf(["shop"], ["test"], () => template),
    {},
  );
  const changed = ({ plan }: PlannedStack) =>
    plan?.resource_changes
      ?.flatMap(({ address, change }) => (change.actions[0] === "no-op" ? [] : address))
      .join("\n");

  const part = await planner.completed(
    { name: "test", planVariant } as unknown as StackRunner,
    await planVariant(template),
  );

  const summary = summarize(part, new Map([["home", mockDeployed]]));
  expect(
    [...summary.services, ...summary.jobs].map(({ action, name }) => `${action} ${name}`).sort(),
  ).toEqual([
    "add shop-new-job",
    "remove shop-old-job",
    "restart shop-web",
    "start shop-new",
    "stop shop-old",
  ]);
  expect(summary.pending).toHaveLength(5);
  expect(changed(part)).not.toMatch(/Second|shop-live/);
  const builds = allLocalProvisionersOf(part.template).flatMap((step) =>
    step.name === "try-builds" ? [JSON.stringify(step.input.builds)] : [],
  );
  expect(builds).toEqual([expect.not.stringContaining("shop-live")]);
  expect(inputsIn(part.template, "declare-aliases").map(({ aliases }) => Object.keys(aliases))).toEqual([
    ["shop"],
  ]);
  expect(await project.stack("test").apply("test.plan")).toMatchObject({ code: 0 });
  expect(changed(await planVariant(template))).not.toMatch(/First|shop-(?!live)/);
});
