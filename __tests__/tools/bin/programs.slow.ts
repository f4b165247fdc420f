import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER_COMMANDS, loadCommand, SHOP_COMMANDS, TOOL_COMMANDS } from "../../../tools/commands";

const TOOLS = join(__dirname, "../../../tools");

/** Runs a command of the tools in a folder that is no project. */
function run(name: string, ...args: string[]): SpawnSyncReturns<string> {
  const program = join(TOOLS, "bin", `${name}.js`);
  return spawnSync(process.execPath, [program, ...args], { cwd: __dirname, encoding: "utf8" });
}

function commandsIn(help: string): string[] {
  return [...new Set(help.match(/^ {2}[a-z][\w-]*(?= )/gm))].map((name) => name.trim()).sort();
}

test("each file or folder in tools/commands is a listed command with that name", () => {
  const listed = [...CLUSTER_COMMANDS, ...TOOL_COMMANDS, ...SHOP_COMMANDS];
  const entries = readdirSync(join(TOOLS, "commands")).filter((entry) => entry !== "index.ts");

  expect(entries.map((entry) => entry.replace(/\.ts$/, "")).sort()).toEqual([...listed].sort());
  expect(listed.map((name) => loadCommand(name).name())).toEqual(listed);
});

describe("cdktf-mesos", () => {
  test("has the commands of sock-shop and cdktf-mesos-tools, except the one for the shop", () => {
    const { stdout: help } = run("cdktf-mesos", "--help");
    const others = commandsIn(run("sock-shop", "--help").stdout + run("cdktf-mesos-tools", "--help").stdout);

    expect(others).toEqual(expect.arrayContaining(["status", "rehearse", "load-test"]));
    expect(commandsIn(help)).toEqual(others.filter((name) => name !== "load-test"));
    expect(help).not.toMatch(/shop/i);
  }, 60_000);

  test.each([
    ["status", 2],
    ["draw", 1],
  ])(
    "is named in the errors of %s, which keeps its exit code",
    (command, code) => {
      const { status, stderr } = run("cdktf-mesos", command);

      expect([status, stderr]).toEqual([code, expect.stringMatching(/^cdktf-mesos: /)]);
    },
    60_000,
  );

  test.each(["run", "draw"])(
    "is named in the examples of %s",
    (command) => {
      expect(run("cdktf-mesos", command, "--help").stdout).toContain(`$ npx cdktf-mesos ${command} `);
    },
    60_000,
  );
});
