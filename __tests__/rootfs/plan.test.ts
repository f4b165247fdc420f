import { Sandbox } from "./sandbox";

/** Midnight of the day of all runs, in seconds since 1970. Other times are seconds after it. */
const DAY = Date.UTC(2027, 0, 1) / 1000;
const HOUR = 3600;

/** A line of the record: the try and the time of a run, its state, and when it began and ended. */
type Run = readonly [id: string, state: string, began: number, ended?: number, message?: string];

interface Case {
  readonly runs?: readonly Run[];
  readonly tries?: number;
  readonly asked?: string;
}

describe("the next run of a job that is due at 03:00, with a time limit of 100 s", () => {
  const sandbox = new Sandbox();
  afterAll(() => sandbox.remove());
  const root = sandbox.launcher();
  const script = sandbox.write(
    "script",
    `set -euo pipefail
    source '${root}/lib/launcher.sh'
    launcher_load periods calendar runs plan
    for line in "$@"; do runs_record "$line"; done
    plan job ${DAY + 4 * HOUR}
    echo "\${due#job-} $((due_at - ${DAY}))\${failed:+ failed}\${running:+ running}"`,
  );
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
    ["is one that somebody has asked for", { asked: "20270101035900" }, `1-20270101035900 ${4 * HOUR - 61}`],
    ["is not one that was given up", { asked: "20270101034000" }, `1-${today} ${began}`],
  ])("%s", async (_, { runs = [], tries = 1, asked = "0" }, expected) => {
    sandbox.write("launcher/jobs/job.job", `hash ${DAY} ${tries} 100 600 UTC 03:00\n`);
    sandbox.write("launcher/jobs/job.asked", `${asked}\n`);
    sandbox.write("launcher/jobs/job.runs", "");
    const lines = runs.map(([id, state, from, to, message = ""]) =>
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

    expect(await sandbox.run(script, lines)).toEqual({ code: 0, stdout: `${expected}\n`, stderr: "" });
  });
});
