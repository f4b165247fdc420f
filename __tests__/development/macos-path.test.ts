import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { macosPath } from "../../development/macos/macos-path";

describe("the PATH with the programs of macOS", () => {
  const cwd = mkdtempSync(join(tmpdir(), "macos-path-"));
  const env = { PATH: macosPath(cwd) };
  const run = (line: string) => spawnSync("bash", ["-c", line], { cwd, env, encoding: "utf8" });
  afterAll(() => rmSync(cwd, { recursive: true }));

  it("lacks those of Linux", () => {
    expect(run("command -v timeout flock setsid sha256sum nproc ip getent tac").stdout).toBe("");
  });

  it.each(["sed -i s/a/b/ file", "stat -c %s .", "mkdir --parents a", "base64 -w0"])("refuses %s", (line) => {
    expect(run(line)).toMatchObject({ status: 64, stderr: expect.stringContaining("not work on macOS") });
  });

  it("runs portable commands", () => {
    expect(run("env A=b node --print process.env.A | sed -E s/b/c/").stdout).toBe("c\n");
  });
});
