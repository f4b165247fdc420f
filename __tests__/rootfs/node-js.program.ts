import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, readFileSync, rmSync } from "node:fs";
import { NODE_JS, NODE_JS_CHECKSUM, NODE_JS_FOLDER } from "../../lib/contracts/file-paths";
import { NodeSandbox } from "./node-sandbox";

const SAVED = "var/lib/cdktf-mesos/saved/node.tar.gz";

let box: NodeSandbox;

beforeEach(() => (box = new NodeSandbox("agent", "host")));
afterEach(() => box.remove());

/** Makes a Node that prints this version the pinned one, and returns the path of its archive. */
function pin(version: string): string {
  box.write("node-linux/bin/node", `#!/bin/sh\necho ${version}\n`, 0o755);
  const path = box.path(`${version}.tar.gz`);
  execFileSync("tar", ["-czf", path, "-C", box.directory, "node-linux"]);
  const sha256 = createHash("sha256").update(readFileSync(path)).digest("hex");
  const node = [{ kind: "download", url: `file://${path}`, sha256 }];
  box.write("etc/cdktf-mesos/artifacts.json", JSON.stringify({ node }));
  return path;
}

/** Returns the version that the machine then has. */
async function boot(): Promise<string> {
  const run = await box.shell(["node", "apt", "artifacts", "download"], "artifact_install node");
  expect(run).toMatchObject({ code: 0, stderr: "" });
  return execFileSync(box.path(NODE_JS), { encoding: "utf8" }).trim();
}

describe("a boot", () => {
  it("takes Node from the saved folder only while that has the pinned one", async () => {
    const archive = pin("v26.1.0");
    cpSync(archive, box.path(SAVED));
    rmSync(archive);
    expect(await boot()).toBe("v26.1.0");

    pin("v26.2.0");
    expect(await boot()).toBe("v26.2.0");
  });

  it.each([
    ["replaces the other Node of an image", () => undefined, "v26.2.0"],
    [
      "keeps the Node that a deploy gave a live machine",
      () => box.write("etc/cdktf-mesos/secrets/joined", ""),
      "v26.1.0",
    ],
    ["keeps a Node of the machine's owner", () => rmSync(box.path(NODE_JS_CHECKSUM)), "v26.1.0"],
  ])("%s", async (_, change, wanted) => {
    pin("v26.1.0");
    await boot();
    change();
    pin("v26.2.0");

    expect(await boot()).toBe(wanted);
  });
});

it("a host of 0.6.0 that was never renewed loses our Node with its scripts", async () => {
  const old = execFileSync(
    "git",
    ["show", "23960014:lib/machine/rootfs/common/opt/cdktf-mesos/lib/forget.sh"],
    {
      cwd: __dirname,
      encoding: "utf8",
    },
  );
  box.write("opt/cdktf-mesos/lib/forget.sh", old.replaceAll(" /opt/", ` ${box.path("opt")}/`));
  box.provideNode();

  box.write(NODE_JS_CHECKSUM, "ours");
  expect(await box.node("prepare-removal")).toMatchObject({ code: 0 });
  expect(await box.shell(["node", "forget"], "forget_scripts")).toMatchObject({ code: 0 });
  expect(existsSync(box.path(NODE_JS_FOLDER))).toBe(false);
});
