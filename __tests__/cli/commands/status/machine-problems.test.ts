import { execFileSync } from "node:child_process";
import type { MasterFaults } from "../../../../machines/protocol/requests/reports";
import { LauncherError } from "../../../../client/cluster/launcher/session";
import { onEach, type RemoteRun } from "../../../../client/cluster/ssh/run";
import type { ReplicaStatus } from "../../../../client/cluster/replicas";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { explained, machineRemarks } from "../../../../cli/commands/status/machine-problems";
import { answerRequests } from "../../../support/fake-launcher";

jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("../../../../client/cluster/ssh/run");

const CLUSTER = { name: "notes", masters: ["m1", "m2", "m3"], agents: ["a1"] } as unknown as DeployedCluster;

function df(used: number, folder = "/"): string {
  const line = `/dev/nvme0n1p1 1050 ${used} ${1000 - used} ${Math.ceil(used / 10)}% ${folder}\n`;
  return `Filesystem 1024-blocks Used Available Capacity Mounted on\n${line.repeat(3)}`;
}

/** All other machines are healthy. */
function remarks(
  runs: Record<string, Partial<RemoteRun & MasterFaults>>,
  cluster = CLUSTER,
  replicas: ReplicaStatus[] = [],
): Promise<string[]> {
  answerRequests((_request, _params, host) => ({ damaged: [], behind: [], ...runs[host] }));
  jest
    .mocked(onEach)
    .mockImplementation((_, hosts) =>
      Promise.resolve(hosts.map((host) => ({ host, status: 0, stdout: df(899), stderr: "", ...runs[host] }))),
    );
  return machineRemarks(cluster, replicas);
}

beforeEach(() => jest.resetAllMocks());

describe("the remarks of status on machines", () => {
  it("are empty for healthy machines, and for those of a rehearsal", async () => {
    expect(await remarks({ m1: { stdout: "" } })).toEqual([]);
  });

  it("name a master that does not answer, and leave agents to Mesos", async () => {
    const gone = { status: 255, stdout: "", stderr: "ssh: connect to host m2 port 22: Connection timed out" };

    expect(await remarks({ m2: gone, a1: gone })).toEqual([
      `master-2 cannot be reached, and Mesos needs 2 of 3 masters; start or replace it\n  ${gone.stderr}`,
    ]);
  });

  it("name units that do not run, with the command for their log", async () => {
    expect(await remarks({ m3: { stdout: `down zookeeper\ndown mesos-master\n${df(1)}` } })).toEqual([
      expect.stringMatching(
        /^master-3 does not run zookeeper, mesos-master; .* ssh master-3 -- sudo journalctl -n 50 -u zookeeper -u mesos-master$/,
      ),
    ]);
  });

  it("find an agent's name server that has stopped", async () => {
    await remarks({});
    const ask = /for unit in .*; done/.exec(jest.mocked(onEach).mock.calls[0]?.[2] ?? "")?.[0];
    const systemctl = `systemctl() { [ "$1 $3" != 'is-active mesos-dns' ]; }`;

    expect(execFileSync("sh", ["-c", `${systemctl}; ${ask}; true`], { encoding: "utf8" })).toBe(
      "down mesos-dns\n",
    );
  });

  it("name an agent that the leader's launcher finds behind", async () => {
    expect(await remarks({ m2: { behind: [{ address: "a1", unit: "mesos-network" }] } })).toEqual([
      expect.stringMatching(/^agent-1 does not follow changes, .* -u mesos-network$/),
    ]);
  });

  it("name an agent that has missed the migration, with the fix", async () => {
    expect(await remarks({ m2: { behind: [{ address: "10.0.1.7" }] } })).toEqual([
      expect.stringMatching(/get no tasks: 10.0.1.7; renew them .* switch them off/),
    ]);
  });

  it("name the damaged files of each master, with the fix", async () => {
    expect(await remarks({ m1: { damaged: ["/l/a"] }, m3: { damaged: ["/l/b", "/l/c"] } })).toEqual([
      "master-1 has a damaged file, /l/a; run cdktf-mesos deploy --repair",
      "master-3 has 2 damaged files, such as /l/b; run cdktf-mesos deploy --repair",
    ]);
  });

  it("name a master whose launcher cannot run", async () => {
    await remarks({});
    answerRequests((_request, _params, host) =>
      Promise.reject(new LauncherError(host, "failed", "it is damaged")),
    );

    expect(await machineRemarks({ ...CLUSTER, masters: ["m1"] }, [])).toEqual(["master-1: it is damaged"]);
  });

  it("name each full disk once, also if df misses a folder", async () => {
    expect(await remarks({ m1: { stdout: df(900), status: 1 }, a1: { stdout: df(1000, "/var") } })).toEqual([
      "the disk of master-1 is 90% full; delete files in / there\n" +
        "  to find the largest folders, run: npx cdktf-mesos ssh master-1 -- sudo du -xh / | sort -h | tail -n 20",
      expect.stringContaining("the disk of agent-1 is 100% full; delete files in /var there"),
    ]);
  });

  it("name a disk that lacks inodes, but not one that does not count them", async () => {
    const stdout = `${df(1)}inodes /dev/sda1 1000 1000 0 100% /var\ninodes /dev/sdb 0 0 0 - /\n`;

    expect(await remarks({ a1: { stdout } })).toEqual([
      expect.stringMatching(
        /^the disk of agent-1 has used 100% of its inodes; .*\n.* du -xh --inodes \/var /,
      ),
    ]);
  });

  it.each([
    [undefined, 1],
    ["vol-1", 0],
  ])("leave the own disk of a volume to its remarks: disk %s", async (disk, count) => {
    const cluster = {
      ...CLUSTER,
      volumes: [{ host: "a1", disk, folder: "/v" }],
    } as unknown as DeployedCluster;

    expect(await remarks({ a1: { stdout: df(950, "/v") } }, cluster)).toHaveLength(count);
  });

  it("follow the error if no master answers", async () => {
    const error = new Error("no master could be queried");
    await remarks({ m1: { status: 255 } });
    expect(await explained(CLUSTER, error)).toBe(error);
    await remarks({ m1: { stdout: `down zookeeper\n${df(1000)}` } });

    expect((await explained(CLUSTER, error)).message).toMatch(
      /^no master could be queried\nthe disk of master-1 is 100% full.*\n.*\nmaster-1 does not run zookeeper/,
    );
  });

  it("cost at most 20 logins to agents", async () => {
    await remarks({}, { ...CLUSTER, agents: Array.from({ length: 100 }, (_, index) => `a${index}`) });

    expect(jest.mocked(onEach).mock.calls[0]?.[1]).toHaveLength(23);
  });

  it("cost no login for a cluster that is described by hand", async () => {
    expect(await remarks({}, { ...CLUSTER, name: undefined })).toEqual([]);
    expect(onEach).not.toHaveBeenCalled();
  });
});

it("status says once that the launcher does not run", async () => {
  const down = [{ launcher_down: true }] as ReplicaStatus[];
  const onMachines = await remarks({ m1: { stdout: "down mesos-launcher\n" } }, CLUSTER, down);

  expect(onMachines).toEqual([expect.stringContaining("master-1 does not run mesos-launcher")]);
  expect(await remarks({}, CLUSTER, down)).toEqual([expect.stringContaining("the launcher does not run")]);
});
