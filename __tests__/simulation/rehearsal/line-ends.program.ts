import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { COMMAND_FOLDERS } from "../../../cli/new-project/stage";
import { temporaryDirectory } from "./support";

const REPOSITORY = join(__dirname, "../../..");

/** Files that run before the check. */
const CONVERTED = ["tools/bin/cdktf-mesos-tools.js", "cli/bin/program.ts", "cli/commands/index.ts"];

describe("a clone with Windows line ends", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  beforeAll(() => {
    for (const entry of [...COMMAND_FOLDERS, "lib/contracts", "package.json"]) {
      cpSync(join(REPOSITORY, entry), join(directory, entry), { recursive: true });
    }
    symlinkSync(join(REPOSITORY, "node_modules"), join(directory, "node_modules"));
    for (const file of CONVERTED) {
      const text = readFileSync(join(REPOSITORY, file), "utf8");
      writeFileSync(join(directory, file), text.replaceAll("\n", "\r\n"));
    }
  });

  it.each([
    ["rehearse", "--fault=list"],
    ["guide", "--dry-run"],
  ])("says at npm run %s how to convert it", (script, option) => {
    const args = ["run", "--silent", script, "--", option];
    const { status, stderr } = spawnSync("npm", args, { cwd: directory, encoding: "utf8" });

    expect(stderr).toMatch(/^cdktf-mesos-tools: this clone has Windows line ends .*: git rm .* --hard\n$/);
    expect(status).toBe(1);
  });
});
