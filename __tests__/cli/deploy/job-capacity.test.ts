import type { TerraformStack } from "cdktf";
import { resourcesOf } from "../../../cli/deploy/summary/changes";
import { readPage } from "../../../development/package/project";
import { readServices } from "../../../machines/launcher/model/declared";
import {
  ComposeApplication,
  HostCluster,
  type IVolume,
  MesosCluster,
  MesosTask,
  Monitoring,
  type MonitoringOptions,
  TaskSecret,
  VolumeBackup,
  type VolumeBackupProps,
} from "../../../lib";
import { taskResourcesBesideMaster } from "../../../lib/machine/instance-type";
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import { mastersOf } from "../../../client/cluster/launcher";
import { JobCapacity } from "../../../cli/deploy/job-capacity";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import type { Template } from "../../../client/stacks/template";
import { progress } from "../../../client/terminal/print";
import { writeProject } from "../../compose/projects";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
} from "../../launcher/support/mesos-state";
import { importedCluster } from "../../support/stacks";
import { infoOf } from "../../support/task-info";
import { mastersAmong } from "../../launcher/support/in-process";
import { stepLine } from "./progress/step-lines";
import { synthesized } from "./summary/plans";
import { TestMaster } from "./summary/test-master";

jest.mock("../../../client/cluster/launcher");
jest.mock("../../../client/cluster/ssh/key-agent", () => ({ withKeyAgents: (one: unknown) => one }));
jest.mock("../../../client/terminal/print");
jest.mock("../../../cli/deploy/deployed-clusters", () => ({
  deployedClusters: () => [
    {
      name: "demo",
      private_key_file: "/key",
      outdated: [],
      urls: [],
      masters: [{ host: "down" }, { host: "up" }],
      agents: [],
    },
  ],
}));

const COMMON = {
  clusterName: "demo",
  ssh: { privateKeyFile: "~/.ssh/key" },
  router: { cidrs: ["203.0.113.7/32"] },
};

const onHost = (stack: TerraformStack) =>
  new HostCluster(stack, "Mesos", { ...COMMON, masters: [{ host: "one" }], agents: [{ host: "one" }] });
const onAws = (stack: TerraformStack) =>
  new MesosCluster(stack, "Mesos", {
    ...COMMON,
    keyName: "key",
    adminCidrs: COMMON.router.cidrs,
    mastersRunTasks: true,
  });

/** A rented server of 2 GiB reports at least 1,800 MiB. `count-resources.test.ts` checks that it offers two thirds. */
const RENTED = { cpus: 1, memoryMiB: 1200 };

function blog(
  place: typeof onHost | typeof onAws,
  backup: Partial<VolumeBackupProps> = {},
  monitoring: MonitoringOptions = {},
): Template {
  const [, yaml = ""] = /^```yaml\n([^]*?)^```$/m.exec(readPage("README.md")) ?? [];
  const files = [writeProject({ "compose.yaml": yaml, ".env": "DB_PASSWORD=password-of-the-test\n" })];
  return synthesized((stack) => {
    const cluster = place(stack);
    const secret = TaskSecret.fromVariable(stack, "secret");
    const volume = new ComposeApplication(stack, "Blog", { cluster, files }).volume as IVolume;
    new Monitoring(stack, "Monitoring", { cluster, alerts: { slack: secret }, ...monitoring });
    new VolumeBackup(stack, "Backup", {
      volume,
      jobName: "backup",
      schedule: "03:00",
      timeZone: "UTC",
      keep: 14,
      repository: "/backups",
      password: secret,
      ...backup,
    });
  });
}

function definitionsIn(template: Template): Record<string, TaskInfo> {
  const { services, jobs } = tasksOf(resourcesOf(template));
  return Object.fromEntries([...services, ...jobs].map(({ name, spec }) => [name, infoOf(spec)]));
}

/** Makes a real launcher answer, whose only agent runs all services. */
function runOn({ cpus, memoryMiB }: typeof RENTED, template: Template): void {
  const master = new TestMaster();
  const { backup, ...services } = definitionsIn(template);
  for (const [name, { resources }] of Object.entries(services))
    master.install(definitionOf(`${name}-1-20260101000000`, {}, { resources }));
  master.files.put(`${master.paths.jobs}/backup.job`, "");
  master.files.put(`${master.paths.jobs}/backup.json`, JSON.stringify(backup));
  const resources = {
    ...Object.fromEntries((backup?.resources ?? []).map(({ name }) => [name, 1])),
    cpus,
    mem: memoryMiB,
  };
  master.state = masterState(
    [...readServices(master).values()].flatMap(({ wanted }) =>
      wanted.map(({ id }) => frameworkJson(id, taskJson(id))),
    ),
    { slaves: [agentJson(1, { resources, used_resources: resources })] },
  );
  jest
    .mocked(mastersOf)
    .mockImplementation(({ masters }) =>
      mastersAmong(Object.fromEntries(masters.map((host) => [host, host === "up" ? master : undefined]))),
    );
}

async function warnings(template: Template, capacity = new JobCapacity()): Promise<string> {
  const { signal } = new AbortController();
  const failure = await capacity.warn([{ name: "test", folder: "/stack", template }], signal).catch(String);
  return jest.mocked(progress).mock.calls.splice(0).join("") + (failure ? `\n${failure}` : "");
}

beforeEach(() => jest.resetAllMocks());

it.each([
  ["a rented server", onHost, RENTED],
  ["a t3.small", onAws, taskResourcesBesideMaster({ cpus: 2, memoryMiB: 2048 })],
])(
  "the README's blog, the monitoring with alerts and the backup fit on %s with 2 GiB",
  async (_, place, offer) => {
    const template = blog(place);
    runOn(offer, template);

    expect(await warnings(template)).toBe("");
    expect(mastersOf).toHaveBeenCalledTimes(1);
    expect(definitionsIn(template).backup?.limits).toEqual({ mem: { value: 512 } });
  },
);

it("a deploy fails for a larger backup, and a stack without jobs asks only if it has taken the room", async () => {
  const template = blog(onHost, { memoryMiB: 500 });
  runOn(RENTED, template);
  const other = synthesized(
    (stack) =>
      new MesosTask(stack, "Web", { cluster: importedCluster(stack), taskName: "web", image: "web:1" }),
  );
  expect(await warnings(other)).toBe("");

  const warning = await warnings(template);

  expect(warning).toMatch(/job backup has no capacity.*500 MiB.*10\.0\.1\.1 has 432 of 1200 MiB/);
  expect(warning).toContain("Error: the changes are applied, but a scheduled backup has no capacity");
  expect(definitionsIn(template).backup?.limits).toBeUndefined();
  const capacity = new JobCapacity();
  capacity.hear(`null_resource.Web (local-exec): ${stepLine({ lacksRoom: true })}`);
  expect(await warnings(other, capacity)).toBe(warning);
});

it("a smaller reservation of the monitoring makes room, and keeps its limit", async () => {
  const template = blog(onHost, { memoryMiB: 500, memoryLimitMiB: 600 }, { memoryMiB: 256 });
  runOn(RENTED, template);

  expect(await warnings(template)).toBe("");
  expect(definitionsIn(template)).toMatchObject({
    monitoring: { limits: { mem: { value: 512 } } },
    backup: { limits: { mem: { value: 600 } } },
  });
});

it("a check that fails does not fail the deploy", async () => {
  jest.mocked(mastersOf).mockImplementation(() => {
    throw new Error("no ssh");
  });

  expect(await warnings(blog(onHost))).toContain("the capacity for jobs could not be checked: no ssh");
});
