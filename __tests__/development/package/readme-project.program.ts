import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commandsBelow } from "../../../development/package/documented";
import { readPage } from "../../../development/package/project";

const REPOSITORY = join(__dirname, "../../..");

describe("the manual's commands that add the cdktf command", () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-readme-"));
  const commands = commandsBelow("The cdktf command", readPage("docs/install.md"));

  function bash(script: string) {
    const { status, stdout } = spawnSync("bash", ["-ec", script], { cwd: folder, encoding: "utf8" });
    return { status, stdout };
  }

  beforeAll(() => writeFileSync(join(folder, "package.json"), "{}\n"));
  afterAll(() => rmSync(folder, { recursive: true }));

  it("write a cdktf.json whose app runs main.ts", () => {
    const offline = commands.replace(/^npm install .*\n/m, "");
    expect(offline).not.toBe(commands);

    expect(bash(offline).status).toBe(0);

    symlinkSync(join(REPOSITORY, "node_modules"), join(folder, "node_modules"));
    writeFileSync(
      join(folder, "main.ts"),
      'import { App } from "cdktf";\nconsole.log(typeof App as string);\n',
    );
    const { app } = JSON.parse(readFileSync(join(folder, "cdktf.json"), "utf8")) as { app: string };
    expect(bash(app)).toEqual({ status: 0, stdout: "function\n" });
  });

  it("keep the cdktf.json of a project that has one", () => {
    writeFileSync(join(folder, "cdktf.json"), "{}\n");

    expect(bash(commands.replace(/^npm install .*\n/m, "")).status).toBe(0);

    expect(readFileSync(join(folder, "cdktf.json"), "utf8")).toBe("{}\n");
  });
});
