import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { archiveParts, SECRET_CHARACTERS } from "../../lib/cluster/aws/group-files";
import { archiveOf } from "../../lib/machine/setup/machine-files";
import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";

const JOIN_NODE = "opt/cdktf-mesos/bin/join-node";

/** A text that takes three secrets, also when it is compressed. */
const large = (seed: string) =>
  createHash("shake256", { outputLength: 120_000 }).update(seed).digest("base64");

/** The parts of an archive with that text, and with a `join-node` that prints its arguments. */
function partsOf(seed: string): string[] {
  return archiveParts(
    archiveOf([
      { path: `/${JOIN_NODE}`, mode: "0755", content: `#!/usr/bin/env bash\necho "${seed} joins with $*"\n` },
      { path: "/opt/large", mode: "0644", content: large(seed) },
    ]),
  );
}

describe("fetch-files", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings({ JOIN_SECRET: "demo/agent-burst" });
    sandbox.write(JOIN_NODE, readFileSync(shipped("machines/scripts/agent-group/bin/fetch-files"), "utf8"));
    sandbox.relocate(JOIN_NODE, "/run/");
    const SecretString = JSON.stringify({ lock: gzipSync("the lock").toString("base64") });
    sandbox.write("run/cdktf-mesos-handed", JSON.stringify({ SecretString }));
    sandbox.write("opt/cdktf-mesos/lib/aws.sh", 'aws_json() { cat ~/"$(jq --raw-output .SecretId)"; }');
  });

  afterEach(() => sandbox.remove());

  function fetch(parts: readonly string[]) {
    for (const [index, SecretString] of parts.entries())
      sandbox.write(`demo/agent-burst/files-${index + 1}`, JSON.stringify({ SecretString }));
    return sandbox.node("join-node", "passwords");
  }

  it("unpacks files that take several secrets, and runs their join-node", async () => {
    const parts = partsOf("new");

    expect(parts.map(({ length }) => length <= SECRET_CHARACTERS)).toEqual([true, true, true]);
    expect(await fetch(parts)).toEqual({ code: 0, stdout: "new joins with passwords\n", stderr: "" });
    expect(sandbox.read("opt/large")).toBe(large("new"));
    expect(sandbox.read("etc/cdktf-mesos/artifacts.lock")).toBe("the lock");
  });

  it.each([
    ["one is missing", partsOf("new").slice(0, 2)],
    ["a deploy has changed only the first", [...partsOf("new").slice(0, 1), ...partsOf("old").slice(1)]],
  ])("unpacks none of the parts while %s", async (_, parts) => {
    const { code, stderr } = await fetch(parts);

    expect([code, stderr]).toEqual([1, expect.stringContaining("demo/agent-burst/files-* are incomplete")]);
    expect(existsSync(sandbox.path("opt/large"))).toBe(false);
  });
});
