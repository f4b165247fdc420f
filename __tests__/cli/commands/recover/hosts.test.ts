import { existsSync, mkdirSync } from "node:fs";
import { blockVolumes, endRecovery, surveyVolumes } from "../../../../cli/commands/recover/hosts";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { onHost } from "../../../../client/cluster/ssh/run";
import { lacksData } from "../../../../machines/agent/uploads/system/upload-store";
import { Sandbox } from "../../../rootfs/sandbox";

jest.mock("../../../../client/cluster/ssh/run");

let sandbox: Sandbox;
let cluster: DeployedCluster;

async function survey(): Promise<object> {
  const { contents, hasBegun } = await surveyVolumes(cluster);
  return { ...Object.fromEntries(contents), hasBegun };
}

function block(lost: string[], adopted: string[] = []): Promise<void> {
  const named = (names: string[]) => cluster.volumes?.filter(({ name }) => names.includes(name));
  return blockVolumes(cluster, { lost: named(lost), adopted: named(adopted) } as never);
}

beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.command("sudo", 'exec "${@:2}"');
  sandbox.command("sync", "");
  sandbox.write("live/data/.row", "1");
  mkdirSync(sandbox.path("unused/data"), { recursive: true });
  const volumes = ["new", "unused", "live"].map((name) => ({ name, host: "a", folder: sandbox.path(name) }));
  cluster = { masters: ["m"], agents: [], volumes } as never;
  jest.mocked(onHost).mockImplementation(async (_, host, line) => {
    const [real, moved] = ["/var/lib/cdktf-mesos", sandbox.path("state")];
    sandbox.write("line", line.replaceAll(real, moved));
    const { code, stdout, stderr } = await sandbox.run(sandbox.path("line"), []);
    return { host, status: code ?? 255, stdout: stdout.replaceAll(moved, real), stderr };
  });
});
afterEach(() => sandbox.remove());

test("volumes without data are blocked, and the next run sees that", async () => {
  const [fresh, unused] = [sandbox.path("new"), sandbox.path("unused")];
  expect(await survey()).toEqual({ new: "missing", unused: "empty", live: "data", hasBegun: false });

  await block(["new", "unused"], ["new"]);

  expect(await survey()).toEqual({ new: "blocked", unused: "blocked", live: "data", hasBegun: true });
  expect([lacksData(fresh), lacksData(unused), existsSync(`${fresh}/arrived`)]).toEqual([true, true, true]);
  await endRecovery(cluster);
  expect(await survey()).toMatchObject({ hasBegun: false });
});

test("a volume that has got data since the survey stops the recovery", async () => {
  await expect(block(["live"])).rejects.toThrow("rmdir");
  expect(sandbox.read("live/data/.row")).toBe("1");
});
