import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { recordsFolder } from "../../../client/cluster/ssh/records";
import { sshArgs } from "../../../client/cluster/ssh/ssh-args";
import { type DeclaredCluster, declaredClusters } from "../../../client/cluster/state-copy/declared-clusters";
import { logInEarly } from "../../../cli/deploy/early-login";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

jest.mock("../../../client/cluster/ssh/records");
jest.mock("../../../client/cluster/ssh/ssh-args");
jest.mock("../../../client/cluster/state-copy/declared-clusters");
jest.mock("../../../client/ssh-keys/user-agents");

const { directory, remove } = temporaryDirectory();
const locked = join(directory, "locked");
afterAll(remove);

beforeAll(() => {
  fs.writeFileSync(join(directory, "known"), "");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-a", "1", "-N", "passphrase", "-f", locked]);
});

function declared(own: object = {}): DeclaredCluster {
  const cluster: Partial<DeployedCluster> = {
    masters: ["known"],
    instanceIds: new Map(),
    privateKeyFile: join(directory, "none"),
    ...own,
  };
  return { login: () => cluster } as DeclaredCluster;
}

it.each<[string, () => DeclaredCluster[], string[]]>([
  ["a known master", () => [declared()], ["known open"]],
  ["no master without a recorded host key", () => [declared({ masters: ["new"] })], []],
  ["no jump host without one", () => [declared({ bastion: { host: "new", port: 22 } })], []],
  ["no master if that needs a passphrase", () => [declared({ privateKeyFile: locked })], []],
  ["none of several clusters", () => [declared(), declared()], []],
  ["no master if the synth is just writing the stack", () => JSON.parse("{") as never, []],
])("during the synth, a command logs in to %s", async (_, clusters, logins) => {
  jest.mocked(recordsFolder).mockReturnValue(directory);
  jest.mocked(declaredClusters).mockImplementation(clusters);
  const { mock } = jest.mocked(sshArgs).mockClear().mockReturnValue([]);

  const awaitLogins = await logInEarly(directory, {});
  await awaitLogins();

  expect(mock.calls.map(([, ...rest]) => rest.join(" "))).toEqual(logins);
});
