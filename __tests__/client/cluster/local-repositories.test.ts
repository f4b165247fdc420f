import { spawnSync } from "node:child_process";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { onHost } from "../../../client/cluster/ssh/run";
import { refuseLostBackups } from "../../../client/cluster/volumes/local-repositories";
import { replaceMachines } from "../../../cli/deploy/machines/replace-machines";
import { Sandbox } from "../../rootfs/sandbox";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/cluster/ssh/run");

const volume = { name: "db", folder: "/db", host: "h", agent: "agent-1", machine: "demo-agent-1" };
const cluster = { masters: ["m"], volumes: [volume] } as unknown as DeployedCluster;

let box: Sandbox;

/** @param device that of the repository; the root disk is 1 */
function declare(repository: string, device = 1): void {
  const command = { environment: { variables: [{ name: "RESTIC_REPOSITORY", value: repository }] } };
  answerRequests(() => [command]);
  box.command("stat", `if [[ $3 == / ]]; then echo 1; else echo ${device}; fi`);
}

function loseMasters(): void {
  answerRequests(() => {
    throw new Error("no master could be queried");
  });
}

beforeEach(() => {
  box = new Sandbox();
  box.write("backups/snapshots/4f2a", "");
  box.command("sudo", 'exec "$@"');
  box.command("find", `shift; PATH=/usr/bin:/bin exec find ${box.path("backups")} "$@"`);
  jest.mocked(onHost).mockImplementation(async (_, host, command) => {
    const { status, stdout } = spawnSync("sh", ["-c", command], {
      encoding: "utf8",
      env: { PATH: `${box.path("bin")}:${process.env.PATH}` },
    });
    return { host, status: status ?? 1, stdout, stderr: "" };
  });
});
afterEach(() => box.remove());

it("a machine whose root disk has backups is not replaced, even with --accept", async () => {
  declare(box.path("backups"));
  const project = { cluster: async () => cluster };

  await expect(
    replaceMachines(project as never, {} as never, [{ tag: volume.machine }] as never, true),
  ).rejects.toThrow(/the backups of db are in \S+ on the root disk of agent-1.*Set 'repository'/);
  await refuseLostBackups(cluster, ["demo-agent-2"]);
});

it("finds the backups on the machine itself if no master answers", async () => {
  declare(box.path("backups"));
  loseMasters();
  box.write(`backups/snapshots/${"4f".repeat(32)}`, "");

  await expect(refuseLostBackups(cluster, [volume.machine])).rejects.toThrow(
    `are in ${box.path("backups")} on`,
  );
});

it.each([
  ["a bucket", () => declare("s3:s3.amazonaws.com/backups")],
  ["on another disk", () => declare(box.path("backups"), 2)],
  ["without backups", () => declare(box.path("empty"))],
  ["unknown to the machine, while no master answers,", loseMasters],
])("a repository that is %s holds nothing up", async (_, prepare) => {
  prepare();

  await expect(refuseLostBackups(cluster, [volume.machine])).resolves.toBeUndefined();
});
