import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { controlGroups } from "../../../simulation/lab/control-groups";
import { groupOf } from "../../../simulation/lab/control-group-name";
import { within } from "../../../simulation/lab/within";
import { launcherScript } from "../../../cli/migration/old-launcher";
import { CUT, UNCUT } from "../recovery/recoveries";
import type { Drill } from "../harness";
import { LAUNCHER, mustSucceed, runScript } from "../lab-cluster";
import { UNTIL_ENDED } from "./declared";
import { dailyAt, expectSeconds, type JobStack, now, type Report, sleepUntil, STEP_SEC } from "./job-stack";
import { isTimedOut } from "./run-events";
import { dueOf, endRun, type SeenRun } from "./runs";

/** Time between two runs of the series, in seconds. */
const SERIES_SEC = 30;

/** Events that concern all jobs, so each is played alone. */
export const FAILURE_EVENTS: readonly Drill<JobStack>[] = [
  {
    name: "job-processes",
    title: "a run goes on while the launcher is restarted and killed, and its Mesos agent is restarted",
    play: restartProcesses,
  },
  {
    name: "job-leader",
    title:
      "the leader loses power during one run, just after the start of another and before a third; then the next leader too",
    play: loseLeaders,
  },
  {
    name: "job-masters-off",
    title: "all masters are off at the time of one run, and at the time limit of another",
    play: loseAllMasters,
  },
  {
    name: "job-records-lost",
    title: "all masters lose the record of a run, which the next leader does not repeat",
    play: loseRecords,
  },
  {
    name: "job-series",
    title: `a run every ${SERIES_SEC} s, while the leader is restarted, hangs, is paused and loses power`,
    play: series,
  },
  { name: "job-agent-cut-off", title: "an agent is cut off during a run with two tries", play: cutOffAgent },
];

async function restartProcesses(stack: JobStack): Promise<void> {
  const run = await stack.start("steady", { workSec: UNTIL_ENDED });
  const leader = await stack.leader();
  for (const [machine, ...command] of [
    [leader, "restart", "mesos-launcher"],
    [leader, "kill", "--kill-whom=main", "--signal=KILL", "mesos-launcher"],
    [run.agent, "restart", "mesos-agent"],
  ] as const) {
    await mustSucceed(machine, "systemctl", ...command);
    await sleep(8000);
    await stack.goesOn(run);
  }
  endRun(run);
  await stack.exited(run.job, 0);
}

async function loseLeaders(stack: JobStack, report: Report): Promise<void> {
  const during = await stack.start("during", { workSec: UNTIL_ENDED });
  const due = Math.round(now()) + 25;
  const [second, third] = await Promise.all([
    stack.install("after", { schedule: dailyAt(due - 10), workSec: UNTIL_ENDED }),
    stack.install("before", { schedule: dailyAt(due) }),
  ]);
  const first = await stack.leader();
  await within(STEP_SEC, "the start of a run", () => {
    // Until the launcher has taken its framework over, the run would end with the machine of its mesos-execute.
    const record = fs.readFileSync(first.file(`${LAUNCHER}/jobs/${second}.runs`) as string, "utf8");
    if (!/\tTASK_(STARTING|RUNNING)\t/.test(record)) throw new Error("it has not reached its agent");
  });
  const lead = expectSeconds("the time from the loss to the third run", due - now(), 0, 10);
  await losePower(stack, first);
  const after = await stack.begun(second);
  const [before] = (await stack.exited(third, 0)) as [SeenRun];
  await stack.untilHealthy();
  await losePower(stack, await stack.leader());
  await Promise.all([stack.goesOn(during), stack.goesOn(after)]);
  endRun(during, 7);
  endRun(after);
  await Promise.all([stack.exited(during.job, 7), stack.exited(second, 0)]);
  await within(STEP_SEC, "the frameworks of the runs", async () => {
    const { state } = await stack.cluster.leading();
    if (state.frameworks.length !== 1)
      throw new Error(`only the service may have one, got ${state.frameworks.length}`);
  });
  report(
    `the third was due ${lead} later, and began ${expectSeconds("its delay", before.began - due, 0, STEP_SEC)} late`,
  );
}

async function loseAllMasters(stack: JobStack, report: Report): Promise<void> {
  const { masters } = stack.cluster;
  const { job, began } = await stack.start("unwatched", { workSec: UNTIL_ENDED, limitSec: 30 });
  const due = Math.round(began) + 30;
  const missed = await stack.install("missed", { schedule: dailyAt(due) });
  await Promise.all(masters.map((master) => master.pullPlug()));
  expectSeconds("the time until the limit", due - now(), 1, 30);
  await sleepUntil(due + 10);
  const [limited] = stack.count(job, 1) as [SeenRun];
  const worked = expectSeconds("its work", limited.seen - began, 20, 35);
  const back = now();
  await Promise.all(masters.map((master) => master.switchOn()));
  const [run] = (await stack.exited(missed, 0)) as [SeenRun];
  await stack.reported(job, isTimedOut);
  const delay = expectSeconds("its delay", run.began - back, 0, STEP_SEC);
  report(`the one began ${delay} after they were switched on, the other was ended after ${worked} of 30`);
}

async function loseRecords(stack: JobStack): Promise<void> {
  const job = await stack.install("forgotten", { schedule: dailyAt(now() + 10) });
  const [run] = (await stack.exited(job, 0)) as [SeenRun];
  await stack.onMasters(`systemctl stop mesos-launcher && rm -f ${LAUNCHER}/jobs/${job}.runs`);
  await mustSucceed(await stack.leader(), "systemctl", "restart", "mesos-master");
  await stack.onMasters("systemctl start mesos-launcher");
  // Once this has run, the new leader has had its chance.
  await stack.start("later", {});
  await stack.reported(job, ({ next }) => next === dueOf(run) + 86_400);
  await stack.exited(job, 0);
}

async function series(stack: JobStack, report: Report): Promise<void> {
  const faults: ((leader: LabMachine) => Promise<unknown>)[] = [
    (leader) => mustSucceed(leader, "systemctl", "restart", "mesos-master"),
    (leader) => runScript(leader, HANG),
    (leader) => pause(stack, leader, 25),
    (leader) => losePower(stack, leader),
  ];
  const job = await stack.install("series", { schedule: `*:*:0/${SERIES_SEC}`, workSec: 5 });
  try {
    await stack.begun(job);
    for (const fault of faults) {
      const leader = await stack.leader();
      // around the moment at which the leader starts a run
      await sleepUntil(Math.ceil(now() / SERIES_SEC) * SERIES_SEC + Math.random() * 2);
      await fault(leader);
      await stack.begun(job, stack.runs(job).length + 1);
    }
    await stack.begun(job, stack.runs(job).length + 1);
    await stack.untilHealthy();
  } finally {
    await stack.onMasters(launcherScript("remove-job", job));
  }
  report(checkSeries(stack.count(job, stack.runs(job).length)));
}

const HANG =
  "systemctl kill --signal=STOP mesos-master && sleep 20 && systemctl kill --signal=CONT mesos-master";

/** @throws Error if a run was cut off, or a time has no run, unless a late run has begun after it and so made up for it */
function checkSeries(runs: readonly SeenRun[]): string {
  // The last one may have been removed with its job.
  const cut = runs.slice(0, -1).find(({ isComplete }) => !isComplete);
  if (cut !== undefined) throw new Error(`${cut.task} was cut off`);
  const times = runs.map(dueOf);
  const [first, last] = [Math.min(...times), Math.max(...times)];
  if (new Set(times).size < runs.length) throw new Error("a time has got two runs");
  for (let due = first; due <= last; due += SERIES_SEC) {
    // Masters know when Mesos has called it running, which is a moment later.
    if (!runs.some((run) => dueOf(run) <= due && run.began >= due - (dueOf(run) < due ? 5 : 0)))
      throw new Error(`the run at ${dailyAt(due)} was missed`);
  }
  const latest = expectSeconds(
    "the longest delay",
    Math.max(...runs.map((run) => run.began - dueOf(run))),
    0,
    STEP_SEC,
  );
  return `due ${(last - first) / SERIES_SEC + 1} times, ${runs.length} runs, at most ${latest} late`;
}

async function cutOffAgent(stack: JobStack, report: Report): Promise<void> {
  const limitSec = 140;
  const { job, agent } = await stack.start("cut-off", { workSec: UNTIL_ENDED, tries: 2, limitSec });
  await stack.reported(job, ({ last }) => last?.state === "TASK_RUNNING");
  await runScript(agent, CUT);
  try {
    endRun(await stack.begun(job, 2, limitSec + STEP_SEC));
  } finally {
    await runScript(agent, UNCUT);
  }
  const [first, second] = (await stack.exited(job, 0, 2)) as [SeenRun, SeenRun];
  const worked = expectSeconds("the first try", first.seen - first.began, limitSec - 10, limitSec + 5);
  report(
    `the first worked for ${worked} of ${limitSec}, the second began ${(second.began - first.seen).toFixed(0)} s later`,
  );
}

/** Cuts the power of the leader, and switches it on again once another master leads, if there is one. */
async function losePower(stack: JobStack, leader: LabMachine): Promise<void> {
  await leader.pullPlug();
  try {
    if (stack.cluster.masters.length > 1) await stack.leader(leader);
  } finally {
    await leader.switchOn();
  }
}

/** Freezes all processes of a machine for some seconds, as a cloud does with a virtual machine. */
async function pause({ project }: JobStack, { id }: LabMachine, seconds: number): Promise<void> {
  const file = controlGroups(path.join(groupOf(path.dirname(project.project)), id))
    .map((group) => path.join(group, "cgroup.freeze"))
    .find((one) => fs.existsSync(one));
  if (file === undefined) throw new Error("a pause needs control groups of version 2 on this host");
  fs.writeFileSync(file, "1");
  await sleep(seconds * 1000);
  fs.writeFileSync(file, "0");
}
