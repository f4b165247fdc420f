import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { COMMANDS, loadCommand } from "../../../cli/commands";

const TOOLS = join(__dirname, "../../../tools");

/** Runs a command of the tools in a folder that is no project. */
function run(name: string, ...args: string[]): SpawnSyncReturns<string> {
  const program = join(TOOLS, "bin", `${name}.js`);
  return spawnSync(process.execPath, [program, ...args], { cwd: __dirname, encoding: "utf8" });
}

function commandsIn(help: string): string[] {
  return [...new Set(help.match(/^ {2}[a-z][\w-]*(?= )/gm))].map((name) => name.trim());
}

test("each file or folder in cli/commands is a listed command with that name", () => {
  const listed = COMMANDS.map(({ name }) => name);
  const entries = readdirSync(join(TOOLS, "../cli/commands")).filter((entry) => entry !== "index.ts");

  expect(entries.map((entry) => entry.replace(/\.ts$/, "")).sort()).toEqual([...listed].sort());
  expect(listed.map((name) => loadCommand(name).name())).toEqual(listed);
});

test.each(COMMANDS)("the help of $name lists its exit codes", ({ name, kind }) => {
  let help = "";
  loadCommand(name)
    .configureOutput({ writeOut: (text) => (help += text) })
    .outputHelp();

  expect(help).toMatch(new RegExp(`Exit codes:[^]*\\b${kind === "cluster" ? 2 : 1}\\b`));
});

describe("cdktf-mesos", () => {
  test("refuses a URL in SOCK_SHOP_URL, which it does not read", () => {
    const env = { ...process.env, SOCK_SHOP_URL: "http://127.0.0.1:8080", CDKTF_MESOS_URL: "" };
    const { status, stderr } = spawnSync(process.execPath, [join(TOOLS, "bin/cdktf-mesos.js"), "open"], {
      cwd: __dirname,
      encoding: "utf8",
      env,
    });

    expect([status, stderr]).toEqual([2, expect.stringContaining("rename that variable to CDKTF_MESOS_URL")]);
  });

  test("shows the everyday commands on one screen, and says how to list all", () => {
    const { stdout: help } = run("cdktf-mesos", "--help");

    expect(commandsIn(help)).toEqual(
      COMMANDS.flatMap(({ name, group }) => (group === "Everyday" ? name : [])),
    );
    expect(help).toContain("help --all");
    expect(help.trimEnd().split("\n").length).toBeLessThanOrEqual(24);
    expect(help).not.toMatch(/.{81}/);
  });

  test.each(["help", "--help"])("lists all commands with %s --all, with one line for each", (word) => {
    const { status, stdout: help } = run("cdktf-mesos", word, "--all");
    const names = COMMANDS.flatMap(({ name }) => (name === "load-test" ? [] : name));

    expect([status, commandsIn(help)]).toEqual([0, [...names, "help"]]);
    expect(help).not.toMatch(/shop|^ {3}|.{81}/im);
  });

  test.each([
    ["sock-shop", 2],
    ["cdktf-mesos-tools", 1],
  ])("has the alias %s, which still exits with %i at an unknown command", (alias, code) => {
    expect(commandsIn(run(alias, "help", "--all").stdout)).toEqual(
      expect.arrayContaining(["status", "rehearse"]),
    );
    expect(run(alias, "unknown").status).toBe(code);
  });

  test.each([
    ["up -d", 2, "npx cdktf-mesos deploy\n"],
    ["deploy --scale=web=2", 1, "npx cdktf-mesos scale "],
    ["-f compose.yaml ps", 2, "main.ts"],
    ["logs --lines 5", 2, "--tail"],
    ["statsu", 2, "Did you mean status?"],
    ["help statsu", 2, "Did you mean status?"],
    ["bakup", 2, "Did you mean backup?"],
  ])("refuses %s, and names what to use instead", (line, status, advice) => {
    expect(run("cdktf-mesos", ...line.split(" "))).toMatchObject({
      status,
      stderr: expect.stringContaining(advice),
    });
  });

  test("refuses --stack before destroy, instead of destroying all stacks", () => {
    expect(run("cdktf-mesos", "--stack", "web", "destroy")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("destroy has no option '--stack'"),
    });
  });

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
