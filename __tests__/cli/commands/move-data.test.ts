import { firstLine } from "../../../client/cluster/ssh/stream";
import { synthesizedProject } from "../../../client/cluster/chosen-cluster";
import { queryJobs } from "../../../client/cluster/jobs";
import { queryReplicas } from "../../../client/cluster/replicas";
import { startVolumeData, switchData, unpack } from "../../../client/cluster/volumes/volume-data";
import { stopForOperation } from "../../../client/cluster/volumes/volume-users";
import { command } from "../../../cli/commands/move-data";
import type { DataLoss } from "../../../lib/contracts/data-losses";
import { hasDataRecord, lostData } from "../../../cli/deploy/data-guard";
import { applyPreservingMachines } from "../../../cli/deploy/machines/machine-stack";
import { refuseOlderCommits } from "../../../cli/deploy/planned-commits";
import { readProject, readStack } from "../../../client/stacks/stack-files";
import { StackRunner } from "../../../client/terraform/stack-runner";
import { rule } from "./safety-rules";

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
jest.mock("../../../cli/deploy/data-guard");
jest.mock("../../../cli/deploy/machines/machine-stack");
jest.mock("../../../cli/deploy/planned-commits");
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

const UNCHANGED = { hasVolume: false, isChecked: false, task: "running", isStopped: false, folders: {} };
const MOVED = { task: "running on the volume", folders: { "data/services/db/d": "/d of process 7" } };
const refused = (text: string) => ({ ...UNCHANGED, error: expect.stringContaining(text) });

/** Runs the command on a cluster whose `db` already has another folder, and returns the state of `db`. `changes` are added to the plan. */
async function moveData(losses: readonly DataLoss[], changes: readonly object[] = []) {
  const db = { ...UNCHANGED, folders: {} as Record<string, string>, error: undefined as string | undefined };
  let packed = "";
  const cluster = () => Promise.resolve({ name: "home", masters: [], volumes: [{ name: "data" }] });
  const withPlan = (_: object, use: (planned: object) => unknown) =>
    use({ plan: { resource_changes: [CHECK, ...changes] }, template: {} });
  jest.mocked(synthesizedProject).mockReturnValue({ stack: "one", cluster } as never);
  jest.mocked(readProject).mockReturnValue(new Map([["one", TEMPLATE]]));
  jest.mocked(readStack).mockReturnValue(TEMPLATE as never);
  jest.mocked(StackRunner).open.mockReturnValue({ template: TEMPLATE, hasServices: true, withPlan } as never);
  jest.mocked(hasDataRecord).mockReturnValue(true);
  jest.mocked(lostData).mockResolvedValue(losses.map((loss) => ({ ...loss, cluster: "home" })));
  jest.mocked(queryJobs).mockResolvedValue({ jobs: [] } as never);
  jest.mocked(queryReplicas).mockReturnValue([
    { service: "db", task: "db-1", mesos: [{}], volumes: [{ name: "data", subPath: "volumes/logs" }] },
    { service: "web", task: "web-1", mesos: [{}] },
    { service: "web", task: "web-2", mesos: [{}] },
    { service: "stopped", task: "stopped-1", mesos: [] },
  ] as never);
  const write = (text: string) => {
    if (text !== "kill\n") return;
    rule("the service is stopped before its task is killed, or it would restart without data", db.isStopped);
    db.task = "ended";
  };
  const end = () => db.task === "frozen" && (db.task = "running");
  jest.mocked(startVolumeData).mockImplementation((_cluster, _host, step, target, path) => {
    rule("no task is frozen before the agents are checked", db.isChecked);
    if (step === "hold" && target === "db-1") db.task = "frozen";
    if (step === "pack-container") packed = `${path} of process ${target}`;
    rule("no task runs while its data is copied", db.task === "frozen");
    return { input: { write, end } } as never;
  });
  jest.mocked(firstLine).mockResolvedValue("7");
  jest.mocked(switchData).mockImplementation(async (_, { name }, options) => {
    db.folders[`${name}/${options?.subPath}`] = packed;
    return true;
  });
  jest.mocked(stopForOperation).mockImplementation(async (_, name) => {
    rule("a service stops only once its data is in the volume", Object.keys(db.folders).length > 0);
    db.isStopped = name === "db";
  });
  jest.mocked(applyPreservingMachines).mockImplementation(async (_, { targets }) => {
    if (targets?.includes("null_resource.offer")) db.hasVolume = true;
    rule("the other deploys need the volume", db.hasVolume);
    if (targets?.includes(CHECK.address)) db.isChecked = true;
    if (targets) return;
    rule("the services are deployed only after the old task has ended", db.task === "ended");
    db.task = MOVED.task;
  });
  await command.parseAsync(["--with-edits"], { from: "user" }).catch((error) => (db.error = error.message));
  return db;
}

describe("move-data for a Compose application", () => {
  it("deploys the service with the data of a VOLUME in its folder", async () => {
    expect(await moveData([LOSS])).toMatchObject({ ...MOVED, error: undefined });
  });

  it("lets the task go on if the copy fails", async () => {
    jest.mocked(unpack).mockRejectedValueOnce(new Error("disk full"));

    expect(await moveData([LOSS])).toEqual({ ...refused("disk full"), hasVolume: true, isChecked: true });
  });

  it("changes nothing from an outdated or incomplete checkout", async () => {
    jest.mocked(refuseOlderCommits).mockRejectedValueOnce(new Error("run git pull"));

    expect(await moveData([LOSS])).toEqual(refused("run git pull"));
  });

  it("stops no service if a later one has several replicas", async () => {
    const web = { ...LOSS, task: "web", formerTask: "web", to: folder("services/web/d") };

    expect(await moveData([LOSS, web])).toEqual(refused("web must have one task"));
  });

  it.each([
    ["the folder is in use", { to: folder("volumes/logs") }, "another mount"],
    ["the data is in another folder", { from: folder("volumes/old") }, "no longer find its data"],
  ])("changes nothing if %s", async (_, change, error) => {
    expect(await moveData([{ ...LOSS, ...change }])).toEqual(refused(error));
  });
});

describe("move-data for a task that gets a volume of its own", () => {
  const own = { ...LOSS, isTask: true, from: { volume: "image-volumes", folder: "services/db/d" } };

  it("copies the data from the shared volume", async () => {
    expect(await moveData([own])).toMatchObject({ ...MOVED, error: undefined });
  });

  it("changes nothing if the shared volume would be released first", async () => {
    const address = 'terraform_data.Mesos_Volumes_Kept_1["image-volumes"]';
    const release = { address, change: { actions: ["delete"] } };

    expect(await moveData([own], [release])).toEqual(refused('cluster.addVolume("image-volumes")'));
  });

  it("changes nothing if the task does not run, as it would then start with an empty volume", async () => {
    const stopped = { ...own, task: "stopped", formerTask: "stopped" };

    expect(await moveData([stopped])).toEqual(refused("stopped must run"));
  });
});
