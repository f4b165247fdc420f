import type { DeployedCluster } from "../../../tools/cluster-client/deployed-cluster";
import { askJobs, type JobState } from "../../../tools/cluster-client/jobs";
import { LauncherError } from "../../../tools/cluster-client/launcher/session";
import { declaredReplicas, type ReplicaStatus } from "../../../tools/cluster-client/replicas";
import { onHost } from "../../../tools/cluster-client/ssh/run";
import type { DeployedVolume } from "../../../tools/cluster-client/volumes/deployed-volumes";
import { volumeData } from "../../../tools/cluster-client/volumes/volume-data";
import { startUsers, stopUsers, usersOf } from "../../../tools/cluster-client/volumes/volume-users";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../tools/cluster-client/launcher/sessions");
jest.mock("../../../tools/cluster-client/jobs");
jest.mock("../../../tools/cluster-client/replicas");
jest.mock("../../../tools/cluster-client/ssh/run");
jest.mock("../../../tools/cluster-client/volumes/volume-data");
jest.mock("../../../tools/terminal/print");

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
  const steps: string[] = [];
  jest.mocked(declaredReplicas).mockResolvedValue([...replicas, ...replicas] as unknown as ReplicaStatus[]);
  jest.mocked(askJobs).mockResolvedValue({ jobs: jobs as unknown as JobState[] });
  jest.mocked(volumeData).mockImplementation(async (_cluster, _host, step) => `${steps.push(step ?? "")}`);
  answerRequests((request, { name }) => steps.push(`${request} ${name}`));
  const volumes = site as DeployedVolume[];

  const services = await usersOf(cluster, volumes);
  await stopUsers(cluster, services, volumes);
  await startUsers(cluster, services, volumes);

  expect(steps).toEqual([
    ...["pause import", "pause web", "pause worker", "await-end"],
    ...["resume web", "resume worker", "resume import"],
  ]);
});

it.each([
  ["not-installed", true],
  ["no-launcher", true],
  ["failed", false],
] as const)("a master that answers a start with %s is taken for a new one: %s", async (code, isNew) => {
  jest.mocked(askJobs).mockResolvedValue({ jobs: [] });
  answerRequests((request, _, host) => {
    if (request === "resume") throw new LauncherError(host, code, "no");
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
