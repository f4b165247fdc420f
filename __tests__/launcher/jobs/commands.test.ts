import { jobFile, readJob } from "../../../machines/launcher/jobs/job-files";
import { generationAt } from "../../../machines/protocol/generation";
import type { Command } from "../../../machines/launcher/commands/command";
import { COMMANDS } from "../../../machines/launcher/commands";
import { labelOf, type TaskInfo } from "../../../machines/runtime/model/definition";
import { refusalsFile } from "../../../machines/launcher/protection/refusals";
import { logText } from "../../../machines/protocol/requests/logs";
import { sha256 } from "../../../lib/contracts/hash";
import {
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
  jobRecord,
  jobSettings,
  specOf,
} from "../support/mesos-state";
import { simpleCalendar } from "../support/simple-calendar";
import { TestHost } from "../support/test-host";

const GENERATION = "20261224030000";
const START = Date.UTC(2026, 11, 24, 3) / 1000;
const TIME = "20261224030001";
const RUN = `job-1-${TIME}`;

let host: TestHost;
beforeEach(() => {
  host = new TestHost();
  host.processes.run = async (program, args) =>
    program === "systemd-analyze" ? simpleCalendar(args) : { code: 0, stdout: "", stderr: "" };
});

const run = (name: string, ...args: string[]) => host.run(name, COMMANDS[name] as Command, args);
const file = (kind: string) => `${host.paths.jobs}/job.${kind}`;
const uploadOf = (settings: string) => JSON.stringify(specOf({ name: "job", job: jobSettings(settings) }));

function install(settings = "1 100 60 UTC") {
  host.files.put("/upload/job.json", `${uploadOf(settings)}\n`);
  return run("install-job", "job", "/upload/job.json", GENERATION);
}

/** Writes the record. Each run has its task, its state, and the seconds after the start at which it ended. */
function record(...runs: [task: string, state: string, ended?: number, message?: string][]): void {
  const hash = readJob(host, "job")?.hash;
  const lines = runs.map(([task, state, ended, message = ""]) =>
    [
      task,
      `TASK_${state}`,
      START,
      ended === undefined ? 0 : START + ended,
      hash,
      "A-1",
      "F-1",
      `${message}\n`,
    ].join("\t"),
  );
  host.files.put(file("runs"), lines.join(""));
}

/** Gives each run this standard error. */
function serveOutput(text: string): void {
  host.mesos.read = async (_, path) => {
    const content = path.includes("/stderr&") ? text : "";
    const [offset = 0, length = 0] = ["offset", "length"].map((key) =>
      Number(new URLSearchParams(path).get(key)),
    );
    return JSON.stringify(
      offset < 0 ? { offset: content.length } : { data: content.slice(offset, offset + length) },
    );
  };
}

it.each([
  ["install-job job file 2026", 1, "install-job: a generation is a time like 20261224020000, got 2026"],
  ["remove-job", 2, "usage: remove-job JOB | --unit"],
  ["remove-job ../job", 1, "remove-job: a task's name is a DNS label, got '../job'"],
  ["run-job job", 1, "run-job: this master has no job job; deploy it first"],
])("%s is refused", async (line, code, message) => {
  const [name = "", ...args] = line.split(" ");

  expect(await run(name, ...args)).toEqual({ code, stdout: "", stderr: `${message}\n` });
});

describe("install-job", () => {
  it("writes its files in the stored format, and has the launcher read them", async () => {
    const settings = "2 100 60 UTC hourly";
    const hash = sha256(`${GENERATION} ${sha256(uploadOf(settings))}\n`);
    host.files.put(`${host.paths.run}/jobs/job/refusal`, "1 no\n");

    const { code, stderr } = await install(settings);

    expect([code, stderr.split("\n")[0]]).toEqual([
      0,
      "install-job: job is due next at 2026-12-24 04:00:00 UTC",
    ]);
    expect(host.files.read(file("job"))).toBe(jobRecord(hash, START, settings));
    expect(labelOf(JSON.parse(host.files.read(file("json")) ?? "") as TaskInfo, "definition")).toBe(hash);
    expect([host.files.modes.get(file("json")), host.reloaded]).toEqual([0o600, ["job"]]);
    expect(host.files.list(`${host.paths.run}/jobs/job`)).toEqual([]);
  });

  it("announces no run of a schedule that stays stopped", async () => {
    host.files.put("/upload/job.json", uploadOf("2 100 60 UTC hourly"));

    const { code, stderr } = await run("install-job", "job", "/upload/job.json", GENERATION, "--no-start");

    expect([code, host.files.exists(jobFile(host, "job", "stopped"))]).toEqual([0, true]);
    expect(stderr).not.toContain("is due");
  });

  describe("lets a schedule count from the deploy by its own clock", () => {
    async function declaredAt(planned: number, clock: number): Promise<number> {
      host.files.put("/upload/job.json", uploadOf("1 100 60 UTC"));
      await run("install-job", "job", "/upload/job.json", `${generationAt(planned)}`, `--clock=${clock}`);
      return readJob(host, "job")?.declaredAt ?? NaN;
    }

    it.each([
      ["fast", 86400],
      ["slow", -86400],
      ["right", 0],
    ])("if the computer's clock is %s", async (_, ahead) => {
      expect(await declaredAt(START + ahead - 30, START + ahead)).toBe(START - 30);
    });

    it("but never from the future, as when a right clock gives a new master the job of a fast one", async () => {
      expect(await declaredAt(START + 86400, START)).toBe(START);
    });

    it("and keeps that time when another computer repairs the job", async () => {
      await declaredAt(START - 30, START);

      expect(await declaredAt(START - 30, START + 86400)).toBe(START - 30);
    });
  });

  it.each<[string, () => unknown, string]>([
    ["UTC", () => host.install(definitionOf(`job-1-${GENERATION}`)), "job is a service on this cluster"],
    [
      "UTC hourly",
      () => (host.processes.run = new TestHost().processes.run),
      "a schedule needs systemd-analyze",
    ],
    [
      "Europe hourly",
      () => host.files.put("/usr/share/zoneinfo/Europe/Berlin", ""),
      "'timeZone' must be known",
    ],
    ["Mars hourly", () => undefined, "'timeZone' must be known"],
    ["UTC at noon", () => undefined, 'like "Mon..Fri 03:00", got "at noon"'],
  ])("refuses %s if it cannot work", async (settings, prepare, message) => {
    prepare();

    expect(await install(`1 100 60 ${settings}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(message),
    });
    expect(host.files.list(host.paths.jobs)).toEqual([]);
  });
});

describe("remove-job", () => {
  beforeEach(async () => {
    await install();
    record([RUN, "RUNNING"]);
    host.files.put(`${host.paths.run}/jobs/metrics`, "\n");
  });

  it("ends the run, and leaves nothing", async () => {
    host.state = masterState([frameworkJson("F-1", taskJson(RUN))]);

    expect(await run("remove-job", "job")).toEqual({
      code: 0,
      stdout: "",
      stderr: "remove-job: job is removed\n",
    });
    expect([host.tornDown, host.files.list(host.paths.jobs)]).toEqual([["F-1"], []]);
    expect(host.files.exists(`${host.paths.run}/jobs`)).toBe(false);
  });

  it("keeps the definition for the next try if no leader answers", async () => {
    host.state = undefined;

    expect(await run("remove-job", "job")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("starts no more runs here"),
    });
    expect(host.files.list(host.paths.jobs)).toEqual(["job.json", "job.runs"]);
  });

  it("with --unit, removes only the metrics", async () => {
    host.files.put(`${host.paths.root}/etc/assets`, "/ui/assets/cdktf-mesos-jobs\n");
    host.files.put("/ui/assets/cdktf-mesos-jobs", "");

    expect((await run("remove-job", "--unit")).code).toBe(0);
    expect([host.files.list("/ui/assets"), host.files.exists(file("job"))]).toEqual([[], true]);
  });
});

describe("run-job", () => {
  const [earlier, now] = ["20261224025950", TIME];

  it.each<[string, string[], string | undefined, string]>([
    ["asks for the next second", [], "FINISHED", now],
    ["takes the time of another master", ["20261224030005"], undefined, "20261224030005"],
    ["once: takes a success", ["once"], "FINISHED", earlier],
    ["once: takes a run that goes on", ["once"], "RUNNING", earlier],
    ["once: takes a run that gets another try", ["once"], "DROPPED", earlier],
    ["once: takes a run that has not begun", ["once"], undefined, earlier],
    ["once: does not take a failure", ["once"], "FAILED", now],
  ])("%s", async (_, args, state, time) => {
    await install();
    host.files.put(file("asked"), `${earlier}\n`);
    if (state !== undefined) record([`job-1-${earlier}`, state, state === "RUNNING" ? undefined : 0]);

    expect((await run("run-job", "job", ...args)).stdout).toBe(`${time}\n`);
    expect([host.files.read(file("asked")), host.reloaded]).toEqual([`${time}\n`, ["job", "job"]]);
  });
});

describe("wait-run", () => {
  const linesOf = (stderr: string) => stderr.trim().replaceAll("wait-run: ", "").split("\n");
  beforeEach(async () => {
    await install("2 100 60 UTC");
    await run("run-job", "job");
  });

  it("follows the tries of a run until one succeeds", async () => {
    serveOutput("working");
    host.clock.after(2, () => record([RUN, "FAILED", 2, "no"]));
    host.clock.after(15, () => record([`job-2-${TIME}`, "FINISHED", 15], [RUN, "FAILED", 2, "no"]));

    const { code, stdout, stderr } = await run("wait-run", "job", TIME);

    expect([code, stdout]).toEqual([0, "job-1 stderr | working\njob-2 stderr | working\n"]);
    expect(linesOf(stderr)).toEqual([
      `${RUN} is TASK_FAILED after 2 s: no`,
      "job is tried again",
      `job-2-${TIME} is TASK_FINISHED after 15 s`,
    ]);
  });

  it("fails when the run has no try left", async () => {
    record([`job-2-${TIME}`, "KILLED", 100, "(REASON_MAX_COMPLETION_TIME_REACHED)"]);

    expect(linesOf((await run("wait-run", "job", TIME)).stderr)).toEqual([
      `job-2-${TIME} was ended at its time limit, after 100 s; if it needs longer, raise 'timeLimitSec'`,
      "job has failed",
    ]);
  });

  it("names the dropped connections of a job that has failed", async () => {
    record([`job-2-${TIME}`, "FAILED", 5, "no"]);
    const refusals = [true, false].map((isDropped) => ({ service: "job", text: `${isDropped}`, isDropped }));
    host.files.put(`${host.paths.run}/refusals.json`, JSON.stringify(refusals));

    expect(linesOf((await run("wait-run", "job", TIME)).stderr).slice(1)).toEqual(["true", "job has failed"]);
  });

  it("fails with the reason when the masters have given the run up", async () => {
    host.files.put(`${host.paths.run}/jobs/job/refusal`, `${START} no agent has capacity for it\n`);

    expect(linesOf((await run("wait-run", "job", TIME)).stderr)).toEqual([
      "job waits: no agent has capacity for it",
      "job has not started within its 'startTimeoutSec': no agent has capacity for it",
    ]);
    expect(host.clock.elapsed()).toBeGreaterThan(60);
  });

  it("waits for an earlier run for however long, until the job is removed", async () => {
    record(["job-1-20261224020000", "RUNNING"]);
    host.clock.after(200, () => host.files.remove(file("job")));

    expect(linesOf((await run("wait-run", "job", TIME)).stderr)).toEqual([
      "job waits: job-1-20261224020000 must end first",
      "job was removed",
    ]);
  });
});

describe("job-log", () => {
  /** Standard error of a run that a real Mesos has ended at its time limit, shortened, with lines of the job in between. */
  const STDERR = `Marked '/' as rslave
Overwriting environment variable 'LIBPROCESS_IP'
I20261226 11:17:23.330814     8 exec.cpp:164] Version: 1.11.0
I20261226 11:17:23.487120     5 executor.cpp:740] Forked command at 12
Preparing rootfs at '/var/lib/mesos/agent/provisioner/containers/048fa77d/backends/copy/rootfses/62de3efc'
Changing root to /var/lib/mesos/agent/provisioner/containers/048fa77d/backends/copy/rootfses/62de3efc
[
  "of the job"
]
50 %I20261226 11:17:33.427227     7 executor.cpp:956] Sending SIGTERM to process tree at pid 12
I20261226 11:17:33.441838     7 executor.cpp:969] Sent SIGTERM to the following process trees:
[ 
-+- 12 /bin/bash -c sleep 600
 \\--- 38 sleep 600
]
terminated
I20261226 11:17:34.478781    11 process.cpp:935] Stopped the socket accept loop
`;

  it("leaves out the lines of Mesos' executor", async () => {
    await install();
    record([RUN, "KILLED", 10], ["job-1-20261224020000", "FINISHED", 0]);
    serveOutput(STDERR);
    const own = ["[", '  "of the job"', "]", "50 %", "terminated"].map((line) => `job-1 stderr | ${line}\n`);

    expect(
      (await host.request("job-log", { job: "job", lines: 50, runs: 1 })).events.map(logText).join(""),
    ).toBe(`${own.join("")}${RUN} is TASK_KILLED after 10 s\n`);
  });

  it("follows new runs until its input ends", async () => {
    await install();
    host.clock.after(2, () => record([RUN, "RUNNING"]));
    host.clock.after(5, () => record([RUN, "FINISHED", 5]));

    const { events } = await host.request(
      "job-log",
      { job: "job", lines: 5, runs: 1, follow: true },
      { openSec: 10 },
    );
    const stdout = events.map(logText).join("");

    expect(stdout).toBe(`job has not run yet\n${RUN} is TASK_RUNNING\n${RUN} is TASK_FINISHED after 5 s\n`);
  });
});

describe("the request jobs", () => {
  it("prints an empty list without jobs", async () => {
    expect((await host.request("jobs", {})).result).toEqual([]);
  });

  it("reports a job as failed and late while no launcher runs", async () => {
    await install("1 100 60 UTC hourly");
    const message = "Command exited with status 7";
    record([RUN, "FAILED", 9, message], ["job-1-20261224020000", "FINISHED", 1]);
    host.files.put(`${host.paths.run}/jobs/waits`, "no leading master answers\n");
    await host.clock.pass(4000);

    expect((await host.request("jobs", {})).result).toEqual([
      {
        job: "job",
        schedule: "hourly",
        timeZone: "UTC",
        next: START + 3600,
        failed: true,
        late: true,
        waits: "no leading master answers",
        succeeded: START + 1,
        last: {
          task: RUN,
          state: "TASK_FAILED",
          began: START,
          ended: START + 9,
          seconds: 9,
          message,
          exitCode: 7,
        },
      },
    ]);
  });

  it("lists the refused connections of the job alone", async () => {
    await install();
    const refusals = ["web", "job"].map((service) => ({ service, text: `${service} tried db:5432` }));
    host.files.put(refusalsFile(host), JSON.stringify(refusals));

    expect((await host.request("jobs", {})).result).toMatchObject([{ refused: ["job tried db:5432"] }]);
  });

  it("reports for how long a lost agent holds a job up", async () => {
    await install("2 100 60 UTC");
    record([RUN, "UNREACHABLE", 0]);

    expect((await host.request("jobs", {})).result).toMatchObject([
      { schedule: null, timeZone: null, waits: "its lost agent may still have the last run, for 100 s more" },
    ]);
  });
});
