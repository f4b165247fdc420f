import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../tools/simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");
const STAGES = readdirSync(join(REPOSITORY, ".ci/stages"));
const CHECKS = ["lint", "types", "shell", "format", "committed"];

/**
 * A git repository with `.ci/run`. Its stages do nothing, unless `run` is given commands for them.
 *
 * @param lists replace the lists of stages in the script, by name
 */
function fakeRepository(lists: Readonly<Record<string, string>> = {}) {
  const { directory, remove } = temporaryDirectory();
  const clone = join(directory, "clone");
  const env = { PATH: `${directory}:${process.env.PATH}` };
  const git = (...args: string[]) =>
    execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], {
      cwd: clone,
      env,
    });

  mkdirSync(join(clone, ".ci/stages"), { recursive: true });
  const script = readFileSync(join(REPOSITORY, ".ci/run"), "utf8").replace(
    /^readonly (\w+)=\(([^)]*)\)/gm,
    (_, name: string, stages: string) => `readonly ${name}=(${lists[name] ?? stages})`,
  );
  writeFileSync(join(clone, ".ci/run"), script);
  writeFileSync(join(clone, ".ci/install-tools"), "");
  writeFileSync(join(directory, "terraform"), "", { mode: 0o755 });
  writeFileSync(join(directory, "node"), '#!/bin/sh\necho "node $*"\n', { mode: 0o755 });
  for (const stage of STAGES)
    writeFileSync(join(clone, ".ci/stages", stage), `eval "$${variableOf(stage)}"\n`);
  git("init", "--quiet");
  git("add", ".");
  git("commit", "--quiet", "--message=first");

  function run(args: readonly string[], commands: Readonly<Record<string, string>> = {}) {
    const variables = Object.entries(commands).map(([stage, command]) => [variableOf(stage), command]);
    // $RUN is the process of .ci/run
    const { status, stdout, stderr } = spawnSync(
      "bash",
      ["-c", 'RUN=$$ exec bash .ci/run "$@"', "", ...args],
      {
        cwd: clone,
        env: { ...env, ...Object.fromEntries(variables) },
        encoding: "utf8",
      },
    );
    const stagesThat = (verb: string) =>
      [...stdout.matchAll(new RegExp(`^\\d+ s: (\\S+) ${verb}`, "gm"))].map(([, stage = ""]) => stage);
    const last = stdout.trimEnd().split("\n").at(-1);
    return { status, stdout, stderr, begun: stagesThat("begins"), skipped: stagesThat("is skipped"), last };
  }
  return { clone, git, run, remove };
}

function variableOf(stage: string): string {
  return `STAGE_${stage.replaceAll("-", "_")}`;
}

describe(".ci/run", () => {
  const { run, remove } = fakeRepository();
  afterAll(remove);

  it("runs every stage once with --release, and CONTRIBUTING.md names each", () => {
    const { status, begun, last } = run(["--release"]);
    const page = readFileSync(join(REPOSITORY, "CONTRIBUTING.md"), "utf8");

    expect([...begun].sort()).toEqual([...STAGES].sort());
    expect([status, last]).toEqual([0, `${STAGES.length} passed, 0 failed`]);
    expect(STAGES.filter((stage) => !page.includes(`\`${stage}\``))).toEqual([]);
  });

  it("begins with the README's test command and the cheap checks, and continues after a later failure", () => {
    const { status, begun, last } = run([], { package: "false" });

    expect(begun.slice(0, 6)).toEqual(["test", ...CHECKS]);
    expect(begun).toEqual(
      expect.arrayContaining(["package", "takeover", "lab-hosts", "machines", "slow", "clean"]),
    );
    expect([status, last]).toEqual([1, `${begun.length - 1} passed, 1 failed`]);
  });

  it.each([
    ["test", ["test"]],
    ["lint", ["test", ...CHECKS]],
  ])("ends after a failure of %s, and counts the stages that did not run as failed", (failing, expected) => {
    const { status, stdout, begun, last } = run(["--release", "--afresh"], { [failing]: "false" });
    const passed = expected.length - 1;

    expect(begun).toEqual(expected);
    expect(stdout).toMatch(/^not run, because of the failure above: .*\blab-hosts\b/m);
    expect([status, last]).toEqual([1, `${passed} passed, ${STAGES.length - passed} failed`]);
  });

  it("lists the stages when it is given another name", () => {
    expect(run(["cycel"])).toMatchObject({
      status: 2,
      begun: [],
      stderr: expect.stringMatching(/^stages: .*\bcycle\b/m),
    });
  });
});

describe(".ci/run --release, a second time", () => {
  const { clone, git, run, remove } = fakeRepository({
    CHECKS: "lint",
    GATE: "machines package",
    LONG: "cycle",
  });
  afterAll(remove);
  afterEach(() => rmSync(join(clone, "stray"), { force: true }));

  /** Runs only "test" and "lint", which fails. */
  const runShort = (args: readonly string[], commands = {}) => run(args, { lint: "false", ...commands });

  it("runs only the failed or interrupted stages, and counts the tests of the other stages", () => {
    const results = {
      numPassedTests: 7,
      numFailedTests: 0,
      numRuntimeErrorTestSuites: 0,
      numPendingTests: 2,
    };
    const jest = (more = {}) => `echo '${JSON.stringify({ ...results, ...more })}' >"$CI_JEST_RESULTS"`;
    const first = run(["--release"], {
      test: jest(),
      machines: jest({ numFailedTests: 1 }),
      package: "false",
      // exits with 0 when it is stopped
      cycle: 'trap "exit 0" TERM; kill "$RUN"; sleep 30 & wait',
    });
    expect(first.status).toBeNull();

    const { status, stdout, begun, skipped, last } = run(["--release"], {
      "every-file": 'cat "$CI_FOLDER"/*.json',
    });

    expect(skipped).toEqual(["test", "lint"]);
    expect(begun).toEqual(["machines", "package", "cycle", "every-file", "clean"]);
    expect(stdout).toContain("to run all stages again: .ci/run --release --afresh");
    expect(stdout).toContain("node development/first-run/main.js");
    expect(stdout).toContain(`===== every-file =====\n${JSON.stringify(results)}\n=====`);
    expect([status, last]).toEqual([0, "13 passed, 0 failed, 2 skipped"]);

    expect(run(["--release"])).toMatchObject({ status: 0, begun: ["every-file", "clean"], last });
  });

  it("skips nothing in the gate, of named stages, with --afresh, or on another commit", () => {
    runShort(["--release"]);

    expect(runShort([]).skipped).toEqual([]);
    expect(runShort(["test"]).skipped).toEqual([]);
    expect(runShort(["--release", "--afresh"]).skipped).toEqual([]);
    expect(runShort(["--release"]).skipped).toEqual(["test"]);
    git("commit", "--quiet", "--allow-empty", "--message=next");
    expect(runShort(["--release"]).skipped).toEqual([]);
  });

  it("uses no results while the tree has changes", () => {
    runShort(["--release"]);
    writeFileSync(join(clone, "stray"), "");

    const { skipped, stdout } = runShort(["--release"]);

    expect(skipped).toEqual([]);
    expect(stdout).toContain("the tree has uncommitted changes");
  });

  it("keeps no result of a stage that began or ended with a changed tree", () => {
    const commands = { test: "touch stray", lint: "rm stray", machines: 'kill "$RUN"' };
    run(["--release", "--afresh"], commands);

    expect(runShort(["--release"]).begun).toEqual(["test", "lint"]);
  });
});
