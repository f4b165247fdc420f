import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { sha256 } from "../../../lib/contracts/hash";
import { Sandbox } from "../../rootfs/sandbox";

const SCRIPT = join(__dirname, "../../../cli/commands/save-artifacts/bin/pack-artifact");

describe("pack-artifact", () => {
  let sandbox: Sandbox;

  beforeEach(() => {
    sandbox = new Sandbox();
    const text = readFileSync(SCRIPT, "utf8").replace(
      /\/opt\/|\/var\/cache/g,
      (path) => `${sandbox.directory}${path}`,
    );
    sandbox.write("pack", text.replace("set -euo pipefail", `$&\nexec >'${sandbox.path("packed")}'`));
  });
  afterEach(() => sandbox.remove());

  const pack = (name: string) => sandbox.run(sandbox.path("pack"), [name]);
  const packedFiles = () => String(execFileSync("tar", ["-tf", sandbox.path("packed")])).match(/.*[^/\n]$/gm);

  it("leaves the machine's own files out of Weave", async () => {
    for (const path of [
      "home/weave/weaver",
      "etc/hosts",
      "restart.sentinel",
      "var/lib/weave/data",
      "host/etc/shadow",
    ])
      sandbox.write(`opt/weave/${path}`, "", 0o755);

    expect(await pack("weave")).toMatchObject({ code: 0 });
    expect(packedFiles()).toEqual(["./home/weave/weaver"]);
  });

  it("prints Node's archive only while it has its checksum", async () => {
    sandbox.write("opt/cdktf-mesos-node/sha256", `${sha256("archive")}\n`);
    sandbox.write("opt/cdktf-mesos-node/node.tar.gz", "archive");
    expect([(await pack("node")).code, sandbox.read("packed")]).toEqual([0, "archive"]);

    sandbox.write("opt/cdktf-mesos-node/node.tar.gz", "damaged");
    expect(await pack("node")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("has changed since"),
    });
  });

  it("refuses a Mesos whose programs have changed, but not for its settings", async () => {
    sandbox.command("mesos-master", "");
    sandbox.command("dpkg-query", "echo mesos: /usr/bin/mesos-master");
    sandbox.command("dpkg", "printf '??5?????? %s\\n' 'c /etc/mesos/zk' '  /usr/bin/mesos-master'");

    expect(await pack("mesos")).toMatchObject({
      code: 1,
      stderr: "/usr/bin/mesos-master has changed since mesos was installed\n",
    });
  });
});
