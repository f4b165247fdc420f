import { Testing } from "cdktf";

import { MesosJob, type MesosJobProps, MesosTask, type MesosTaskProps } from "../../lib";
import { definitionsOf, sentSpec } from "../support/connecting";
import { importedCluster, testStack, warningsOf } from "../support/stacks";
import type { Block } from "../support/template";
import { readTemplate } from "../support/terraform-template";

/** The null resources of a job and a task, by their ids without the hash. */
function declare(job: Partial<MesosJobProps>, task: Partial<MesosTaskProps> = {}): Record<string, Block> {
  const stack = testStack();
  const cluster = importedCluster(stack, { agentCount: 1, agentResources: { cpus: 2, memoryMiB: 4096 } });
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "app:2", ports: [80], ...task });
  new MesosJob(stack, "Job", { cluster, jobName: "migrate", image: "app:2", ...job });
  const { resource } = JSON.parse(Testing.synth(stack, true)) as Block;
  const all = Object.entries<Block>(resource.null_resource as Block);
  return Object.fromEntries(all.map(([id, block]) => [id.replace(/_[0-9A-F]{8}$/, ""), block]));
}

const NIGHTLY = { schedule: "03:00", timeZone: "Europe/Berlin" };

describe("MesosJob", () => {
  it("gives the launchers its schedule, and the agent its time limit", () => {
    const { Job, Job_Run } = declare({ ...NIGHTLY, tries: 2, timeLimitSec: 90 });

    expect(sentSpec(Job).spec?.job).toEqual({
      tries: 2,
      timeLimitSec: 90,
      startTimeoutSec: 600,
      timeZone: "Europe/Berlin",
      schedule: "03:00",
    });
    expect(JSON.parse(readTemplate(definitionsOf(Job)))).toMatchObject({
      task_id: { value: "migrate" },
      max_completion_time: { nanoseconds: 90e9 },
    });
    expect(Job_Run).toBeUndefined();
  });

  it("runs before a task that names it, and again only if its definition changes", () => {
    const { Web, Job_Run, Job_Version } = declare({}, { startAfterJobs: ["migrate"] });

    expect(Web.depends_on).toContainEqual(expect.stringContaining("Job_Run"));
    expect(Web.triggers).toEqual(declare({}).Web.triggers);
    expect(Job_Run.triggers).toEqual({ version: expect.stringContaining("Job_Version") as string });
    expect(Object.keys(Job_Version.triggers as object)).toEqual(["generation", "spec"]);
  });

  it.each(["daily", "*:0/15", "Sat,Sun 10:00:30", "*-*~01 03:00", "2027-01-01 00:00", "Mon"])(
    "accepts the schedule %s",
    (schedule) => {
      expect(declare({ schedule, timeZone: "Asia/Kolkata" }).Job).toBeDefined();
    },
  );

  it.each([
    ["0 3 * * 7", "Sun *-*-* 03:00"],
    ["@daily", "*-*-* 00:00"],
    ["@weekly", "Sun *-*-* 00:00"],
    ["*/20 8-10 * * Fri-Sun", "Fri,Sat,Sun *-*-* 08,09,10:00,20,40"],
    ["30  4 1,15 jan-feb *", "*-01,02-01,15 04:30"],
    ["* * * * 0-6", "*-*-* *:*"],
    ["0 3 30 2 *", "*-02-30 03:00"],
    ["0 3 29 2 *", "*-02-29 03:00"],
    ["0 3 31 2,3 *", "*-02,03-31 03:00"],
  ])("gives the launchers %j of cron as %j", (schedule, event) => {
    const { Job } = declare({ schedule, timeZone: "UTC" });

    expect(sentSpec(Job).spec?.job?.schedule).toBe(event);
  });

  it.each<[string, unknown[]]>([
    ...["0 3 30 2 *", "0 3 31 4,6,9,11 *", "0 3 30 2 */2", "Mon 02-30", "2027-02-29 03:00"].map(
      (schedule): [string, unknown[]] => [
        schedule,
        [expect.stringMatching(/matches no day, so it starts no runs; .* choose a day that the month has/)],
      ],
    ),
    ["Mon 2027-01-01", [expect.stringContaining("2027-01-01 is a Friday, so correct or remove the day")]],
    [
      "2020..2021-*~1 03:00",
      [expect.stringContaining("whose last day was 2021-12-31, so it starts no more runs")],
    ],
    ["2020/4-02-29 03:00", []],
  ])("warns of %j only if it is never due", (schedule, warnings) => {
    const stack = testStack();
    const cluster = importedCluster(stack, { agentCount: 1 });
    new MesosJob(stack, "Job", { cluster, jobName: "once", image: "app:2", schedule, timeZone: "UTC" });

    expect(warningsOf(stack).filter((warning) => warning.includes("'schedule'"))).toEqual(warnings);
  });

  it.each<[string, Partial<MesosJobProps>, Partial<MesosTaskProps>?]>([
    ["must have the five fields of cron", { ...NIGHTLY, schedule: "0 0 3 * * *" }],
    ["or one of @hourly", { ...NIGHTLY, schedule: "@reboot" }],
    ["must have hours from 0 to 23", { ...NIGHTLY, schedule: "0 24 * * *" }],
    ["must have minutes from 0 to 59", { ...NIGHTLY, schedule: "*/90 * * * *" }],
    ['got "*-02~30"; "~" counts from the end of the month', { ...NIGHTLY, schedule: "*-02~30" }],
    ['got "*-31-12"; write a date as year-month-day', { ...NIGHTLY, schedule: "*-31-12" }],
    ['got "*-*-32"; write a date as year-month-day', { ...NIGHTLY, schedule: "*-*-32" }],
    ['got "24:00"; write a step like', { ...NIGHTLY, schedule: "24:00" }],
    ["days of the week, as cron runs on either", { ...NIGHTLY, schedule: "0 3 30 2 Mon" }],
    ["as cron runs on either", { ...NIGHTLY, schedule: "0 3 1 * Mon" }],
    [
      'got "Sun..Thu 07:30"; replace "Sun..Thu" with "Sun,Mon..Thu"',
      { ...NIGHTLY, schedule: "Sun..Thu 07:30" },
    ],
    ['got "22..06:00"; replace "22..06" with "22..23,0..6"', { ...NIGHTLY, schedule: "22..06:00" }],
    ["must have steps that stay within the minutes", { ...NIGHTLY, schedule: "*:0/60" }],
    ['got "PST"; give a name like', { ...NIGHTLY, timeZone: "PST" }],
    ['got "asia/kolkata"; write "Asia/Kolkata"', { ...NIGHTLY, timeZone: "asia/kolkata" }],
    [`without a time zone, or a line of cron, got "03:00 UTC"`, { ...NIGHTLY, schedule: "03:00 UTC" }],
    ["'timeZone' must be the time zone of the schedule, got nothing", { schedule: "03:00" }],
    ['got "europe/berlin"; write "Europe/Berlin"', { ...NIGHTLY, timeZone: "europe/berlin" }],
    ["must have hours from 0 to 23", { ...NIGHTLY, schedule: "25:00" }],
    ['replace "*/15" with "0/15"', { ...NIGHTLY, schedule: "*:*/15" }],
    ["must be a calendar event", { ...NIGHTLY, schedule: "*~03-01" }],
    ["ranges that end after they begin", { ...NIGHTLY, schedule: "0 22-6 * * *" }],
    ['got "Etc/Utc"; write "Etc/UTC"', { ...NIGHTLY, timeZone: "Etc/Utc" }],
    ['write "Asia/Ho_Chi_Minh"', { ...NIGHTLY, timeZone: "Asia/Ho_chi_minh" }],
    ['got "US/Pacific-New"; give a name', { ...NIGHTLY, timeZone: "US/Pacific-New" }],
    ["got a list with a construct", {}, { startAfterJobs: [testStack() as unknown as string] }],
    ["'timeZone' must come with a 'schedule'", { timeZone: "UTC" }],
    [`'jobName' must be unique on the cluster, got "web" again`, { jobName: "web" }],
    ["'memoryMiB' must be at most 4064", { memoryMiB: 5000 }],
    ["'replicas' is not a property", { replicas: 2 } as Partial<MesosJobProps>],
    ["'links.restartAfter' must be false", { links: [{ taskName: "web", port: 80, restartAfter: true }] }],
    ["with 'runOnDeploy' if it has a schedule", NIGHTLY, { startAfterJobs: ["migrate"] }],
    [
      "got web → migrate → web",
      { links: [{ taskName: "web", port: 80, startAfter: true }] },
      { startAfterJobs: ["migrate"] },
    ],
  ])("refuses with: %s", (...[message, job, task]) => {
    expect(() => declare(job, task)).toThrow(message);
  });
});
