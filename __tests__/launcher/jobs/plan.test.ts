import { planOf, scheduleBase } from "../../../launcher/jobs/plan";
import { lineOf, parseRuns, type Run, withRun } from "../../../launcher/jobs/runs";
import { DEFAULT_PERIODS } from "../../../launcher/model/periods";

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
    ["is no second try by default", { runs: [[`1-${today}`, "FAILED", began, ended]] }, `${tomorrow} failed`],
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
      "is no try of another definition",
      { tries: 3, hash: "new", runs: [[`1-${today}`, "FAILED", began, ended]] },
      `${tomorrow} failed`,
    ],
    [
      "is none after a refusal of Mesos",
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
      "is none if that agent reports a success after all",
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
  ])("%s", (_, { runs = [], tries = 1, asked = 0, hash = "hash" }, expected) => {
    const settings = { tries, limitSec: 100, startSec: 600, zone: "UTC", schedule: "03:00" };
    const job = { ...settings, name: "job", hash, declaredAt: DAY, asked, runs: recordOf(runs) };
    const scheduled = DAY + began + (scheduleBase(job) < DAY + began ? 0 : 24 * HOUR);

    const { due, hasFailed } = planOf(job, scheduled, DAY + 4 * HOUR, DEFAULT_PERIODS);

    expect(`${due?.task.id} ${(due?.at ?? 0) - DAY}${hasFailed ? " failed" : ""}`).toBe(`job-${expected}`);
  });
});

describe("a record", () => {
  it("keeps the last 100 runs", () => {
    const record = recordOf(
      Array.from({ length: 102 }, (_, index) => [`${index + 1}-20270101030000`, "FAILED", 1, 2]),
    );

    expect([record.length, record[0]?.task.number, record[99]?.task.number]).toEqual([100, 102, 3]);
  });

  it("has the lines of earlier releases", () => {
    const text =
      "a-b-2-20270101030000\tTASK_FAILED\t5\t7\th\tS1\tF1\tno (REASON)\na-b-1-20270101030000\tTASK_RUNNING\t5\t0\th\tS1\tF1\t\n";

    expect(parseRuns(text).map(lineOf).join("")).toBe(text);
  });
});
