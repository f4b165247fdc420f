import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { REHEARSAL_FAULTS } from "../../../simulation/rehearsal/rehearsal-faults";
import { writeSmallProject } from "./small-project";
import { temporaryDirectory } from "./support";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos-tools.js");

function command(...args: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, "rehearse", ...args]);
  return { status, stdout: stdout.toString(), stderr: stderr.toString() };
}

describe("the command rehearse", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it("fails for a folder that is not a project, and leaves it as it is", () => {
    const folder = join(directory, "empty");
    mkdirSync(folder);

    expect(command("--project", folder)).toEqual({
      status: 1,
      stdout: "",
      stderr: `cdktf-mesos-tools: cdktf.json is missing in ${JSON.stringify(folder)}; run it in the folder of a cdktf project\n`,
    });
    expect(readdirSync(folder)).toEqual([]);
  });

  it("lists the real provider's missing prerequisites, exits, and leaves nothing", () => {
    const project = join(directory, "small");
    writeSmallProject(project);
    writeFileSync(join(directory, "python3"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });

    const { status, stderr } = spawnSync(
      process.execPath,
      [COMMAND, "rehearse", "--real-provider", "--project", project, "small"],
      { encoding: "utf8", env: { ...process.env, PATH: `${directory}:${process.env.PATH}` } },
    );

    expect(status).toBe(1);
    expect(stderr).toContain("needs Python 3.10 or newer with pip (packages python3 and python3-pip)");
    expect(readdirSync(join(project, ".rehearsal"))).toEqual([]);
  });

  it("has help", () => {
    const { status, stdout } = command("--help");

    expect(status).toBe(0);
    expect(stdout).toContain("Usage: cdktf-mesos-tools rehearse [options] [stacks...]");
    expect(stdout).toContain("It works on a copy of the project");
  });

  it("lists the faults for people and for programs", () => {
    const [head = "", ...lines] = command("--fault", "list").stdout.trimEnd().split("\n");
    const list = JSON.parse(command("--fault", "list", "--json").stdout) as { name: string }[];

    expect(head).toMatch(/^fault +the deploy +what goes wrong$/);
    expect(lines.map((line) => line.split(" ")[0])).toEqual(Object.keys(REHEARSAL_FAULTS));
    expect(list).toEqual(
      Object.entries(REHEARSAL_FAULTS).map(([name, { outcome, description, texts }]) => ({
        name,
        outcome,
        description,
        texts,
      })),
    );
  });

  it("keeps running after its output is closed, because it must still destroy its resources", () => {
    const script = `{ sleep 0.2; "$0" "$1" rehearse --fault list; echo "exit code $?" >&2; } | true`;
    const { stderr } = spawnSync("bash", ["-c", script, process.execPath, COMMAND], { encoding: "utf8" });

    expect(stderr).toBe("exit code 0\n");
  });

  it("refuses a fault that it does not know", () => {
    expect(command("--fault", "none")).toEqual({
      status: 1,
      stdout: "",
      stderr:
        `cdktf-mesos-tools: rehearse: '--fault' must be one of ${Object.keys(REHEARSAL_FAULTS).join(", ")}, got "none"; ` +
        "'--fault list' describes them\n",
    });
  });

  it("refuses to keep a rehearsal with a fault running", () => {
    expect(command("--fault", "interrupted", "--keep")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("option '--keep' cannot be used with option '--fault <name>'"),
    });
  });
});
