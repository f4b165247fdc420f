import { spawnSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { loadKey } from "../../../../client/cluster/provisioners/keys";
import { Sandbox } from "../../../rootfs/sandbox";

const V9FS = 0x01021997;
jest.mock("node:fs", () => ({
  ...jest.requireActual<object>("node:fs"),
  statfsSync: () => ({ type: V9FS }),
}));

it("suggests a private copy of a key on a drive that ignores chmod, as those of Windows in WSL do", async () => {
  const sandbox = new Sandbox();
  const file = sandbox.write("drive/my key", "text");
  chmodSync(file, 0o777);
  const message = await loadKey(file).catch((error: Error) => error.message);
  const script = `${String(message).split("use that: ")[1]} && ls -l ~/.ssh`;
  const { stdout } = spawnSync("bash", ["-c", script], {
    env: { ...process.env, HOME: sandbox.directory },
    encoding: "utf8",
  });
  sandbox.remove();

  expect(stdout).toMatch(/^-rw------- .* my key$/m);
});
