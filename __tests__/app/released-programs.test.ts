import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import {
  extractCommit,
  FIRST_RELEASE,
  LAST_RELEASE,
  SECOND_RELEASE,
} from "../../development/package/extract-commit";

const REPOSITORY = join(__dirname, "../..");

/** Both stacks that a `main.ts` makes with today's library, where neither Terraform nor any other program is installed. */
function stacksOf(project: string): string[] {
  symlinkSync(join(REPOSITORY, "lib"), join(project, "lib"));
  symlinkSync(join(REPOSITORY, "node_modules"), join(project, "node_modules"));
  const programs = join(project, "no-programs");
  mkdirSync(programs);
  const env = {
    ...{ HOME: process.env.HOME, PATH: programs },
    ...{ CDKTF_OUTDIR: join(project, "cdktf.out"), CDKTF_CONTEXT_JSON: "{}" },
    // newer versions of Node warn of what cdktf itself uses
    NODE_NO_WARNINGS: "1",
  };
  const { stderr } = spawnSync(process.execPath, ["--require", "tsx/cjs", "main.ts"], {
    ...{ cwd: project, env, encoding: "utf8" },
  });
  expect(stderr).toBe("");
  return ["mesos", "sock-shop"].map((stack) =>
    readFileSync(join(project, "cdktf.out/stacks", stack, "cdk.tf.json"), "utf8"),
  );
}

describe("the main.ts of a release", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-programs-"));
  afterAll(() => rmSync(directory, { recursive: true }));

  it("makes the same stacks as today's", () => {
    const newProject = () => mkdtempSync(join(directory, "project-"));
    const today = newProject();
    copyFileSync(join(REPOSITORY, "main.ts"), join(today, "main.ts"));
    const stacks = stacksOf(today);

    for (const commit of [FIRST_RELEASE, SECOND_RELEASE, LAST_RELEASE]) {
      const released = newProject();
      extractCommit(REPOSITORY, commit, ["main.ts"], released);
      expect(stacksOf(released)).toEqual(stacks);
    }
  });
});
