import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

import { eventually } from "../../simulation/aws/account/eventually";
import { guideEnvironment } from "../../cli/guide/guide-environment";
import type { GuideReport } from "../../cli/guide/guide-report";
import { GuideRun } from "../../cli/guide/guide-run";
import { parseGuide, type Phase, type Step } from "../../cli/guide/parse-guide";
import { describeTerraform } from "../support/terraform";
import { done, writePhases } from "../cli/guide/guides";
import { writeSmallProject } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");
const COMMAND = join(REPOSITORY, "tools/bin/cdktf-mesos-tools.js");
const FILE = "docs/deploy-to-mesos-using-cni.md";
const TEXT = readFileSync(join(REPOSITORY, FILE), "utf8");
const GUIDE = parseGuide(TEXT);

/** Lines of output that the guide shows, and that are the same in every run. */
const SHOWN = TEXT.match(/^(?:Apply complete! .*|\d+ of \d+ services are healthy)$/gm) ?? [];

const { directory, remove } = temporaryDirectory();
afterAll(remove);

/** CI has other versions of Node and Terraform there. */
const PATH = [process.env.GUIDE_PROGRAMS, process.env.PATH].filter(Boolean).join(":");

/** What the guide runs that stands in for the real one. */
const PROGRAMS = ["git", "curl", "ssh", "jq", "terraform", "node", "npm", "npx"];

const DESTROY = "npx cdktf destroy mesos sock-shop --auto-approve";

/** What came of a run of the guide's steps, and the calls of programs it made. */
interface Played extends GuideReport {
  readonly calls: readonly string[];
  readonly deployedFor: string;
}

/** Runs steps in a folder whose programs are stand-ins, of which one call may fail: `jq 2` is the second of jq. */
function pretend(steps: readonly Step[], failAt = "none") {
  const folder = mkdtempSync(join(directory, "clone-"));
  mkdirSync(join(folder, "programs"));
  const standIn = join(folder, "programs/program");
  copyFileSync(join(__dirname, "../cli/guide/stand-ins/program"), standIn);
  for (const program of PROGRAMS) symlinkSync(standIn, join(folder, "programs", program));
  writeFileSync(join(folder, "programs/fail-at"), `${failAt}\n`);
  writeFileSync(join(folder, "key"), "");
  const given = {
    ...process.env,
    PATH: `${join(folder, "programs")}:${process.env.PATH}`,
    TF_VAR_access_key: "x",
    TF_VAR_secret_key: "x",
    TF_VAR_aws_key_name: "x",
    TF_VAR_private_key_file: join(folder, "key"),
  };
  const env = guideEnvironment(given, GUIDE.requiredVariables, []);
  const run = new GuideRun(
    { ...GUIDE, steps },
    { file: FILE, env, directory: folder, stepTimeoutSec: 60, write: () => undefined },
  );
  const linesOf = (name: string) => {
    const file = join(folder, "programs", name);
    return existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  };
  const play = async (): Promise<Played> => {
    const report = await run.run();
    return { ...report, calls: linesOf("calls"), deployedFor: linesOf("admin-cidrs")[0] ?? "" };
  };
  return { folder, env, run, play };
}

/** Runs the guide's first block where one program is nowhere, and tells its exit code and what it printed. */
function prepareWithout(program: string) {
  const { folder, env } = pretend([]);
  const here = join(folder, "programs");
  rmSync(join(here, program));
  const commands = GUIDE.steps[0]?.commands ?? "";
  const { status, stdout } = spawnSync("/bin/bash", ["-ec", commands], {
    cwd: folder,
    env: { PATH: here, TF_VAR_private_key_file: env.TF_VAR_private_key_file },
    encoding: "utf8",
    // a bash whose input is a socket takes itself for a login from afar, and reads what such a one reads
    stdio: ["ignore", "pipe", "pipe"],
    timeout: 20_000,
  });
  return { status, stdout };
}

/** The guide's steps, of which one begins or ends by another command. */
function withCommand(index: number, command: string, place: "first" | "last"): Step[] {
  return GUIDE.steps.map((step, each) => {
    if (each !== index) return step;
    const lines = step.commands.split("\n");
    if (place === "last") return { ...step, commands: `${step.commands}\n${command}` };
    return {
      ...step,
      commands: [...lines.slice(0, step.line), command, ...lines.slice(step.line)].join("\n"),
    };
  });
}

/** How a run must end of which one step fails: what was made is destroyed, and what came before is not. */
function mustEnd(index: number) {
  const phase = GUIDE.steps[index]?.phase as Phase;
  const outcomes = GUIDE.steps.map((step, each) => {
    if (each < index) return "passed";
    if (each === index) return "failed";
    return step.phase === "destroy-infrastructure" && phase !== "pre-install" ? "passed" : "skipped";
  });
  return { exitCode: phase === "destroy-infrastructure" ? 2 : 1, outcomes };
}

const outcomesOf = ({ exitCode, steps }: GuideReport) => ({
  exitCode,
  outcomes: steps.map(({ outcome }) => outcome),
});

const indices = GUIDE.steps.map((_step, index) => index);
const named = (index: number) => `${index + 1}: ${GUIDE.steps[index]?.title}`;

describe("the guide, with simulators for all programs", () => {
  it("runs every block, and opens the cluster to the caller's address", async () => {
    const { calls, deployedFor, ...report } = await pretend(GUIDE.steps).play();

    expect(outcomesOf(report)).toEqual({ exitCode: 0, outcomes: indices.map(() => "passed") });
    expect(calls).toContain(DESTROY);
    expect(calls).toContainEqual(expect.stringMatching(/ load-test http:\/\/192\.0\.2\.2 /));
    expect(deployedFor).toBe('["203.0.113.7/32"]');
  });

  it.each(indices.map((index) => [named(index), index] as const))(
    "ends as documented when block %s is broken, and destroys any resources that it has created",
    async (_name, index) => {
      for (const place of ["first", "last"] as const) {
        const report = await pretend(withCommand(index, "false", place)).play();

        expect(outcomesOf(report)).toEqual(mustEnd(index));
        const isPreparation = GUIDE.steps[index]?.phase === "pre-install";
        const isBeforeDestroy = place === "first" && report.exitCode === 2;
        expect(report.calls.includes(DESTROY)).toBe(!isPreparation && !isBeforeDestroy);
      }
    },
  );

  it.each(indices.map((index) => [named(index), index] as const))(
    "exits with 3 when it is interrupted in block %s, after it has destroyed its resources",
    async (_name, index) => {
      const wait = "touch waits; until [ -e go ]; do sleep 0.05; done";
      const { folder, run, play } = pretend(withCommand(index, wait, "first"));
      const played = play();
      expect(await eventually(() => existsSync(join(folder, "waits")), 60_000)).toBe(true);
      run.interrupt();
      writeFileSync(join(folder, "go"), "");
      const { exitCode, calls } = await played;

      expect(exitCode).toBe(3);
      expect(calls.includes(DESTROY)).toBe(GUIDE.steps[index]?.phase !== "pre-install");
    },
  );

  it.each(PROGRAMS.filter((program) => program !== "npx"))("reports that %s is missing", (program) => {
    expect(prepareWithout(program)).toEqual({ status: 1, stdout: `install these first: ${program}\n` });
  });

  it("fails if any program that it calls fails", async () => {
    const { calls } = await pretend(GUIDE.steps).play();
    const swallowed: string[] = [];
    for (const [call, what] of calls.entries()) {
      const [program] = what.split(" ");
      const number = calls.slice(0, call + 1).filter((each) => each.startsWith(`${program} `)).length;
      const report = await pretend(GUIDE.steps, `${program} ${number}`).play();
      const failed = report.steps.findIndex(({ outcome }) => outcome === "failed");
      if (failed === -1) swallowed.push(what);
      else expect(outcomesOf(report)).toEqual(mustEnd(failed));
    }

    expect(calls.length).toBeGreaterThan(GUIDE.steps.length);
    expect(swallowed).toEqual([]);
    process.stdout.write(
      `the guide: ${GUIDE.steps.length} blocks broken at their begin, at their end and by an interrupt, ` +
        `and each of ${calls.length} calls of programs\n`,
    );
  });
});

describeTerraform("the guide, rehearsed", () => {
  const children = new Set<ReturnType<typeof spawn>>();
  afterAll(() => {
    for (const child of children) child.kill("SIGKILL");
  });

  function start(cwd: string, ...args: string[]) {
    const child = spawn("node", [COMMAND, "guide", ...args, "--rehearse"], {
      cwd,
      env: { ...process.env, PATH },
      stdio: ["ignore", "pipe", "inherit"],
    });
    children.add(child);
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
    return { child, output: () => output, ended: once(child, "close") as Promise<[number]> };
  }

  const runsOf = (folder: string) =>
    existsSync(join(folder, ".rehearsal")) ? readdirSync(join(folder, ".rehearsal")) : [];

  it("runs every block unchanged, and leaves nothing", async () => {
    const file = join(directory, "report.json");
    const { output, ended } = start(REPOSITORY, FILE, "--json", file);

    expect((await ended)[0]).toBe(0);
    const report = JSON.parse(readFileSync(file, "utf8")) as GuideReport;
    expect(outcomesOf(report)).toEqual({ exitCode: 0, outcomes: indices.map(() => "passed") });
    expect(report.left).toEqual([]);
    // steps have no terminal, so status prints its words for scripts
    expect(output()).toMatch(/^14 of 14 replicas are healthy$/m);
    expect(output()).toMatch(/^\d+ requests in \d+ s, 0 failed$/m);
    expect(output()).toMatch(/^8 of 8 services are healthy$/m);
    expect(SHOWN).toHaveLength(3);
    for (const line of SHOWN) expect(output()).toContain(line);
    expect(output()).not.toContain("\u001b");
  });

  it("destroys its resources when it is interrupted, and leaves nothing", async () => {
    const source = join(directory, "interrupted");
    writeSmallProject(source);
    const guides = writePhases(directory, { "run-tests": `touch '${source}/waits'; sleep 600` });
    const { child, output, ended } = start(source, join(guides, "guide.md"));
    expect(await eventually(() => existsSync(join(source, "waits")), 600_000)).toBe(true);
    child.kill("SIGINT");

    expect((await ended)[0]).toBe(3);
    expect(done(output())).toEqual(["pre-install", "create-infrastructure", "destroy-infrastructure"]);
    expect(output()).toContain("guide: nothing is left in the account or on this host\n");
    expect(runsOf(source)).toEqual([]);
  });

  it("begins no step when it is interrupted while the rehearsal starts", async () => {
    const source = join(directory, "early");
    writeSmallProject(source);
    const guides = writePhases(directory);
    const { child, output, ended } = start(source, join(guides, "guide.md"));
    expect(await eventually(() => runsOf(source).length > 0, 600_000)).toBe(true);
    child.kill("SIGINT");

    expect((await ended)[0]).toBe(3);
    expect(done(output())).toEqual([]);
    expect(runsOf(source)).toEqual([]);
  });
});
