import { firstLine } from "../../../client/cluster/ssh/stream";
import { synthesizedProject } from "../../../client/cluster/chosen-cluster";
import { askJobs } from "../../../client/cluster/jobs";
import { askReplicas } from "../../../client/cluster/replicas";
import { startVolumeData, switchData } from "../../../client/cluster/volumes/volume-data";
import { pause } from "../../../client/cluster/volumes/volume-users";
import { command } from "../../../cli/commands/move-data";
import type { DataLoss } from "../../../lib/contracts/data-losses";
import { hasDataRecord, lostData } from "../../../cli/deploy/kept-data";
import { applyKeepingMachines } from "../../../cli/deploy/machines/machine-stack";
import { readProject, readStack } from "../../../client/stacks/stack-files";
import { StackRunner } from "../../../client/terraform/stack-runner";

jest.mock("../../../client/cluster/chosen-cluster");
jest.mock("../../../client/cluster/jobs");
jest.mock("../../../client/cluster/nodes");
jest.mock("../../../client/cluster/replicas");
jest.mock("../../../client/cluster/ssh/stream");
jest.mock("../../../client/cluster/volumes/volume-data");
jest.mock("../../../client/cluster/volumes/volume-lock", () =>
  jest.requireActual("../../support/free-volumes"),
);
jest.mock("../../../client/cluster/volumes/volume-users");
jest.mock("../../../cli/deploy/kept-data");
jest.mock("../../../cli/deploy/machines/machine-stack");
jest.mock("../../../client/stacks/stack-files");
jest.mock("../../../client/terminal/print");
jest.mock("../../../client/terraform/stack-runner");

const folder = (name: string) => ({ volume: "data", folder: name });
const LOSS = { task: "db", formerTask: "db", path: "/d", to: folder("services/db/d"), isUncertain: false };

const CHECK = { address: "null_resource.Launcher_AgentCheck_1", change: { actions: ["create"] } };

const TASKS = ["db", "web"].map((name) => ({ name, task: name, volumes: [{ name: "data", subPath: name }] }));
const TEMPLATE = {
  "//": { mesos: { "one/Cluster": { name: "home", tasks: TASKS } } },
  resource: {
    null_resource: { offer: { "//": { metadata: { path: "one/Cluster/Volumes/Host-1/Offer" } } } },
    terraform_data: { record: { input: { compose_data: JSON.stringify({ services: TASKS }) } } },
  },
};

/** Runs the command on a cluster whose `db` already has another folder, and returns its steps and its error. */
function stepsFor(...losses: DataLoss[]): Promise<string[]> {
  return stepsWith([], losses);
}

/** The same with more changes in the plan. */
async function stepsWith(changes: readonly object[], losses: readonly DataLoss[]): Promise<string[]> {
  const steps: string[] = [];
  const step = (...words: unknown[]) => Promise.resolve(void steps.push(words.join(" ")));
  const cluster = () => Promise.resolve({ name: "home", volumes: [{ name: "data" }] });
  const withPlan = (_: object, use: (planned: object) => unknown) =>
    use({ plan: { resource_changes: [CHECK, ...changes] }, template: {} });
  jest.mocked(synthesizedProject).mockReturnValue({ stack: "one", cluster } as never);
  jest.mocked(readProject).mockReturnValue(new Map([["one", TEMPLATE]]));
  jest.mocked(readStack).mockReturnValue(TEMPLATE as never);
  jest.mocked(StackRunner).open.mockReturnValue({ template: TEMPLATE, hasServices: true, withPlan } as never);
  jest.mocked(hasDataRecord).mockReturnValue(true);
  jest.mocked(lostData).mockResolvedValue(losses.map((loss) => ({ ...loss, cluster: "home" })));
  jest.mocked(askJobs).mockResolvedValue({ jobs: [] } as never);
  jest.mocked(askReplicas).mockReturnValue([
    { service: "db", task: "db-1", mesos: [{}], volumes: [{ name: "data", subPath: "volumes/logs" }] },
    { service: "web", task: "web-1", mesos: [{}] },
    { service: "web", task: "web-2", mesos: [{}] },
    { service: "stopped", task: "stopped-1", mesos: [] },
  ] as never);
  jest.mocked(startVolumeData).mockImplementation((_cluster, _host, ...args) => {
    void step(...args);
    return { input: { write: step, end: jest.fn() } } as never;
  });
  jest.mocked(firstLine).mockResolvedValue("7");
  jest
    .mocked(switchData)
    .mockImplementation((_, { name }, options) => step("switch", name, options?.subPath).then(() => true));
  jest.mocked(pause).mockImplementation((_, name) => step("pause", name));
  jest
    .mocked(applyKeepingMachines)
    .mockImplementation((_, scope) =>
      step(...(scope.targets ? ["targets", scope.targets] : ["whole stack"])),
    );
  await command.parseAsync(["--with-edits"], { from: "user" }).catch(step);
  return steps;
}

describe("move-data for a Compose application", () => {
  it("checks the agents, copies a VOLUME into its folder, and only then deploys", async () => {
    expect(await stepsFor(LOSS)).toEqual([
      "targets null_resource.offer",
      `targets ${CHECK.address}`,
      "hold db-1",
      "pack-container 7 /d",
      "switch data services/db/d",
      "pause db",
      "kill\n",
      "whole stack",
    ]);
  });

  it("stops no service if a later one has several replicas", async () => {
    const web = { ...LOSS, task: "web", formerTask: "web", to: folder("services/web/d") };

    expect(await stepsFor(LOSS, web)).toEqual([expect.stringContaining("web must have one task")]);
  });

  it.each([
    ["the folder is in use", { to: folder("volumes/logs") }, "would replace that of another mount"],
    ["the data is in another folder", { from: folder("volumes/old") }, "would no longer find its data"],
  ])("changes nothing if %s", async (_, change, error) => {
    expect(await stepsFor({ ...LOSS, ...change })).toEqual([expect.stringContaining(error)]);
  });
});

describe("move-data for a task that gets a volume of its own", () => {
  const own = { ...LOSS, isTask: true, from: { volume: "image-volumes", folder: "services/db/d" } };

  it("copies the data from the shared volume", async () => {
    expect(await stepsFor(own)).toEqual(await stepsFor(LOSS));
  });

  it("changes nothing if the shared volume would be released first", async () => {
    const address = 'terraform_data.Mesos_Volumes_Kept_1["image-volumes"]';

    expect(await stepsWith([{ address, change: { actions: ["delete"] } }], [own])).toEqual([
      expect.stringContaining('cluster.addVolume("image-volumes")'),
    ]);
  });

  it("changes nothing if the task does not run, as it would then start with an empty volume", async () => {
    expect(await stepsFor({ ...own, task: "stopped", formerTask: "stopped" })).toEqual([
      expect.stringContaining("stopped must run"),
    ]);
  });
});
