import type { Job } from "../../../machines/launcher/jobs/job-files";
import {
  dueNow,
  type Plan,
  planOf,
  scheduleBase,
  withoutNeedlessTries,
} from "../../../machines/launcher/jobs/plan";
import {
  describeRun,
  lineOf,
  oneLine,
  parseRuns,
  type Run,
  runId,
  runsIn,
  succeededAt,
  withRun,
} from "../../../machines/launcher/jobs/runs";
import { LABELS } from "../../../machines/runtime/model/definition";
import { parseTaskId } from "../../../machines/runtime/model/ids";
import type { StatusV1, TaskV1 } from "../../../machines/runtime/model/mesos-json";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";

/** Midnight of the day of all runs, in seconds since 1970. Other times are seconds after it. */
const DAY = Date.UTC(2027, 0, 1) / 1000;
const HOUR = 3600;

/** News for the record: the try and the time of a run, its state, and when it began and ended. */
type News = readonly [id: string, state: string, began: number, ended?: number, message?: string];

interface Case {
  readonly runs?: readonly News[];
  readonly tries?: number;
  readonly asked?: number;
  readonly hash?: string;
}

function recordOf(news: readonly News[]): readonly Run[] {
  const lines = news.map(([id, state, from, to, message = ""]) =>
    [
      `job-${id}`,
      `TASK_${state}`,
      DAY + from,
      to === undefined ? 0 : DAY + to,
      "hash",
      "S1",
      "F1",
      message,
    ].join("\t"),
  );
  return parseRuns(lines.join("\n")).reduce<readonly Run[]>(withRun, []);
}

function jobOf({ runs = [], tries = 1, asked = 0, hash = "hash" }: Case): Job {
  const settings = { tries, timeLimitSec: 100, startTimeoutSec: 600, timeZone: "UTC", schedule: "03:00" };
  return { ...settings, name: "job", hash, declaredAt: DAY, asked, runs: recordOf(runs) };
}

describe("the next run of a job that is due at 03:00, with a time limit of 100 s", () => {
  const [today, tomorrow] = ["20270101030000", "1-20270102030000 97200"];
  const [began, ended] = [3 * HOUR, 3 * HOUR + 20];

  it.each<[string, Case, string]>([
    ["makes up for a missed time", {}, `1-${today} ${began}`],
    [
      "is tomorrow's, also if the agent's clock is behind",
      { runs: [[`1-${today}`, "FINISHED", began - 2, began - 1]] },
      tomorrow,
    ],
    [
      "is not a second try by default",
      { runs: [[`1-${today}`, "FAILED", began, ended]] },
      `${tomorrow} failed`,
    ],
    [
      "is another try, later each time",
      { tries: 3, runs: [[`2-${today}`, "FAILED", began, ended]] },
      `3-${today} ${ended + 20}`,
    ],
    [
      "is at most five minutes later",
      { tries: 100, runs: [[`99-${today}`, "FAILED", began, ended]] },
      `100-${today} ${ended + 300}`,
    ],
    [
      "is not a try of another definition",
      { tries: 3, hash: "new", runs: [[`1-${today}`, "FAILED", began, ended]] },
      `${tomorrow} failed`,
    ],
    [
      "does not happen after a refusal of Mesos",
      { tries: 3, runs: [[`1-${today}`, "ERROR", began, ended]] },
      `${tomorrow} failed`,
    ],
    [
      "is an extra try if the image was missing",
      { runs: [[`1-${today}`, "FAILED", began, ended, "(REASON_CONTAINER_LAUNCH_FAILED)"]] },
      `2-${today} ${ended + 10}`,
    ],
    [
      "waits for the time limit of a run on a lost agent",
      { tries: 2, runs: [[`1-${today}`, "UNREACHABLE", began, ended]] },
      `2-${today} ${began + 110}`,
    ],
    [
      "also waits for the pull if that run had not begun",
      { tries: 2, runs: [[`1-${today}`, "UNREACHABLE_EARLY", began, ended]] },
      `2-${today} ${ended + 710}`,
    ],
    [
      "does not happen if that agent reports a success after all",
      {
        tries: 2,
        runs: [
          [`1-${today}`, "UNREACHABLE", began, ended],
          [`1-${today}`, "FINISHED", began, ended],
        ],
      },
      tomorrow,
    ],
    [
      "does not depend on the order of the news",
      {
        tries: 3,
        runs: [
          [`2-${today}`, "FINISHED", began, ended],
          [`2-${today}`, "RUNNING", began],
          [`1-${today}`, "FAILED", began, began],
        ],
      },
      tomorrow,
    ],
    ["is one that somebody has asked for", { asked: 20270101035900 }, `1-20270101035900 ${4 * HOUR - 61}`],
    ["is not one that was given up", { asked: 20270101034000 }, `1-${today} ${began}`],
  ])("%s", (_, given, expected) => {
    const job = jobOf(given);
    const scheduled = DAY + began + (scheduleBase(job) < DAY + began ? 0 : 24 * HOUR);

    const { due, hasFailed } = planOf(job, scheduled, DAY + 4 * HOUR, DEFAULT_PERIODS);

    expect(`${due?.task.id} ${(due?.at ?? 0) - DAY}${hasFailed ? " failed" : ""}`).toBe(`job-${expected}`);
  });
});

const [FIRST, SECOND] = ["1-20270101000100", "2-20270101000100"];

describe("a job without a schedule, whose run was asked for at 60 s,", () => {
  const planAt = (now: number, given: Case): Plan =>
    planOf(jobOf({ asked: 20270101000100, ...given }), undefined, DAY + now, DEFAULT_PERIODS);
  const EARLIER = "1-20270101000000";

  // prettier-ignore
  it.each<[string, number, Case, string | undefined]>([
    ["starts nothing before that", 58, {}, undefined],
    ["starts it a second early", 59, {}, FIRST],
    ["starts it until its start timeout", 660, {}, FIRST],
    ["gives it up after that", 661, {}, undefined],
    ["does not repeat it", 100, { runs: [[FIRST, "FINISHED", 60, 70]] }, undefined],
    ["does not repeat it if its end is unknown", 100, { tries: 2, runs: [[FIRST, "UNKNOWN", 60, 70]] }, undefined],
    ["does not try again while it runs", 100, { tries: 2, runs: [[FIRST, "RUNNING", 60]] }, undefined],
    ["tries again if it has not reached its agent", 100, { runs: [[FIRST, "DROPPED", 60, 70]] }, SECOND],
    ["tries again if it was killed during its launch", 100, { runs: [[FIRST, "KILLED", 60, 70, "(REASON_TASK_KILLED_DURING_LAUNCH)"]] }, SECOND],
    ["starts nothing while an earlier run goes on", 100, { runs: [[EARLIER, "RUNNING", 0]] }, undefined],
    ["starts nothing while a lost agent may still have an earlier run", 101, { runs: [[EARLIER, "UNREACHABLE", 0, 30]] }, undefined],
    ["leaves a gap after an earlier run", 1001, { runs: [[EARLIER, "FINISHED", 0, 1000]] }, undefined],
    ["starts it after a long earlier run", 1002, { runs: [[EARLIER, "FINISHED", 0, 1000]] }, FIRST],
  ])("%s", (_, now, given, expected) => {
    expect(dueNow(planAt(now, given), DAY + now)?.task.id).toBe(expected && `job-${expected}`);
  });

  it("keeps that run for as long as an earlier one continues, and is not late", () => {
    const plan = planAt(1000, { runs: [[EARLIER, "RUNNING", 0]] });

    expect(plan).toMatchObject({ due: { at: DAY + 1002 }, isLate: false, hasFailed: false });
    expect(dueNow(plan, DAY + 2000)).toBeUndefined();
  });

  it.each([
    [359, false],
    [360, true],
    [661, false],
  ])("is late at %i s: %s", (now, isLate) => {
    expect(planAt(now, {}).isLate).toBe(isLate);
  });
});

describe("a record", () => {
  // prettier-ignore
  it.each<[string, News, News, boolean]>([
    ["takes the start of a run", [FIRST, "STAGING", 1], [FIRST, "RUNNING", 2], true],
    ["takes the end of a run", [FIRST, "RUNNING", 1], [FIRST, "FAILED", 1, 2], true],
    ["ignores the same state", [FIRST, "RUNNING", 1], [FIRST, "RUNNING", 2], false],
    ["never goes back to staging", [FIRST, "RUNNING", 1], [FIRST, "STAGING", 2], false],
    ["never revives a run", [FIRST, "GONE", 1, 2], [FIRST, "RUNNING", 1], false],
    ["keeps an end that an agent has reported", [FIRST, "FINISHED", 1, 2], [FIRST, "KILLED", 1, 3], false],
    ["corrects an end that it has only assumed", [FIRST, "DROPPED", 1, 2], [FIRST, "FINISHED", 1, 3], true],
    ["keeps the time of such an end", [FIRST, "GONE", 1, 2], [FIRST, "GONE", 1, 3], false],
  ])("%s", (_, known, news, isTaken) => {
    expect(recordOf([known, news])).toEqual(recordOf([isTaken ? news : known]));
  });

  it("has the newest run first, and knows the last success", () => {
    const [older, newer] = ["3-20270101000000", "1-20270101000200"];
    const record = recordOf([
      [FIRST, "RUNNING", 3],
      [newer, "FAILED", 7, 8],
      [older, "FINISHED", 1, 2],
      [SECOND, "FAILED", 5, 6],
      [FIRST, "FAILED", 3, 4],
    ]);

    expect(record.map(({ task }) => task.id.slice("job-".length))).toEqual([newer, SECOND, FIRST, older]);
    expect([succeededAt(record), succeededAt([])]).toEqual([DAY + 2, 0]);
  });

  it("skips damaged lines, and fills in missing fields", () => {
    const task = runId("job", 1, 20270101000100);
    const lines = [
      `job-${FIRST}\tTASK_FAILED\t5`,
      "job\tTASK_FAILED\t5\t7",
      `job-${FIRST}\tTASK_FAILED\t5\t7`,
    ];

    expect(parseRuns(lines.join("\n"))).toEqual([
      { task, state: "TASK_FAILED", began: 5, ended: 7, hash: "-", agent: "-", framework: "-", message: "" },
    ]);
  });

  it("has a message in one short line", () => {
    expect(oneLine(`a\r\n\t${"b".repeat(600)}`)).toBe(`a ${"b".repeat(498)}`);
  });

  // prettier-ignore
  it.each<[News, string]>([
    [[FIRST, "RUNNING", 1], "is TASK_RUNNING"],
    [[FIRST, "FINISHED", 1, 4], "is TASK_FINISHED after 3 s"],
    [[FIRST, "FAILED", 1, 4, "no image"], "is TASK_FAILED after 3 s: no image"],
    [[FIRST, "FAILED", 1, 4, "(REASON_MAX_COMPLETION_TIME_REACHED)"], "was ended at its time limit, after 3 s; if it needs longer, raise 'timeLimitSec'"],
  ])("describes %j", (news, words) => {
    expect(recordOf([news]).map(describeRun)).toEqual([`job-${FIRST} ${words}`]);
  });

  it.each([
    ["DROPPED", "F2", "RUNNING"],
    ["DROPPED", "F1", "DROPPED"],
    ["GONE", "F2", "GONE"],
  ])("after %s in F1, has the same try that runs in %s as %s", (known, framework, expected) => {
    const live = { ...(recordOf([[FIRST, "RUNNING", 5]])[0] as Run), framework };

    expect(withRun(recordOf([[FIRST, known, 1, 2]]), live)[0]?.state).toBe(`TASK_${expected}`);
  });

  // prettier-ignore
  it.each<[string, News, News, number, string[]]>([
    ["forgets a dropped try after a success", [FIRST, "FINISHED", 5, 9], [SECOND, "DROPPED", 2, 2], 2, ["FINISHED"]],
    ["forgets it while an earlier try runs", [FIRST, "RUNNING", 5], [SECOND, "DROPPED", 2, 2], 2, ["RUNNING"]],
    ["forgets it after the failure of the only try", [FIRST, "FAILED", 5, 9], [SECOND, "DROPPED", 2, 2], 1, ["FAILED"]],
    ["keeps it after a failure that has a try left", [FIRST, "FAILED", 1, 2], [SECOND, "DROPPED", 3, 3], 2, ["DROPPED", "FAILED"]],
    ["keeps it after another dropped try", [FIRST, "DROPPED", 1, 2], [SECOND, "DROPPED", 3, 3], 1, ["DROPPED", "DROPPED"]],
    ["keeps a later try that has begun", [FIRST, "FINISHED", 5, 9], [SECOND, "RUNNING", 2], 1, ["RUNNING", "FINISHED"]],
    ["keeps a dropped try of a later run", [FIRST, "FINISHED", 5, 9], ["1-20270102030000", "DROPPED", 2, 2], 1, ["DROPPED", "FINISHED"]],
  ])("%s", (_, first, later, tries, expected) => {
    const record = withoutNeedlessTries(jobOf({ runs: [first, later], tries }), DEFAULT_PERIODS);

    expect(record.map(({ state }) => state)).toEqual(expected.map((state) => `TASK_${state}`));
  });

  it("gets no further try once an earlier one has succeeded after all", () => {
    const job = jobOf({
      runs: [
        [FIRST, "FINISHED", 5, 9],
        [SECOND, "FAILED", 6, 7],
      ],
      tries: 3,
    });

    expect(planOf(job, undefined, DAY + 100, DEFAULT_PERIODS)).toMatchObject({
      due: undefined,
      hasFailed: false,
    });
  });

  it("keeps the last 100 runs", () => {
    const record = recordOf(
      Array.from({ length: 102 }, (_, index) => [`${index + 1}-20270101030000`, "FAILED", 1, 2]),
    );

    expect([record.length, record[0]?.task.number, record[99]?.task.number]).toEqual([100, 102, 3]);
    expect(withRun(record, recordOf([[FIRST, "FAILED", 1, 2]])[0] as Run)).toBe(record);
  });

  it("has the lines of the stored format", () => {
    const text =
      "a-b-2-20270101030000\tTASK_FAILED\t5\t7\th\tS1\tF1\tno (REASON)\na-b-1-20270101030000\tTASK_RUNNING\t5\t0\th\tS1\tF1\t\n";

    expect(parseRuns(text).map(lineOf).join("")).toBe(text);
  });
});

describe("at 99 s, a run in an answer of Mesos", () => {
  const status = (state: string, timestamp: number, more: Partial<StatusV1> = {}): StatusV1 => ({
    task_id: { value: "" },
    state: `TASK_${state}`,
    timestamp,
    ...more,
  });
  const json = (
    statuses: StatusV1[],
    id = `job-${FIRST}`,
    keys: string[] = [LABELS.job, LABELS.definition],
  ): TaskV1 => ({
    task_id: { value: id },
    framework_id: { value: "F1" },
    agent_id: { value: "S1" },
    state: "",
    statuses,
    labels: { labels: keys.map((key) => ({ key, value: "hash" })) },
  });
  const RAN = [status("STARTING", 1), status("RUNNING", 2.5)];
  const MASTER = { source: "SOURCE_MASTER" };

  // prettier-ignore
  it.each<[string, "leader" | "agent", string, StatusV1[], Partial<Run>]>([
    ["is staging without a status", "leader", "tasks", [], { state: "TASK_STAGING", began: 99 }],
    ["has begun when it first ran", "agent", "launched_tasks", RAN, { state: "TASK_RUNNING", began: 2 }],
    ["ends with its last status", "leader", "tasks", [status("STARTING", 1), status("FAILED", 3, { message: "no image", reason: "WHY" })], { state: "TASK_FAILED", began: 1, ended: 3, message: "no image (WHY)" }],
    ["goes on if only the master has ended it", "leader", "completed_tasks", [...RAN, status("KILLED", 3, MASTER)], { state: "TASK_RUNNING", began: 2 }],
    ["is still staging if its agent has never got it", "leader", "completed_tasks", [status("LOST", 3, { source: "SOURCE_AGENT", reason: "REASON_RECONCILIATION" })], { state: "TASK_STAGING", began: 99 }],
    ["ends if the master has refused it", "leader", "completed_tasks", [status("ERROR", 3, MASTER)], { state: "TASK_ERROR", began: 3, ended: 3 }],
    ["was killed if its agent has completed it without an end", "agent", "completed_tasks", RAN, { state: "TASK_KILLED", began: 2, ended: 2 }],
    ["was killed if its agent has terminated it without a status", "agent", "terminated_tasks", [], { state: "TASK_KILLED", began: 99, ended: 99 }],
    ["keeps the end that its agent knows", "agent", "completed_tasks", [...RAN, status("FINISHED", 3)], { state: "TASK_FINISHED", began: 2, ended: 3 }],
  ])("%s", (_, of, list, statuses, expected) => {
    const usual = { task: parseTaskId(`job-${FIRST}`), ended: 0, hash: "hash", agent: "S1", framework: "F1", message: "" };

    expect(runsIn({ [list]: [json(statuses)] }, of, 99)).toEqual([{ ...usual, ...expected }]);
  });

  it("is no service, foreign task or fill, and may lack a hash", () => {
    const others = [
      { ...json([]), labels: undefined },
      json([], "foreign"),
      json([], "job-1-fill-20270101000100"),
    ];

    expect(
      runsIn({ tasks: [...others, json([], undefined, [LABELS.job])], more: undefined }, "leader", 99),
    ).toMatchObject([{ hash: "-" }]);
  });
});
