import { readFileSync } from "node:fs";
import { IMAGE_UPLOADS } from "../../../cli/machine-image/packer-template";
import { sha256 } from "../../../lib/contracts/hash";
import { NodeSandbox } from "../../rootfs/node-sandbox";
import { type Run, shipped } from "../../rootfs/sandbox";

const NOTES = "var/lib/cdktf-mesos/artifacts";

let sandbox: NodeSandbox;

beforeEach(() => {
  sandbox = new NodeSandbox("master");
  const script = readFileSync(shipped("cli/machine-image/prepare-image"), "utf8");
  sandbox.write("prepare", script.replace(/(?<=[ =<])\/(?=(?:etc|lib|opt|tmp|var)\/)/g, sandbox.path("/")));
  for (const { destination } of IMAGE_UPLOADS) sandbox.write(destination, "#!/bin/sh\n");
  for (const command of ["cloud-init", "apt-get"]) sandbox.command(command, "");
  for (const name of ["weaveImages", "zooKeeper"]) sandbox.write(`${NOTES}/${name}`, "its source\n");
  sandbox.write(`${NOTES}/mesos.failures`, "apt X (another key)\n");
  sandbox.write("var/tmp/.keep", "");
  sandbox.program(
    "opt/cdktf-mesos/bin/install-node",
    'source "${0%/*}/../lib/node.sh"; node_use apt artifacts download; artifact_install mesos',
  );
});
afterEach(() => sandbox.remove());

/** Prepares a machine whose boot has got no Mesos, and whose only download has no checksum. */
function prepare(file: string): Promise<Run> {
  const mesos = [{ kind: "download", url: `file://${sandbox.path(file)}` }];
  sandbox.write("etc/cdktf-mesos/artifacts.json", JSON.stringify({ mesos }));
  return sandbox.run(sandbox.path("prepare"), []);
}

describe("an image without a signed source of Mesos", () => {
  it("gets a download, shows its checksum, and has its machines keep it", async () => {
    sandbox.write("mesos.deb", "package");

    expect(await prepare("mesos.deb")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`mesos.deb ${sha256("package")}`),
    });
    expect(sandbox.read(`${NOTES}/mesos`)).toMatch(/^onImage, download /);
  });

  it("is not made without Mesos", async () => {
    expect(await prepare("gone.deb")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("'artifacts.mesos' must name a way that works"),
    });
  });
});
