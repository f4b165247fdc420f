import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos-tools.js");

describe("cdktf-mesos-tools draw", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-draw-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const draw = (resource: object) => {
    mkdirSync(join(folder, "synthesized"));
    const write = (file: string, content: object) =>
      writeFileSync(join(folder, file), JSON.stringify(content));
    write("cdktf.json", { output: "synthesized" });
    write("synthesized/manifest.json", { stacks: { network: { synthesizedStackPath: "network.json" } } });
    write("synthesized/network.json", { resource });
    return spawnSync(process.execPath, [COMMAND, "draw", "network"], { cwd: folder, encoding: "utf8" });
  };

  it("prints a diagram of a stack, from the folder that cdktf.json names", () => {
    const { status, stdout } = draw({
      aws_vpc: { Main: { cidr_block: "10.0.0.0/16", tags: { Name: "main" } } },
    });

    expect({ status, stdout }).toEqual({
      status: 0,
      stdout: 'flowchart LR\n  n1["VPC main, 10.0.0.0/16"]\n',
    });
  });

  it("fails if there is nothing to draw", () => {
    expect(draw({})).toMatchObject({
      status: 1,
      stdout: "",
      stderr:
        "cdktf-mesos-tools: there is no network, machine or task to draw in network; name another stack\n",
    });
  });
});
