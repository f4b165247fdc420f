import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import {
  NODE_ENV_PATH,
  NODE_JS,
  NODE_JS_CHECKSUM,
  NODE_JS_FOLDER,
} from "../../../../lib/contracts/file-paths";
import type { ProvisionerInputs } from "../../../../lib/contracts/provisioner-inputs";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { Sandbox } from "../../../rootfs/sandbox";
import { accessTo, runProvisioner } from "./support";

const HOST = "192.168.1.12";
const [KEY, HOST_KEY] = [makeKeyPair(""), makeKeyPair("")];

let box: Sandbox;

beforeEach(() => {
  box = new Sandbox();
  const record = `# all host keys, as the machine told them at ${HOST}\n${HOST} ${HOST_KEY.public}\n`;
  box.write(`.cdktf-mesos/known_hosts.d/${HOST}`, record);
  fs.mkdirSync(box.path("run"));
  // The machine is this folder.
  const moved = `sed -E "s#/(opt|etc|run|var/lib)/cdktf-mesos#$HOME&#g"`;
  box.command("ssh", `cd && exec bash -c "$(${moved} <<<"\${*: -1}")"`);
  box.command("sudo", `${moved} | "$@"`);
  box.command("uname", "echo x86_64");
  box.command("ldconfig", "echo libatomic.so.1");
  for (const name of ["systemctl", "apt-get"]) box.command(name, "");
});
afterEach(() => box.remove());

/** An archive with a Node that prints this version. */
function release(version: string) {
  box.write("node-linux/bin/node", `#!/bin/sh\necho ${version}\n`, 0o755);
  const path = box.path(`${version}.tar.gz`);
  execFileSync("tar", ["-czf", path, "-C", box.directory, "node-linux"]);
  return {
    path,
    url: `file://${path}`,
    sha256: createHash("sha256").update(fs.readFileSync(path)).digest("hex"),
  };
}

function install(
  sources: { url: string; sha256: string }[],
  more: Partial<ProvisionerInputs["install-node-js"]> = {},
) {
  const access = accessTo(box.write("key", KEY.private, 0o600), [HOST]);
  return runProvisioner(box, "install-node-js", { access, downloads: { x86_64: sources }, ...more });
}

const version = () => execFileSync(box.path(NODE_JS), { encoding: "utf8" }).trim();

describe("install-node-js", () => {
  it("takes the first source that works, keeps its archive, and downloads it only once", async () => {
    const node = release("v26.1.0");
    const sources = [{ ...node, url: `${node.url}.gone` }, node];

    expect(await install(sources)).toMatchObject({ code: 0 });
    expect([version(), box.read(NODE_JS_CHECKSUM)]).toEqual(["v26.1.0", `${node.sha256}\n`]);
    expect(fs.readFileSync(box.path(NODE_JS_FOLDER, "node.tar.gz"))).toEqual(fs.readFileSync(node.path));
    expect(await install(sources)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(box.calls("apt-get")).toEqual([]);
  });

  it("fails for the URL of another version with the installed one's checksum", async () => {
    const old = release("v26.1.0");
    await install([old]);
    fs.renameSync(release("v26.2.0").path, box.path("node-v26.2.0-linux-x64.tar.gz"));

    const { code, stdout, stderr } = await install([
      { ...old, url: `file://${box.path("node-v26.2.0-linux-x64.tar.gz")}` },
    ]);

    expect([code, stdout + stderr]).toEqual([1, expect.stringContaining("must be what its sha256 says")]);
  });

  it("restarts only the services that run the Node before", async () => {
    await install([release("v26.1.0")]);
    fs.copyFileSync("/bin/bash", box.path(NODE_JS));
    const old = spawn(box.path(NODE_JS), ["-c", "read"]);
    await once(old, "spawn");
    box.command(
      "systemctl",
      `case $* in list*) printf '%s running\\n' mesos-{agent,logs}.service ;; show*logs*) echo ${old.pid} ;; show*) echo $$ ;; esac`,
    );

    expect(await install([release("v26.2.0")]).finally(() => old.kill())).toMatchObject({ code: 0 });
    expect(version()).toBe("v26.2.0");
    expect(box.calls("systemctl").filter(([verb]) => verb === "try-restart")).toEqual([
      ["try-restart", "mesos-logs.service"],
    ]);
  });

  it.each([
    ["has another checksum", "v26.2.0", { sha256: "0".repeat(64) }, "must be what its sha256 says"],
    [
      "is gone",
      "v26.2.0",
      { url: "file:///gone" },
      "'artifacts.node' or 'artifactMirror' must name an archive",
    ],
    [
      "is too old",
      "v24.0.0",
      {},
      "must have Node 26 or newer for this machine, and fit on its disk, got v24.0.0",
    ],
  ])("keeps the Node before if the new one %s", async (_, next, changed, words) => {
    const before = release("v26.1.0");
    await install([before]);

    expect(await install([{ ...release(next), ...changed }])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(words),
    });
    expect([version(), box.read(NODE_JS_CHECKSUM)]).toEqual(["v26.1.0", `${before.sha256}\n`]);
  });

  it("uploads a saved archive instead of a download, and removes the upload", async () => {
    const { path, sha256 } = release("v26.1.0");

    expect(await install([{ url: "file:///gone", sha256 }], { saved: { path, sha256 } })).toMatchObject({
      code: 0,
    });
    expect([version(), fs.existsSync(box.path(".cdktf-mesos/node.tar.gz"))]).toEqual(["v26.1.0", false]);
  });

  it.each([
    ["only adds a missing Node to a machine that we have set up", true, "v26.1.0"],
    ["also changes the Node of another host", false, "v26.2.0"],
  ])("for a guest, %s", async (_, isOurs, wanted) => {
    if (isOurs) box.write(NODE_ENV_PATH, "");
    for (const one of ["v26.1.0", "v26.2.0"]) await install([release(one)], { isGuest: true });

    expect(version()).toBe(wanted);
  });

  it("chooses the download by the processor, and leaves a Node of the machine's owner alone", async () => {
    const downloads = { x86_64: [release("v26.1.0")], aarch64: [release("v26.2.0")] };
    box.command("uname", "echo riscv64");
    expect((await install([], { downloads })).stderr).toContain(
      "has the processor riscv64; put a Node 26 for it at",
    );
    box.command("uname", "echo aarch64");
    await install([], { downloads });
    expect(version()).toBe("v26.2.0");

    fs.rmSync(box.path(NODE_JS_CHECKSUM));
    box.command("uname", "echo x86_64");
    expect(await install([], { downloads })).toMatchObject({ code: 0 });
    expect(version()).toBe("v26.2.0");
  });

  it("installs libatomic where it is missing", async () => {
    box.command("ldconfig", "");
    await install([release("v26.1.0")]);

    expect(box.calls("apt-get").at(-1)?.at(-1)).toBe("libatomic1");
  });
});
