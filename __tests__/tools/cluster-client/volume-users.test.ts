import type { DeployedCluster } from "../../../tools/cluster-client/deployed-cluster";
import { askJobs, type JobState } from "../../../tools/cluster-client/jobs";
import { declaredReplicas, type ReplicaStatus } from "../../../tools/cluster-client/replicas";
import { onLaunchers } from "../../../tools/cluster-client/service-control";
import type { DeployedVolume } from "../../../tools/cluster-client/volumes/deployed-volumes";
import { volumeData } from "../../../tools/cluster-client/volumes/volume-data";
import { startUsers, stopUsers, usersOf } from "../../../tools/cluster-client/volumes/volume-users";

jest.mock("../../../tools/cluster-client/jobs");
jest.mock("../../../tools/cluster-client/replicas");
jest.mock("../../../tools/cluster-client/service-control");
jest.mock("../../../tools/cluster-client/volumes/volume-data");
jest.mock("../../../tools/terminal/print");

it("stops all jobs and services of a volume, waits for their end, and starts them again", async () => {
  const [cluster, site, other] = [{} as DeployedCluster, [{ name: "site" }], [{ name: "other" }]];
  const replicas = Object.entries({ web: site, worker: site, db: other }).map(([service, volumes]) => ({
    service,
    volumes,
  }));
  const jobs = [{ job: "import", volumes: site }, { job: "dump", volumes: other }, { job: "mail" }];
  const steps: string[] = [];
  jest.mocked(declaredReplicas).mockReturnValue([...replicas, ...replicas] as unknown as ReplicaStatus[]);
  jest.mocked(askJobs).mockResolvedValue({ jobs: jobs as unknown as JobState[] });
  jest.mocked(volumeData).mockImplementation(async (_cluster, _host, step) => `${steps.push(step ?? "")}`);
  jest.mocked(onLaunchers).mockImplementation(async (_, command) => {
    steps.push(/(pause|resume)-service\W+(\w+)/.exec(command)?.slice(1).join(" ") ?? command);
    return [];
  });
  const volumes = site as DeployedVolume[];

  const services = usersOf(cluster, volumes);
  await stopUsers(cluster, services, volumes);
  await startUsers(cluster, services, volumes);

  expect(steps).toEqual([
    ...["pause import", "pause web", "pause worker", "await-end"],
    ...["resume web", "resume worker", "resume import"],
  ]);
});
