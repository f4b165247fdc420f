import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { queryJobs, type JobState } from "../../../client/cluster/jobs";
import { LauncherError } from "../../../client/cluster/launcher/session";
import { declaredReplicas, type ReplicaStatus } from "../../../client/cluster/replicas";
import { onHost } from "../../../client/cluster/ssh/run";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { volumeData } from "../../../client/cluster/volumes/volume-data";
import { startUsers, stopUsers, usersOf } from "../../../client/cluster/volumes/volume-users";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/cluster/jobs");
jest.mock("../../../client/cluster/replicas");
jest.mock("../../../client/cluster/ssh/run");
jest.mock("../../../client/cluster/volumes/volume-data");
jest.mock("../../../client/terminal/print");

it("stops all jobs and services of a volume, waits for their end, and starts them again", async () => {
  const [cluster, site, other] = [
    { masters: ["m"] } as unknown as DeployedCluster,
    [{ name: "site" }],
    [{ name: "other" }],
  ];
  const replicas = Object.entries({ web: site, worker: site, db: other }).map(([service, volumes]) => ({
    service,
    volumes,
  }));
  const jobs = [{ job: "import", volumes: site }, { job: "dump", volumes: other }, { job: "mail" }];
  const ALL = new Set(["web", "worker", "db", "import", "dump", "mail"]);
  const running = new Set(ALL);
  let runningAtWait: Set<string> | undefined;
  jest.mocked(declaredReplicas).mockResolvedValue([...replicas, ...replicas] as unknown as ReplicaStatus[]);
  jest.mocked(queryJobs).mockResolvedValue({ jobs: jobs as unknown as JobState[] });
  jest.mocked(volumeData).mockImplementation(async (_cluster, _host, step) => {
    if (step === "await-end") runningAtWait = new Set(running);
    return "";
  });
  answerRequests((request, { name }) => {
    if (request === "stop") running.delete(name as string);
    if (request === "start") running.add(name as string);
    if (running.has("import") && running.size < ALL.size)
      throw new Error("a job must not run without its services");
  });
  const volumes = site as DeployedVolume[];

  const services = await usersOf(cluster, volumes);
  await stopUsers(cluster, services, volumes);
  expect(runningAtWait).toEqual(new Set(["db", "dump", "mail"]));

  await startUsers(cluster, services, volumes);
  expect(running).toEqual(ALL);
});

it.each([
  ["not-installed", true],
  ["no-launcher", true],
  ["failed", false],
] as const)("a master that answers a start with %s is taken for a new one: %s", async (code, isNew) => {
  jest.mocked(queryJobs).mockResolvedValue({ jobs: [] });
  answerRequests((request, _, host) => {
    if (request === "start") throw new LauncherError(host, code, "no");
  });
  jest.mocked(onHost).mockResolvedValue({ host: "m", status: 127, stdout: "", stderr: "" });
  const started = startUsers({ masters: ["m"] } as unknown as DeployedCluster, ["web"], []);

  expect(
    await started.then(
      () => true,
      () => false,
    ),
  ).toBe(isNew);
});
