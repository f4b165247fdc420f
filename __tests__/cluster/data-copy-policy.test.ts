import { type TerraformStack, Testing } from "cdktf";
import { limitDataRecord } from "../../cli/deploy/part/records";
import type { Change } from "../../cli/deploy/summary/changes";
import { policyItems } from "../../cli/deploy/summary/data-records";
import { allResourcesOf, type Template } from "../../client/stacks/template";
import {
  ComposeApplication,
  DataCopyPolicy,
  type DataCopyPolicyProps,
  Environment,
  MesosTask,
} from "../../lib";
import { recordedPolicy } from "../../lib/contracts/copy-policy";
import { recordedServices } from "../../lib/contracts/data-losses";
import { writeProject } from "../compose/projects";
import { testCluster, testStack } from "../support/stacks";

const SQL = "UPDATE users SET name = '${name} 100% é' -- $1";

/** The input of the record of data, in a stack with these policies. */
function recordWith(
  policies: readonly Partial<DataCopyPolicyProps>[],
  hasVolume = true,
): Record<string, unknown> {
  const stack = testStack();
  const cluster = testCluster(stack);
  new Environment(stack, "Environment", { names: ["staging", "pr-*"] });
  // It may come before the tasks that it names.
  policies.forEach((props, index) => new DataCopyPolicy(stack, `Policy${index}`, { cluster, ...props }));
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27" });
  if (hasVolume) {
    const volumes = [{ volume: cluster.addVolume("data", { sizeGiB: 1 }), path: "/var/lib/postgresql/data" }];
    new MesosTask(stack, "Database", { cluster, taskName: "db", image: "postgres:17", volumes });
  }
  return recordIn(stack);
}

function recordIn(stack: TerraformStack): Record<string, unknown> {
  const inputs = allResourcesOf(JSON.parse(Testing.synth(stack)) as Template).map(({ args }) => args.input);
  return inputs.find((input) => recordedServices(input).length > 0) as Record<string, unknown>;
}

const POLICY = { environments: ["staging", "pr-7"], jobs: [{ taskName: "db", sql: SQL }] };
const change = (before: unknown, after: unknown) =>
  ({ before: { input: before }, after: { input: after } }) as unknown as Change;

it("is recorded with the stack's data, and its texts stay as they are", () => {
  expect(recordedPolicy(recordWith([POLICY]))).toEqual({
    environments: ["staging", "pr-7"],
    clusters: [],
    jobs: [{ task: "db", sql: SQL }],
    secretFiles: [],
  });
  expect(recordedPolicy(recordWith([]))).toBeUndefined();
});

it("names the stack's files with secrets in mounted folders, but none that only this computer has", () => {
  const stack = testStack();
  const cluster = testCluster(stack);
  new Environment(stack, "Environment", { names: ["staging"] });
  new DataCopyPolicy(stack, "Policy", { cluster });
  const folder = writeProject({
    "compose.yaml": "services: { web: { image: app:1, env_file: app/keys, volumes: [./app:/app] } }",
    "app/keys": "API_KEY=secret",
    "app/keys.staging": "API_KEY=other",
    "app/.envrc": "export TOKEN=secret",
  });
  new ComposeApplication(stack, "Blog", { cluster, applicationName: "blog", files: [folder] });

  expect(recordedPolicy(recordIn(stack))?.secretFiles).toEqual(
    ["keys", "keys.production"].map((name) => ({ volume: "blog-data", path: `folders/app/${name}` })),
  );
});

it("shows in a plan when it comes or goes, and only then", () => {
  const [none, some] = [recordWith([]), recordWith([POLICY])];
  const details = (...sides: [unknown, unknown]) =>
    policyItems([change(...sides)]).map(({ detail }) => detail);

  expect(details(none, some)).toEqual(["may go to staging, pr-7; jobs from now on: SQL in db"]);
  expect(details(some, none)).toEqual(["may go to nobody; jobs from now on: none"]);
  expect([details(some, some), details(none, none)]).toEqual([[], []]);
});

it("stays as it was deployed in a deploy of one service", () => {
  const block = { input: recordWith([{ environments: ["pr-*"] }]) };

  limitDataRecord(block, change(recordWith([POLICY]), undefined), ["web"]);

  expect(recordedPolicy(block.input)?.jobs).toEqual([{ task: "db", sql: SQL }]);
});

it.each([
  [
    { environments: ["stagign"] },
    `'environments' must be among the 'names' of the Environment, got "stagign"; it has staging, pr-*`,
  ],
  [{ environments: ["production"] }, "'environments' must be among"],
  [{ clusters: ["My Cluster"] }, "'clusters' must be lower-case letters"],
  [{ jobs: [{ taskName: "db" }] }, "'jobs[0]' must have either 'sql' or 'command', got neither"],
  [{ jobs: [{ taskName: "db", sql: "a", command: ["b"] }] }, "got both"],
  [{ jobs: [{ taskName: "db", command: [] }] }, "'jobs[0].command' must be a text that is not empty"],
  [
    { jobs: [{ taskName: "db", sql: "a".repeat(100_001) }] },
    "must have at most 100000 characters, got 100001",
  ],
  [
    { jobs: [{ taskName: "wbe", command: ["a"] }] },
    `must name a service or job, got "wbe"; this stack has web, db`,
  ],
  [
    { jobs: [{ taskName: "web", sql: "a" }] },
    `must name a PostgreSQL or MariaDB with a volume, got "web"; this stack has db`,
  ],
])("refuses mistake %#", (props, message) => {
  expect(() => recordWith([props])).toThrow(message);
});

it("refuses a second policy, and one without data", () => {
  expect(() => recordWith([{}, {}])).toThrow("must have one DataCopyPolicy for a cluster, got two");
  expect(() => recordWith([{}], false)).toThrow("no task of this stack has a volume");
});
