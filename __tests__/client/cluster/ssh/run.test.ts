import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { writeRecord } from "../../../../client/cluster/ssh/records";
import { onHost } from "../../../../client/cluster/ssh/run";
import { runSession } from "../../../../client/cluster/ssh/session";
import { OPENING, sharingOptions, UNSHARED } from "../../../../client/cluster/ssh/sharing";
import { Sandbox } from "../../../rootfs/sandbox";

jest.mock("node:os", () => ({ ...jest.requireActual<object>("node:os"), homedir: () => home.directory }));
jest.mock("../../../../client/cluster/ssh/session");
jest.mock("../../../../client/cluster/ssh/sharing", () => ({
  ...jest.requireActual<object>("../../../../client/cluster/ssh/sharing"),
  sharingOptions: jest.fn(),
}));

let home: Sandbox;
beforeEach(() => void (home = new Sandbox()));
afterEach(() => home.remove());

const CLUSTER = {
  user: "me",
  privateKeyFile: "/key",
  sshPort: "22",
  instanceIds: new Map([["192.0.2.4", "i-4"]]),
  bastion: { host: "192.0.2.1", port: 22 },
} as unknown as DeployedCluster;

it.each(["unix_listener: cannot bind to path", "Connection closed by UNKNOWN port 65535"])(
  "the first login to a machine is repeated without the bastion's shared connection after: %s",
  async (log) => {
    writeRecord("192.0.2.1:22", [{ type: "ssh-ed25519", base64: "AAAA", fingerprint: "" }]);
    jest.mocked(sharingOptions).mockImplementation((_, sharing) => ({
      options: sharing === "own" ? UNSHARED : OPENING,
      isOpen: true,
    }));
    jest
      .mocked(runSession)
      .mockReset()
      .mockImplementation(async (args) =>
        args.join().includes("ControlMaster=auto")
          ? { status: 255, stdout: "", stderr: "", log }
          : { status: 0, stdout: "done", stderr: "", log: "", greeting: "" },
      );

    expect(await onHost(CLUSTER, "192.0.2.4", "true")).toMatchObject({ status: 0, stdout: "done" });
    expect(runSession).toHaveBeenCalledTimes(2);
  },
);

it("lets a proxy that has failed outside the terminal ask for its password, and still shares its connection", async () => {
  writeRecord("i-4", [{ type: "ssh-ed25519", base64: "AAAA", fingerprint: "" }]);
  jest.mocked(sharingOptions).mockImplementation((_, sharing) => ({
    options: sharing === "own" ? UNSHARED : OPENING,
    isOpen: true,
  }));
  jest
    .mocked(runSession)
    .mockReset()
    .mockImplementation(async (args, _, { sparesProxy }) =>
      sparesProxy
        ? { status: 255, stdout: "", stderr: "", log: "Connection closed by UNKNOWN port 65535" }
        : { status: 0, stdout: args.join(), stderr: "", log: "", greeting: "" },
    );
  const { isTTY } = process.stdin;
  process.stdin.isTTY = true;

  const run = onHost({ ...CLUSTER, bastion: undefined }, "192.0.2.4", "true");

  expect((await run.finally(() => (process.stdin.isTTY = isTTY))).stdout).toContain("ControlMaster=auto");
  expect(runSession).toHaveBeenCalledTimes(2);
});
