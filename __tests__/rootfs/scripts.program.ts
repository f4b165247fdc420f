import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const REPOSITORY = join(__dirname, "../..");

const files = globSync("machines/{rootfs,scripts}/**", { cwd: REPOSITORY });
const commands = files.filter((path) => /\/bin\/[^/]+$/.test(path)).sort();
const libraries = files.filter((path) => path.endsWith(".sh")).sort();
const scripts = [...commands, ...libraries];

function content(path: string): string {
  return readFileSync(join(REPOSITORY, path), "utf8");
}

/** A few must make system calls. */
function isPerl(path: string): boolean {
  return content(path).startsWith("#!/usr/bin/perl\n");
}

function run(command: string, ...args: string[]) {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: REPOSITORY, encoding: "utf8" });
  return { status, output: `${stdout}${stderr}` };
}

describe("scripts", () => {
  it("are those of machines, and of masters that launch tasks", () => {
    const folders = new Set(scripts.map((path) => path.replace(/\/(?:bin|lib)\/[^/]+$/, "")));

    expect([...folders].sort()).toEqual([
      ...["agent", "agent/images", "cloud", "common", "host", "master"].map((part) => {
        const [role, ...folder] = part.split("/");
        return ["machines/rootfs", role, "opt/cdktf-mesos", ...folder].join("/");
      }),
      "machines/scripts/agent-group",
      "machines/scripts/backups",
      "machines/scripts/launcher",
      "machines/scripts/moved-host",
      "machines/scripts/router",
      "machines/scripts/volumes",
    ]);
  });

  it("are all text that bash or Perl can read", () => {
    expect(
      scripts.map((path) => (isPerl(path) ? run("perl", "-wc", path) : run("bash", "-n", path))),
    ).toEqual(scripts.map((path) => ({ status: 0, output: isPerl(path) ? `${path} syntax OK\n` : "" })));
  });

  it("are executable in git where they are commands, and only there", () => {
    const modes = Object.fromEntries(
      run("git", "ls-files", "--stage", "--", ...scripts)
        .output.trimEnd()
        .split("\n")
        .map((line) => [line.split("\t")[1], line.split(" ")[0]]),
    );

    expect(modes).toEqual({
      ...Object.fromEntries(commands.map((path) => [path, "100755"])),
      ...Object.fromEntries(libraries.map((path) => [path, "100644"])),
    });
  });

  test.each(commands)("%s has a comment on its purpose, and stops at the first failure", (path) => {
    const [shebang, purpose, ...rest] = content(path).split("\n");

    // Mesos starts this one with the variables of a task, also with PATH.
    const isOfTasks = path.endsWith("/images/bin/mesos-containerizer");
    expect(shebang).toBe(
      isPerl(path) ? "#!/usr/bin/perl" : isOfTasks ? "#!/bin/bash -p" : "#!/usr/bin/env bash",
    );
    expect(purpose).toMatch(/^# [A-Z].*\.$/);
    expect(rest).toContain(isPerl(path) ? "use strict;" : "set -euo pipefail");
  });

  test.each(libraries)("%s names its shell and leaves options to those who source it", (path) => {
    expect(content(path)).toMatch(/^# shellcheck shell=bash\n/);
    expect(content(path)).not.toMatch(/^set /m);
  });
});
