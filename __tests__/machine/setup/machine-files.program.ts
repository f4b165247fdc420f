import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";

import { isBootFile, nodeArchive, nodeFiles, type NodeRole } from "../../../lib/machine/setup/machine-files";
import { NodeSandbox } from "../../rootfs/node-sandbox";

const ROLES: readonly NodeRole[] = ["master", "agent"];

/** Programs of the image that scripts of the boot call, and the sandbox has none of. */
const METADATA = 'case "$*" in *--request*) echo t0k ;; *) echo 10.0.1.7 ;; esac';

describe.each(ROLES)("the files of a(n) %s", (role) => {
  let sandbox: NodeSandbox;

  beforeEach(() => (sandbox = new NodeSandbox(role)));
  afterEach(() => sandbox.remove());

  const removeAllButBoot = () => {
    for (const file of nodeFiles(role)) {
      if (!isBootFile(file)) rmSync(join(sandbox.directory, file.path), { force: true });
    }
  };

  it("arrive complete, with their modes, on a machine that has booted under any umask", async () => {
    removeAllButBoot();
    const archive = sandbox.write("home/node-files", nodeArchive(role));
    const script = sandbox.path("opt/cdktf-mesos/bin/receive-files");
    const call = sandbox.write("call", `umask 077; exec bash '${script}' '${archive}'\n`);

    expect(await sandbox.run(call, [])).toEqual({ code: 0, stdout: "", stderr: "" });

    for (const { path, mode, content } of nodeFiles(role)) {
      expect({ path, content: readFileSync(sandbox.path(path), "utf8") }).toEqual({ path, content });
      expect(sandbox.mode(path)).toBe(mode.slice(1));
    }
    expect(sandbox.mode("etc/systemd/system")).toBe("755");
    expect(Object.keys(sandbox.snapshot("home"))).toEqual([]);
  });

  it("stay as they are on a node that has its secrets", async () => {
    sandbox.write("etc/cdktf-mesos/secrets/joined", "");
    sandbox.write("opt/cdktf-mesos/bin/join-node", "older");

    const archive = sandbox.write("home/node-files", nodeArchive(role));

    expect(await sandbox.node("receive-files", archive)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(sandbox.read("opt/cdktf-mesos/bin/join-node")).toBe("older");
    expect(Object.keys(sandbox.snapshot("home"))).toEqual([]);
  });

  it("are enough in user-data to configure a machine and report its status", async () => {
    removeAllButBoot();
    sandbox.settings();
    sandbox.command("curl", METADATA);

    expect(await sandbox.node("configure-node")).toMatchObject({ code: 0, stderr: "" });
    const status = await sandbox.node("node-status");
    expect(status).toMatchObject({ code: 1, stderr: "" });
    expect(status.stdout).toMatch(/^waiting +secrets /m);
  });
});
