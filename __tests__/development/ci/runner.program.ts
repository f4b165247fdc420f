import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { runCi, type Setup } from "../../../development/ci/command";
import { readRecord, RECORD, type Row, writeRow } from "../../../development/ci/record";
import type { Stage, Step } from "../../../development/ci/stage";

const REPOSITORY = join(__dirname, "../../..");

let root: string;

function git(...args: string[]): string {
  const user = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  return execFileSync("git", [...user, ...args], { cwd: root, encoding: "utf8", stdio: "pipe" }).trim();
}

function commit(files: Readonly<Record<string, string>> = {}): void {
  for (const [file, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(root, file)), { recursive: true });
    fs.writeFileSync(join(root, file), text);
  }
  git("add", ".");
  git("commit", "--message=next");
}

const step = (name: string, ...commands: string[]): Step => ({ name, weight: 1, commands });
const stage = (name: string, command = ":", more: Partial<Stage> = {}): Stage => ({
  name,
  tier: "clusters",
  proves: "",
  steps: [step(name, command)],
  ...more,
});

const STAGES = [
  stage("unit", ":", { tier: "gate" }),
  stage("disks"),
  stage("routes", ":", {
    steps: [{ ...step("http", ":"), files: ["routes/a.*"], commands: undefined }, step("tls", ":")],
  }),
];
const NAMES = STAGES.map(({ name }) => name);

async function run(args: string, setup: Partial<Setup> = {}) {
  const lines: string[] = [];
  const hasSucceeded = await runCi(args.split(" ").filter(Boolean), {
    root,
    stages: STAGES,
    cores: 1,
    stagesAtOnce: Infinity,
    untilIdle: () => new Promise(() => undefined),
    filesAtOnce: Infinity,
    stageSeconds: 200,
    graceSeconds: 60,
    interrupt: new AbortController().signal,
    print: (text) => lines.push(text),
    provideTools: () => undefined,
    ...setup,
  });
  const output = lines.join("\n");
  const begun = [...(output.match(/[\w-]+(?= begins;)/g) ?? [])];
  return { hasSucceeded, output, begun, last: output.split("\n").at(-1) };
}

const results = (): string[] =>
  [...readRecord(root).values()].map((row) => `${row.stage} ${row.result}`).sort();

function record(name: string, day: number, more: Partial<Row> = {}): void {
  const counts = { elapsed: 600, processor: 1, passed: 1, failed: 0, skipped: 0 };
  const date = `2020-01-0${day}T00:00:00Z`;
  writeRow(root, NAMES, {
    stage: name,
    commit: git("rev-parse", "HEAD"),
    date,
    result: "passed",
    ...counts,
    ...more,
  });
}

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), "ci-"));
  git("init", "--initial-branch=main");
  commit({
    "package.json": "{}",
    ".ci/run": "",
    ".gitignore": `${fs.readFileSync(join(REPOSITORY, ".gitignore"))}*.mark\nnode_modules\n`,
    ".gitattributes": fs.readFileSync(join(REPOSITORY, ".gitattributes"), "utf8"),
    "__tests__/routes/a.cluster.ts": 'it("a", () => expect(process.env.CI).toBe("true"));',
    "__tests__/routes/b.cluster.ts": 'it("b", () => expect(1).toBe(2));',
  });
});

afterEach(() => fs.rmSync(root, { recursive: true }));

describe("a run", () => {
  it("is the gate by default, and records nothing", async () => {
    record("disks", 1);

    expect(await run("")).toMatchObject({ hasSucceeded: true, begun: ["unit"], last: "2 passed, 0 failed" });
    expect(results()).toEqual(["disks passed"]);
  });

  it("continues after a failed command, step and stage, and keeps their logs", async () => {
    const steps = [step("first", "echo broken; exit 3", ":"), step("second", ":")];

    const { output, ...rest } = await run("--record a b", {
      stages: [stage("a", "", { steps }), stage("b")],
    });

    expect(rest).toEqual({
      hasSucceeded: false,
      begun: ["first", "second", "b"],
      last: "4 passed, 1 failed",
    });
    expect(output).toMatch(/failures:\na\/first: exit code 3\n.*\n +broken/);
    expect(fs.readFileSync(join(root, ".ci/last-run/first.log"), "utf8")).toContain("\nbroken\n");
    expect(results()).toEqual(["a failed", "b passed"]);
  });

  it("takes steps, gives Jest only their files, and records only whole stages", async () => {
    fs.symlinkSync(join(REPOSITORY, "node_modules"), join(root, "node_modules"));
    fs.symlinkSync(join(REPOSITORY, "development"), join(root, "development"));
    commit({ "jest.config.json": '{ "transform": {}, "cacheDirectory": "cache.mark" }' });

    expect(await run("--record http disks")).toMatchObject({
      begun: ["disks", "http"],
      last: "3 passed, 0 failed",
    });
    expect(results()).toEqual(["disks passed"]);
  });

  it("fills the cores, but runs nothing beside a step that reserves all", async () => {
    const alone = stage("c", "", { steps: [{ ...step("c", ":"), weight: Infinity }] });

    const { output } = await run("a b c d", {
      cores: 8,
      stages: [stage("a"), stage("b"), alone, stage("d")],
    });

    expect(output.match(/\w begins|(?<=: )passed/g)?.join()).toBe(
      "a begins,b begins,passed,passed,c begins,passed,d begins,passed",
    );
  });

  it.each([
    ["clusters", "a begins,b begins,passed,passed,c begins,passed"],
    ["gate", "a begins,passed,b begins,passed,c begins,passed"],
  ] as const)("overbooks idle cores up to twice, but not in the gate: %s", async (tier, order) => {
    const last = stage("c", "", { tier, steps: [{ ...step("c", ":"), weight: 2 }] });
    const stages = [stage("a", ":", { tier }), stage("b", ":", { tier }), last];

    const untilIdle = jest.fn(() => new Promise<void>(() => undefined)).mockResolvedValueOnce();

    const { output } = await run("a b c", { stages, untilIdle });

    expect(output.match(/\w begins|(?<=: )passed/g)?.join()).toBe(order);
  });

  it.each<[string, Record<string, string>, true | undefined, string]>([
    ["a skipped test", { a: "passed", b: "pending", c: "todo" }, undefined, "2 passed, 2 failed"],
    [
      "one for the real Mesos",
      { a: "passed", "[real Mesos]": "pending" },
      undefined,
      "2 passed, 0 failed, 1 skipped",
    ],
    ["one that the real Mesos skips", { a: "passed", "[real Mesos]": "pending" }, true, "2 passed, 1 failed"],
    [
      "one that the real Mesos passes",
      { a: "pending", "[real Mesos]": "passed" },
      true,
      "2 passed, 0 failed",
    ],
    ["failed tests", { a: "failed", b: "failed" }, undefined, "1 passed, 2 failed"],
    ["no test", {}, undefined, "1 passed, 1 failed"],
  ])("counts %s", async (_, tests, hasRealMesos, last) => {
    const assertionResults = Object.entries(tests).map(([fullName, status]) => ({ fullName, status }));
    const command = `echo '${JSON.stringify({ testResults: [{ assertionResults }] })}' >"$RESULTS"`;
    const stages = [stage("a", "", { steps: [{ ...step("a", command), hasRealMesos }] })];

    expect(await run("a", { stages })).toMatchObject({ last });
    expect((await run("a", { stages: [stage("a", ': "$RESULTS"')] })).output).toContain(
      "it wrote no results",
    );
  });

  it.each([
    ["other", 'there is no stage "other", only unit, disks, routes'],
    ["--status unit", "--status runs nothing"],
    ["--stauts", "there is no option --stauts"],
    ["--status --record", "omit --record"],
  ])("refuses %s", (args, message) => expect(run(args)).rejects.toThrow(message));

  it("lets steps clean up after an interrupt, ends their daemons, and keeps the earlier rows", async () => {
    const daemon = `setsid bash -c 'trap "touch ended.mark" EXIT; touch ready.mark; for _ in {1..999}; do sleep 0.1; done' &`;
    const lab = `trap 'sleep 0.3; test -e ended.mark || touch closed.mark; exit' TERM; ${daemon} wait`;
    const interrupt = new AbortController();

    const running = run("--record a b c", {
      stages: [stage("a"), stage("b", lab), stage("c")],
      interrupt: interrupt.signal,
    });
    while (!fs.existsSync(join(root, "ready.mark"))) await sleep(20);
    interrupt.abort("interrupted");

    expect(await running).toMatchObject({ begun: ["a", "b"], last: "2 passed, 2 failed" });
    expect(fs.readdirSync(root)).toEqual(expect.arrayContaining(["closed.mark", "ended.mark"]));
    expect(results()).toEqual(["a passed"]);
  });

  it("kills a stage that exceeds its time and ignores SIGTERM", async () => {
    const stages = [stage("a", "trap '' TERM; sleep 400")];

    const { output } = await run("--record a", { stages, stageSeconds: 0.3, graceSeconds: 0.1 });

    expect(output).toContain("a: the stage took over 0.3 s");
    expect(results()).toEqual(["a failed"]);
  });
});

describe("the record", () => {
  it("gets no row of a stage that began or ended with a changed tree", async () => {
    const stages = [stage("a", "touch left"), stage("b", "rm left"), stage("c"), stage("d", "touch left")];

    expect((await run("--record a b c d", { stages })).output).toContain("clean: the run has changed left");
    await expect(run("--record")).rejects.toThrow("left has uncommitted changes");
    expect(results()).toEqual(["c passed"]);
  });

  it("gets no row of a stage that cannot run", async () => {
    const stages = [stage("real", ":", { blocker: "bring programs" }), stage("b")];

    expect((await run("--record real b", { stages })).output).toContain("real: not run: bring programs");
    expect(results()).toEqual(["b passed"]);
  });

  it("is printed with the last result of each stage, whatever has changed since", async () => {
    record("unit", 1);
    record("disks", 1, { result: "failed" });
    commit({ "lib/disks/a.ts": "" });

    const { output, hasSucceeded } = await run("--status");

    expect(output).toMatch(/\nunit .* passed .*\ndisks .* failed .*\nroutes[ -]*$/);
    expect(hasSucceeded).toBe(true);
  });

  it("merges the rows of two clones, and the newer one counts", () => {
    for (const name of NAMES) record(name, 1, { result: "failed" });
    commit();
    git("branch", "other");
    record("unit", 2);
    record("disks", 4);
    commit();
    git("checkout", "other");
    record("disks", 3, { result: "failed" });
    record("routes", 2);
    commit();

    git("rebase", "main");

    expect(results()).toEqual(["disks passed", "routes passed", "unit passed"]);
    record("unit", 5);
    expect(fs.readFileSync(join(root, RECORD), "utf8").match(/^disks/gm)).toHaveLength(1);
  });
});
