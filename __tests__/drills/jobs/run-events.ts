import { createHash } from "node:crypto";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import type { JobState } from "../../../client/cluster/jobs";
import type { Drill } from "../harness";
import { LAUNCHER, mustSucceed } from "../lab-cluster";
import { clockTime, SECRET, UNTIL_ENDED } from "./declared";
import { dailyAt, expectOutput, expectSeconds, type JobStack, now, type Report, STEP_SEC } from "./job-stack";
import { dueOf, endRun, type SeenRun } from "./runs";

/** Events in which no machine or process fails, so that all can be played at the same time. */
export const RUN_EVENTS: readonly Drill<JobStack>[] = [
  { name: "job-on-time", title: "a daily job runs on time, and all masters record the run", play: onTime },
  { name: "job-by-hand", title: "`sock-shop run` during a scheduled run waits for its end", play: byHand },
  { name: "job-tries", title: "a command fails in all three tries", play: tries },
  { name: "job-limit", title: "a command hangs, with a time limit of 10 s", play: limit },
  { name: "job-no-image", title: "an image does not exist", play: noImage },
  { name: "job-no-room", title: "no agent has capacity for 50 CPUs, and the run is given up", play: noRoom },
  { name: "job-refused", title: "Mesos refuses a definition, which gets no second try", play: refused },
  {
    name: "job-backup",
    title: "a job with a volume and a secret: `sock-shop run`, `logs` and `status`, and its metrics",
    play: backup,
  },
];

async function onTime(stack: JobStack, report: Report): Promise<void> {
  const due = Math.round(now()) + 60;
  const job = await stack.install("daily", { schedule: dailyAt(due) });
  const [run] = (await stack.exited(job, 0)) as [SeenRun];
  for (const master of stack.cluster.masters)
    await stack.reported(job, ({ last, next }) => last?.exitCode === 0 && next === due + 86_400, {
      master,
    });
  report(`it began ${expectSeconds("its delay", run.began - due, 0, 90)} after its time`);
}

async function byHand(stack: JobStack, report: Report): Promise<void> {
  const job = await stack.install("both", { schedule: dailyAt(now() + 10), workSec: UNTIL_ENDED });
  const scheduled = await stack.begun(job);
  const command = stack.sockShop("run", job);
  const asked = () => stack.onMasters(`test -s ${LAUNCHER}/jobs/${job}.asked`);
  await within(STEP_SEC, "the request", asked);
  await stack.reported(job, ({ last, next }) => last?.ended === null && next !== null && next < now() + 60);
  endRun(scheduled);
  endRun(await stack.begun(job, 2));
  expectOutput(await command, 0, /must end first/, /both\d+-1 stdout \| version 1 exits with 0/);
  const [first, second] = stack.count(job, 2) as [SeenRun, SeenRun];
  report(`it began ${expectSeconds("the pause", second.began - first.seen, 0, 90)} later`);
}

async function tries(stack: JobStack, report: Report): Promise<void> {
  const job = await stack.install("failing", { code: 3, tries: 3 });
  const command = await stack.sockShop("run", job);
  expectOutput(command, 1, /failing\d+-3 stdout \| version 1 exits with 3/, /failing\d+ has failed/);
  const [first, second, third] = (await stack.exited(job, 3, 3)) as [SeenRun, SeenRun, SeenRun];
  expectOutput(await stack.sockShop("status", "--jobs"), 1, new RegExp(`^${job} +\\S+ +failed +3 `, "m"));
  await expectMetric(stack, "failed", job, (value) => value === 1);
  // Masters count in whole seconds.
  const short = expectSeconds("the first wait", second.began - first.seen, 9, 100);
  report(`waits of ${short} and ${expectSeconds("the second wait", third.began - second.seen, 19, 110)}`);
}

async function limit(stack: JobStack, report: Report): Promise<void> {
  const { job } = await stack.start("hanging", { workSec: UNTIL_ENDED, limitSec: 10 });
  await stack.reported(job, isTimedOut);
  const [run] = stack.count(job, 1) as [SeenRun];
  report(`it worked for ${expectSeconds("its work", run.seen - run.began, 2, 15)}`);
}

/** Whether the agent has ended the last run at its time limit, and no try is left. */
export function isTimedOut({ failed, last }: JobState): boolean {
  return failed && last?.message?.includes("REASON_MAX_COMPLETION_TIME_REACHED") === true;
}

async function noImage(stack: JobStack, report: Report): Promise<void> {
  // With an unknown name, the simulated Mesos would run a placeholder instead of asking the registry.
  const change = { image: "registry.example/weaveworksdemos/edge-router:0.1.1" };
  const job = await stack.install("no-image", { change });
  await stack.ask(job);
  const { last } = await stack.reported(job, ({ failed }) => failed, { seconds: 480 });
  const count = Number(last?.task.split("-").at(-2));
  if (count !== 6 || !last?.message?.includes("REASON_CONTAINER_LAUNCH_FAILED"))
    throw new Error(`the launch must fail in six tries, got ${JSON.stringify(last)}`);
  stack.count(job, 0);
  report(`it has failed after ${count} tries`);
}

async function noRoom(stack: JobStack): Promise<void> {
  const change = { cpus: 50 };
  const job = await stack.install("huge", { change, startSec: 60 });
  const command = await stack.sockShop("run", job);
  expectOutput(command, 1, /has not started within its 'startTimeoutSec': no agent has capacity/);
  stack.count(job, 0);
}

async function refused(stack: JobStack): Promise<void> {
  const job = await stack.install("refused", {
    change: { killGraceSec: -1 },
    tries: 3,
  });
  await stack.ask(job);
  const { last } = await stack.reported(job, ({ failed }) => failed);
  if (last?.state !== "TASK_ERROR" || !last.task.startsWith(`${job}-1-`) || !last.message?.includes("grace"))
    throw new Error(`the first try must end with the message of Mesos, got ${JSON.stringify(last)}`);
  stack.count(job, 0);
}

async function backup(stack: JobStack): Promise<void> {
  const checksum = new RegExp(createHash("sha256").update(SECRET).digest("hex"));
  const earlier = stack.runs("backup").length;
  const lines = [1, 2].map((nth) => `has seen ${earlier + nth} runs`);
  for (const line of lines)
    expectOutput(await stack.sockShop("run", "backup"), 0, checksum, new RegExp(line));
  expectOutput(await stack.sockShop("logs", "backup", "--runs", "2"), 0, new RegExp(lines.join("[^]*")));
  const run = stack.count("backup", earlier + 2).at(-1) as SeenRun;
  // After a deploy of another drill, stderr reports the upload of the state.
  const { output, stdout } = await stack.sockShop("status", "--jobs", "--json");
  const { last, next } = (JSON.parse(stdout) as JobState[]).find(({ job }) => job === "backup") ?? {};
  if (last?.task !== run.task || last.exitCode !== 0 || clockTime(next ?? 0) !== stack.declared.backupAt)
    throw new Error(`the status must have ${run.task} and the next run, got ${output}`);
  await expectMetric(stack, "succeeded_timestamp_seconds", "backup", (value) => value >= dueOf(run));
}

/** Waits until an agent serves a metric of a job from each master, with a value that passes a test. */
function expectMetric(
  { cluster }: JobStack,
  metric: string,
  job: string,
  test: (value: number) => boolean,
): Promise<void> {
  const line = new RegExp(`(?<=^mesos_job_${metric}\\{.*name="${job}"\\} )\\d+$`, "gm");
  return within(60, `the metric ${metric}`, async () => {
    const [agent] = cluster.agents as [LabMachine];
    const metrics = await mustSucceed(agent, "curl", "--silent", `http://${agent.address}:6781/masters`);
    const values = (metrics.match(line) ?? []).map(Number);
    if (values.length !== cluster.masters.length || !values.every(test))
      throw new Error(`got [${values.join(", ")}] for ${job}`);
  });
}
