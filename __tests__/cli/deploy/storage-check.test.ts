/** The end of a deploy, on a server that is only a mock. `status.program.ts` has the same for `status`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { VOLUMES_OUTPUT } from "../../../lib/contracts/terraform-names";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import { onEach } from "../../../client/cluster/ssh/run";
import { checkServices } from "../../../cli/deploy/service-check";
import { fetchRunning } from "../../../cli/deploy/service-check/query-masters";
import { importedCluster } from "../../support/stacks";
import { temporaryDirectory } from "../../simulation/rehearsal/support";
import { planOf, synthesized } from "./summary/plans";

jest.mock("../../../client/cluster/ssh/run");
jest.mock("../../../cli/deploy/service-check/query-masters");
jest.mock("../../../client/terminal/print");

const { directory: folder, remove } = temporaryDirectory();
afterAll(remove);

const template = synthesized((stack) => {
  const cluster = importedCluster(stack, { clusterName: "home" });
  for (const taskName of ["db", "web"]) new MesosTask(stack, taskName, { cluster, taskName, image: "app:1" });
});

const VOLUME = "/var/lib/cdktf-mesos-volumes/home/rows";
const LOST = "rows no-data 0 0 none 0";

/** A line for a file system of 4 GiB. */
const disk = (path: string, freeBlocks: number, freeInodes = 5000) =>
  `:disk 4096 ${2 ** 20} ${freeBlocks} 9000 ${freeInodes} ${path}`;

interface Scene {
  readonly db?: object;
  readonly only?: string[];
  readonly isNew?: boolean;
}

/** The error of a deploy, if the agent gives this answer. */
async function failure(stdout: string, { db, only, isNew }: Scene = {}): Promise<string | undefined> {
  const mesos = [{ framework: "F-1", state: "TASK_RUNNING", agent: "10.0.0.5", well: true }];
  const replica = (service: string) => ({ task: `${service}-1`, service, unit: "active", mesos });
  const replicas = [{ ...replica("db"), volumes: [{ name: "rows" }], ...db }, replica("web")];
  jest.mocked(fetchRunning).mockResolvedValue([{ name: "master-1", replicas }] as never);
  jest
    .mocked(onEach)
    .mockImplementation((_, hosts) =>
      Promise.resolve(hosts.map((host) => ({ host, status: 0, stdout, stderr: "" }))),
    );
  const { plan } = planOf(isNew ? undefined : template, template);
  const context = { project: folder, all: [], stop: new AbortController(), names: [], options: {} };
  return checkServices(context as never, [{ name: "test", folder, template, plan, only }]).then(
    () => undefined,
    (error: Error) => error.message,
  );
}

beforeAll(() => {
  const hosts = [{ host: "192.0.2.1" }];
  const login = { ssh_user: "me", ssh_port: 22, key_file: "/missing", outdated: [], urls: [] };
  const cluster = { name: "home", masters: hosts, agents: hosts, node_addresses: ["10.0.0.5", "10.0.0.5"] };
  const outputs = {
    mesos_cluster_home_0123abcd: { value: { ...cluster, ...login } },
    [`${VOLUMES_OUTPUT}home`]: { value: { rows: { id: "rows", agent: "10.0.0.5", ...hosts[0] } } },
  };
  writeFileSync(join(folder, "cdk.tf.json"), '{"terraform":{"backend":{"local":{"path":"state"}}}}');
  writeFileSync(join(folder, "state"), JSON.stringify({ outputs }));
});

it.each([
  [LOST, "db cannot work, because the volume rows has lost its data"],
  ["rows no-disk 0 0 none 0", "db cannot work, because the disk of the volume rows is not mounted"],
  [disk(VOLUME, 100), "db cannot work, because the disk of the volume rows is full"],
  [disk(VOLUME, 500_000, 0), "db cannot work, because the disk of the volume rows is full"],
  [disk("/var/lib/mesos", 0), "db, web cannot work, because the disk of master-1 is full"],
])("after %j, a deploy fails with or without changes", async (answer, text) => {
  expect(await failure(answer)).toContain(text);
  expect(await failure(answer, { isNew: true })).toContain(text);
});

it("asks a master that is an agent only once, before it knows the replicas", async () => {
  jest.mocked(onEach).mockClear();
  await failure(LOST);

  expect(jest.mocked(onEach).mock.calls.map(([, hosts]) => hosts)).toEqual([["192.0.2.1"], []]);
});

it("a disk that is only nearly full is no failure", async () => {
  expect(await failure(`rows ok 99 1 none 0\n${disk(VOLUME, 10_000)}`)).toBeUndefined();
});

it.each([LOST, disk(VOLUME, 0)])(
  "%j does not count if the service is stopped, or not named",
  async (answer) => {
    expect(await failure(answer, { db: { unit: "inactive", mesos: [] } })).toBeUndefined();
    expect(await failure(answer, { only: ["web"] })).toBeUndefined();
  },
);

it("a lost volume counts although no service mounts it", async () => {
  expect(await failure(LOST, { db: { volumes: [] } })).toContain("\nthe volume rows has lost its data");
});
