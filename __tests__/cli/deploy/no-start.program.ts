/** `deploy --no-start`. The real Terraform plans and applies it, without the scripts. The tests build on each other. */
import type { ProvisionerName } from "../../../lib/contracts/provisioner-inputs";
import { TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster } from "../../../lib";
import { declaredIn } from "../../../cli/deploy/declared-services";
import { orderedDependencies } from "../../../cli/commands/run/dependencies";
import { choiceOf } from "../../../cli/deploy/chosen-services";
import { nextCommands } from "../../../cli/deploy/deploy";
import { refuseMoreThanTasks } from "../../../cli/deploy/other-profiles";
import { StackPlanner } from "../../../cli/deploy/plan-stack";
import type { Session } from "../../../cli/deploy/session";
import { type DeployPlan, summarize } from "../../../cli/deploy/summary";
import { changesOf } from "../../../cli/deploy/summary/changes";
import type { Declaration } from "../../../cli/deploy/summary/declarations";
import { readStack } from "../../../client/stacks/stack-files";
import { provisionerInput, type Template } from "../../../client/stacks/template";
import type { PlannedStack, PlanScope, StackRunner } from "../../../client/terraform/stack-runner";
import { withKnownImages } from "../../compose/known-images";
import { writeProject } from "../../compose/projects";
import { type TerraformProject, terraformProject } from "../../support/terraform";

const mockDeployed = new Map<string, Declaration>();
jest.mock("../../../cli/deploy/summary/masters", () => ({
  fetchDeclarations: async () => new Map([["home", mockDeployed]]),
  clustersToQuery: () => [],
  queryAll: () => async () => [],
}));

let project: TerraformProject;
beforeAll(async () => void (project = await terraformProject()));
afterAll(() => project.close());
afterEach(() => delete process.env.SYNTH_ADDED_SERVICES);

const compose = (version: number) => `
services:
  db: {image: "app:${version}", volumes: ["data:/data"], healthcheck: {test: "true"}}
  migrate: {image: "app:1", depends_on: {db: {condition: service_healthy}}}
  web: {image: "app:${version}", volumes: ["./site:/site"], depends_on: {migrate: {condition: service_completed_successfully}}}
  worker${version}: {image: "app:1", depends_on: [db]}
  nightly: {image: "app:1"}
  setup: {image: "app:1", profiles: [setup], volumes: ["./site:/site"], depends_on: [web, queue]}
  queue: {image: "app:1", profiles: [setup]}
  debug: {image: "app:1", profiles: [setup], privileged: true}
volumes: {data: }`;

function program(version: number): Template {
  const files = [writeProject({ "compose.yaml": compose(version), "site/page": `${version}` })];
  project.synth((app) => {
    const [stack, hosts] = [new TerraformStack(app, "test"), [{ host: "192.0.2.1" }]];
    const cluster = new HostCluster(stack, "Mesos", {
      clusterName: "home",
      masters: hosts,
      agents: hosts,
      ssh: { privateKeyFile: "/keys/none" },
      router: { cidrs: ["0.0.0.0/0"] },
    });
    const services = {
      web: { routes: [{ port: 80 }] },
      setup: { routes: [{ port: 80, path: "/setup" }] },
      nightly: { schedule: "03:00", timeZone: "UTC" },
    };
    withKnownImages(() => new ComposeApplication(stack, "shop", { cluster, files, services }));
  });
  return readStack(project.stack("test").directory);
}

async function planVariant(template: Template, { targets = [] }: PlanScope = {}): Promise<PlannedStack> {
  const text = JSON.stringify(template, (key, value) =>
    /^(?:provisioner|(?:pre|post)condition)$/.test(key) ? undefined : value,
  );
  const stack = project.write(JSON.parse(text));
  const plan = await stack.planJson(...targets.map((address) => `-target=${address}`));
  return { name: "test", folder: stack.directory, lines: [], template, plan };
}

function withoutStart(whole: PlannedStack, ...names: string[]): Promise<DeployPlan> {
  const session = { project: project.directory, all: [], stop: new AbortController() } as unknown as Session;
  const choice = choiceOf(names, ["test"], () => whole.template);
  return new StackPlanner(session, choice, { start: false }).completed(
    { name: "test", planVariant } as unknown as StackRunner,
    whole,
  );
}

function actions(planned: DeployPlan): string[] {
  const { services, jobs } = summarize(planned, new Map([["home", mockDeployed]]));
  return [...services, ...jobs].map(({ action, name }) => `${action} ${name.replace("shop-", "")}`);
}

const callsOf = <Name extends ProvisionerName>({ plan = {}, template }: DeployPlan, name: Name) =>
  changesOf(plan, template).flatMap((one) => (one.action && provisionerInput(one.block, name)) ?? []);

const apply = async () => expect(await project.stack("test").apply("test.plan")).toMatchObject({ code: 0 });

const declare = (name: string, isStopped: boolean, isJob = false) =>
  mockDeployed.set(`shop-${name}`, { name: `shop-${name}`, generation: 1, isStopped, isJob });

let first: Template;

it("sets up the cluster and installs everything, and leaves all starts to the next deploy", async () => {
  first = program(1);
  const part = await withoutStart(await planVariant(first));

  expect(actions(part)).toEqual(["create db", "create web", "create worker1", "add migrate", "add nightly"]);
  const stopped = [...callsOf(part, "install-service"), ...callsOf(part, "install-job")].map(
    ({ staysStopped = false }) => staysStopped,
  );
  expect(stopped).toEqual([true, true, true, false, true]);
  expect(callsOf(part, "end-update")).toEqual([]);
  expect(() => refuseMoreThanTasks(part, "deploy")).toThrow("you must confirm it");
  await apply();
  for (const name of ["db", "web", "worker1"]) declare(name, true);

  const next = await planVariant(first);

  expect(actions(next)).toEqual(["start db", "start web", "start worker1", "run migrate", "add nightly"]);
  const outputs = Object.entries(next.plan?.output_changes ?? {}).flatMap(([name, { before }]) =>
    before ? name : [],
  );
  expect(outputs.join()).toMatch(/mesos_cluster_.*mesos_volumes_/);
  await apply();
});

it("changes and removes nothing that runs, and adds a service of another profile with what it needs", async () => {
  for (const name of ["web", "worker1"]) declare(name, false);
  process.env.SYNTH_ADDED_SERVICES = "shop/setup other/debug";
  const whole = await planVariant(program(2));

  const all = await withoutStart(whole);
  const named = await withoutStart(whole, "setup");

  expect(actions(all)).toEqual(["create db", "create queue", "create worker2", "add setup"]);
  expect(all.pending).toEqual(["shop-web", "shop-worker1"]);
  expect([callsOf(all, "upload-files"), all.notes]).toEqual([
    [],
    [
      expect.stringContaining("site are left out"),
      expect.stringContaining("run still uses the deployed version of shop-web;"),
    ],
  ]);
  expect(actions(named)).toEqual(["create queue", "add setup"]);
  expect(() => refuseMoreThanTasks(named, "deploy")).not.toThrow();
});

it("gives run the dependencies of that service in their order, and awaits only those with a condition", () => {
  const steps = orderedDependencies("shop-setup", declaredIn("test", first));

  expect(
    steps.map(({ service, isAwaited }) => `${isAwaited ? "await" : "start"} ${service.slice(5)}`).join(", "),
  ).toBe("start db, await db, start migrate, await migrate, start web, start queue");
});

it("explains why a normal deploy does not take a service of another profile", () => {
  expect(() => choiceOf(["setup"], ["test"], () => first)).toThrow(/not active.* run --deps shop-setup$/);
});

it("advises a next deploy of only what was named, without services of other profiles", () => {
  const folder = writeProject({
    "cdktf.out/manifest.json": JSON.stringify({ stacks: { test: { name: "test", dependencies: [] } } }),
    "cdktf.out/stacks/test/cdk.tf.json": JSON.stringify(first),
  });
  const cwd = jest.spyOn(process, "cwd").mockReturnValue(folder);
  const advice = [[], ["test"], ["web", "setup"], ["setup"]].map(
    (names) => nextCommands(names, { start: false })[1],
  );
  cwd.mockRestore();

  expect(advice).toEqual([...["", " test", " web"].map((end) => `npx cdktf-mesos deploy${end}`), undefined]);
});
