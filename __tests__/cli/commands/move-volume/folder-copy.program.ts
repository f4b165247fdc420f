import { spawn } from "node:child_process";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { startScript, streamOf } from "../../../../client/cluster/ssh/stream";
import type { DeployedVolume } from "../../../../client/cluster/volumes/deployed-volumes";
import { FolderCopy } from "../../../../cli/commands/move-volume/folder-copy";
import { Sandbox } from "../../../rootfs/sandbox";

jest.mock("../../../../client/terminal/print");
jest.mock("../../../../client/cluster/ssh/stream", () => ({
  ...jest.requireActual<object>("../../../../client/cluster/ssh/stream"),
  startScript: jest.fn(),
}));

describe("the copy of a volume's folder", () => {
  let sandbox: Sandbox;
  beforeEach(() => void (sandbox = new Sandbox()));
  afterEach(() => sandbox.remove());

  /** Copies with the real script between two folders, which stand for the agents. The command runs before the comparison. */
  function copy(command: string): Promise<void> {
    sandbox.write("old/db/rows", "1");
    jest.mocked(startScript).mockImplementation((_cluster, host, script, step = "", folder = "", ...rest) => {
      const line = `bash "$@" && ${step === "unpack" ? command : "true"}`;
      const args = ["--norc", "-c", line, host, script, step, sandbox.path(host, folder), ...rest];
      return streamOf(host, spawn("bash", args, { cwd: sandbox.directory }));
    });
    const cluster = {} as DeployedCluster;
    const volume = { name: "db", folder: "/db", id: "id" } as DeployedVolume;
    return new FolderCopy(volume, [cluster, "old"], [cluster, "new"]).copy();
  }

  it("arrives on the new agent", async () => {
    await copy("true");

    expect(sandbox.read("new/db.incoming/rows")).toBe("1");
  });

  it.each([
    ["it is damaged", "printf 2 >new/db.incoming/rows"],
    ["the original has changed meanwhile", "printf 2 >old/db/rows"],
  ])("is refused if %s", async (_, command) => {
    await expect(copy(command)).rejects.toThrow("the copy of db differs from the original");
  });
});
