import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { eventually } from "../../simulation/aws/account/eventually";
import { processesOf } from "../../simulation/aws/account/leftovers";
import type { RehearsalReport } from "../../simulation/rehearsal/rehearsal-report";
import { rehearse } from "../../simulation/rehearsal/rehearse";
import { WITHOUT_AWS } from "../../simulation/terraform/real-provider/loopback-aws";
import { describeTerraform } from "../support/terraform";
import { writeSmallProject } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../tools/bin/cdktf-mesos-tools.js");
const NOTHING_LEFT = "nothing is left: no process, no listener, no mount, no namespace, no file";

const filesOf = (folder: string) => (existsSync(folder) ? readdirSync(folder) : []);

const rehearsals = (source: string) => filesOf(join(source, ".rehearsal"));

function command(...args: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, "rehearse", ...args]);
  return { status, stdout: stdout.toString(), stderr: stderr.toString() };
}

/** Fails unless it comes true within five minutes: a whole deployment on a busy machine. */
async function expectSoon(condition: () => boolean): Promise<void> {
  expect(await eventually(condition, 900_000)).toBe(true);
}

const started: ChildProcess[] = [];

/** The command while it runs: its process and the lines of its standard output. */
function start(...args: string[]): { child: ChildProcess; lines: string[] } {
  const child = spawn(process.execPath, [COMMAND, "rehearse", ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  started.push(child);
  const lines: string[] = [];
  createInterface(child.stdout as NonNullable<typeof child.stdout>).on("line", (line) => lines.push(line));
  return { child, lines };
}

describeTerraform("rehearse", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(() => {
    for (const child of started) child.kill("SIGKILL");
    remove();
  });

  async function play(source: string): Promise<{ report: RehearsalReport; lines: string[] }> {
    const lines: string[] = [];
    const report = await rehearse({ source, stacks: ["small"], print: (line) => lines.push(line) });
    return { report, lines };
  }

  describe("beside another one of the same project, and after one that was killed", () => {
    const source = join(directory, "kept here");
    let kept: ReturnType<typeof start>;
    let keptRun: string;
    let dead: string;

    beforeAll(async () => {
      writeSmallProject(source);
      kept = start("small", "--keep", "--verbose", "--project", source);
      await expectSoon(() => kept.lines.some((line) => line.startsWith("To destroy everything")));
      [keptRun = ""] = rehearsals(source);
      const killed = start("small", "--keep", "--project", source);
      await expectSoon(() => rehearsals(source).length === 2);
      dead = join(source, ".rehearsal", rehearsals(source).find((name) => name !== keptRun) ?? "");
      await expectSoon(() => filesOf(join(dead, "machines")).length > 0);
      killed.child.kill("SIGKILL");
      await once(killed.child, "exit");
    });

    it("deploys, lists the services, destroys, and also cleans up after the killed rehearsal", () => {
      const { status, stdout, stderr } = command("small", "--json", "--project", source);
      const report = JSON.parse(stdout) as RehearsalReport;
      const lines = stderr.trimEnd().split("\n");

      expect(status).toBe(0);
      expect(lines.map((line) => line.replace(/^ +[\d.]+ s  /, ""))).toEqual(
        expect.arrayContaining([
          "A rehearsal: the real Terraform and real SSH, machines on loopback, no cloud and no cost.",
          "cdktf-mesos deploy small",
          "synthesizing the stacks",
          "Service: said by the machine",
          expect.stringMatching(/^other resources: 4 of 4 done after /),
          expect.stringMatching(/^small: done in /),
          expect.stringMatching(/^replica +state +health +agent +address +restarts +image$/),
          expect.stringMatching(/^web +running +healthy +10\.0\.1\.9 +- +0 +web:1$/),
          "cdktf-mesos destroy small",
        ]),
      );
      expect(lines.slice(-2)).toEqual(["every state is empty", NOTHING_LEFT]);
      expect(stderr).not.toMatch(/Creating\.\.\.|Apply complete/);
      const seconds = expect.any(Number);
      expect(report).toEqual({
        success: true,
        fault: undefined,
        versions: {
          "cdktf-mesos-tools": expect.stringMatching(/^\d+\.\d+\.\d+/),
          node: process.versions.node,
          terraform: expect.stringMatching(/^1\.\d+\.\d+/),
          cdktf: "0.21.0",
        },
        host: {
          system: expect.stringMatching(/^Linux /),
          cpus: expect.any(Number),
          memoryMiB: expect.any(Number),
        },
        steps: ["deploy", "destroy"].map((step) => ({ step, seconds, asTold: true })),
        services: [
          {
            service: "web",
            state: "TASK_RUNNING",
            secondsToRunning: seconds,
            unit: "active",
            agent: "10.0.1.9",
            launcher: "small-machine",
          },
        ],
        machines: [
          {
            id: expect.stringMatching(/^i-/),
            name: "small-machine",
            addresses: [expect.stringMatching(/^127\./)],
          },
        ],
        stillInState: [],
        inNoState: [],
        leftovers: [],
      });
      expect(readdirSync(source).sort()).toEqual([".rehearsal", "cdktf.json", "main.js", "node_modules"]);
      expect(rehearsals(source)).toEqual([keptRun]);
      expect(processesOf(dead)).toEqual([]);
    });

    it("prints Terraform's own lines with --verbose", () => {
      expect(kept.lines).toContain("aws_vpc.Vpc (Vpc): Creating...");
    });

    it("keeps the other rehearsal running on request, prints how to reach it, and destroys it on Ctrl-C", async () => {
      const { child, lines } = kept;
      const told = (word: string) => lines.find((line) => line.startsWith(`  ${word} `))?.trim() ?? "";
      const shell = (text: string) =>
        spawnSync("bash", ["-c", text], { env: { ...process.env, AWS_PROFILE: "x" } });

      const state = shell(`${told("source")}; ${told("cd")}; ${told("terraform")}; env | grep ^AWS_`);
      const hostname = shell(`${told("small-machine").replace(/^small-machine +/, "")} hostname`);
      const last = lines.at(-1);
      child.kill("SIGINT");
      const [code] = await once(child, "exit");

      const printed = state.stdout.toString().split("\n");
      expect(printed).toContain("aws_instance.Machine");
      // the user's profile is gone, and nothing points to the real AWS
      expect(printed.filter((line) => line.startsWith("AWS_")).sort()).toEqual(
        Object.entries(WITHOUT_AWS)
          .map((variable) => variable.join("="))
          .sort(),
      );
      expect(last).toBe(
        `To destroy everything and remove its files, press Ctrl-C here, or run: kill ${child.pid}`,
      );
      expect(told("npx cdktf-mesos deploy")).toBe("npx cdktf-mesos deploy small");
      expect(hostname.stdout.toString()).toMatch(/^i-\w+\n$/);
      expect({ code, end: lines.slice(-2) }).toEqual({
        code: 0,
        end: ["every state is empty", NOTHING_LEFT],
      });
      expect(rehearsals(source)).toEqual([]);
    });
  });

  it("says why a deployment failed, and leaves nothing either", async () => {
    const source = join(directory, "failing");
    writeSmallProject(source, 'throw new Error("this app has a reason to fail");\n');

    const { report, lines } = await play(source);

    expect(report).toMatchObject({ success: false, services: [], leftovers: [] });
    expect(report.steps.map(({ step, asTold }) => [step, asTold])).toEqual([["deploy", false]]);
    expect(lines.find((line) => line.includes("failed with exit code"))).toBe(
      "cdktf-mesos deploy failed with exit code 1",
    );
    expect(lines.join("\n")).toContain("this app has a reason to fail");
    expect(lines.at(-1)).toBe(NOTHING_LEFT);
    expect(rehearsals(source)).toEqual([]);
  });

  it("fails when an injected fault does not have the expected effect", async () => {
    const source = join(directory, "well");
    writeSmallProject(source);
    const lines: string[] = [];
    const fault = {
      name: "imagined",
      description: "nothing",
      outcome: "fails",
      texts: ["said by nobody"],
    } as const;

    const report = await rehearse({ source, stacks: ["small"], fault, print: (line) => lines.push(line) });

    expect(report).toMatchObject({ success: false, fault: "imagined" });
    expect(report.steps).toMatchObject([{ step: "deploy with imagined", asTold: false }]);
    expect(lines).toEqual(
      expect.arrayContaining([
        "The fault imagined: nothing. The deployment must fail.",
        "cdktf-mesos deploy succeeded, which was not expected",
        "it did not print: said by nobody",
        "running tasks: 1",
        "machines in no Terraform state: none",
        NOTHING_LEFT,
      ]),
    );
  });
});
