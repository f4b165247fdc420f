import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../simulation/aws/account/eventually";
import { isLive, type Task } from "../../../simulation/mesos/cluster-state";
import type { JobState } from "../../../client/cluster/jobs";
import { installWords, shellTask } from "../../support/hand-made-tasks";
import { LAUNCHER } from "../../simulation/rehearsal/shipped-launcher";
import { describeCluster } from "../harness";
import { stayUp } from "./definition";
import { END_PIPE } from "./service";
import type { StayUpCluster } from "./stay-up-cluster";
import { requestCommand } from "../../support/request-command";

/** How long anything may take on a busy machine, in milliseconds. */
const WAIT_MS = 90_000;

const UNTIL_TOLD = `echo begun; mkfifo ${END_PIPE} && exec 3<>${END_PIPE} && read -r code <&3 && exit "$code"`;

interface Job {
  readonly command: string;
  readonly tries?: number;
  readonly limitSec?: number;
  readonly startSec?: number;
  readonly schedule?: string;
  readonly cpus?: number;
}

/** The cluster of the drill that is being played. */
let cluster: StayUpCluster;

const leader = () => cluster.nodes.leader as string;
const script = (master: string, line: string) => cluster.nodes.bash(master, `${LAUNCHER}/bin/${line}`);
const awaitRun = (name: string, time: string) =>
  cluster.nodes.bash(leader(), requestCommand("await-run", { name, time: Number(time) }));
const digitsOf = (ms: number) => new Date(ms).toISOString().replaceAll(/\D/g, "").slice(0, 14);

async function install(name: string, job: Job): Promise<void> {
  const { command, tries = 1, limitSec = 600, startSec = 120, schedule = "", cpus = 0.1 } = job;
  const settings = { tries, timeLimitSec: limitSec, startTimeoutSec: startSec, timeZone: "UTC" };
  const spec = shellTask(name, command, { cpus, job: { ...settings, schedule: schedule || undefined } });
  await cluster.onMasters(`api ${installWords(spec, digitsOf(Date.now()))}`);
}

/** Asks all masters for a run, as a deploy does, and returns its time. */
async function ask(name: string): Promise<string> {
  const time = (
    await cluster.nodes.mustRun(leader(), requestCommand("run-job", { name, isOnce: true }))
  ).trim();
  for (const master of cluster.nodes.running.filter((one) => cluster.nodes.masters.includes(one)))
    await cluster.nodes.bash(master, requestCommand("run-job", { name, time: Number(time) }));
  return time;
}

/** The runs of a job, as the agents have seen them. */
function runsOf(name: string): Task[] {
  const { nodes } = cluster;
  return nodes.running
    .map((address) => nodes.cluster.memoryOf(nodes.instance(address).machine))
    .flatMap(({ current, completed }) => [...completed, ...current])
    .filter(({ info }) => info.name === name);
}

const idsOf = (name: string) =>
  runsOf(name)
    .map(({ info }) => info.task_id.value)
    .sort();

async function until(what: string, test: () => boolean): Promise<void> {
  if (await eventually(test, WAIT_MS)) return;
  const { stdout } = await cluster.nodes.bash(
    leader(),
    "journalctl --unit mesos-launcher.service --lines 40",
  );
  throw new Error(`${what} has not happened\n${stdout}`);
}

async function running(name: string): Promise<Task> {
  const found = () => runsOf(name).find(({ state }) => state === "TASK_RUNNING");
  await until(`a run of ${name}`, () => found() !== undefined);
  return found() as Task;
}

/** Cuts the power of the leading master, and boots it again once another one leads. */
async function loseLeader(meanwhile?: () => Promise<void>): Promise<void> {
  const lost = leader();
  await cluster.nodes.cutPower(lost);
  await meanwhile?.();
  await until("an election", () => ![undefined, lost].includes(cluster.nodes.leader));
  await cluster.nodes.powerOn(lost);
}

async function stateOf(name: string): Promise<JobState | undefined> {
  const jobs = JSON.parse((await script(leader(), "api jobs")).stdout) as JobState[];
  return jobs.find(({ job }) => job === name);
}

describeCluster({ ...stayUp("stay-up-jobs", 3), check: undefined }, (declare) => {
  // All are lasting, because they count the runs that agents remember.
  const drill = (name: string, title: string, play: () => Promise<void>): void =>
    declare(
      name,
      `jobs ${title}`,
      (started) => {
        cluster = started;
        return play();
      },
      { masters: 3, lasting: true },
    );

  drill(
    "runs-end",
    "end as their command does, at their time limit, or without room, and say so",
    async () => {
      const jobs: Record<string, Job> = {
        good: { command: "echo migrated" },
        bad: { command: "echo broken >&2; exit 3", tries: 2 },
        hangs: { command: "sleep 600", limitSec: 2 },
        huge: { command: "true", cpus: 50, startSec: 15 },
      };
      const [good, bad, hangs, huge] = await Promise.all(
        Object.entries(jobs).map(async ([name, job]) => {
          await install(name, job);
          return awaitRun(name, await ask(name));
        }),
      );

      expect(good).toMatchObject({ code: 0, stdout: "good-1 stdout | migrated\n" });
      expect(bad).toMatchObject({ code: 1, stdout: "bad-1 stderr | broken\nbad-2 stderr | broken\n" });
      expect(hangs).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("ended at its time limit") as string,
      });
      expect(huge?.code).toBe(1);
      expect(huge?.stderr).toContain("huge has not started within its 'startTimeoutSec'");
      expect(await stateOf("bad")).toMatchObject({ failed: true, next: null, last: { exitCode: 3 } });
      expect((await script(leader(), "api job-log job=bad lines=10 runs=2")).stdout).toMatch(
        /"bad-1 stderr","lines":\["broken"\]\}\n.*status 3.*\n.*"bad-2 stderr"/,
      );
      expect(await cluster.nodes.mustRun(leader(), "cat /run/cdktf-mesos/jobs/metrics")).toMatch(
        /^mesos_job_failed\{.*"bad"\} 1$/m,
      );

      // The next deploy accepts a success, and repeats a failure.
      await Promise.all(["good", "hangs"].map(async (name) => awaitRun(name, await ask(name))));
      expect(["good", "hangs", "huge"].map((name) => runsOf(name).length)).toEqual([1, 2, 0]);
    },
  );

  drill(
    "run-continues",
    "continue with one run through a restart of the launcher and the loss of the leader, and report its end",
    async () => {
      await install("long", { command: UNTIL_TOLD });
      const time = await ask("long");
      const run = await running("long");

      await cluster.nodes.mustRun(leader(), "systemctl restart mesos-launcher.service");
      await loseLeader();
      await sleep(5_000);
      expect(await ask("long")).toBe(time);
      await cluster.end(run, 7);

      const { code, stdout, stderr } = await awaitRun("long", time);
      expect({ code, stdout }).toEqual({ code: 1, stdout: "long-1 stdout | begun\n" });
      expect(stderr).toContain("Command exited with status 7");
      expect(idsOf("long")).toEqual([`long-1-${time}`]);
      await until("the end of its framework", () => cluster.nodes.state.frameworks.length === 0);
    },
  );

  drill(
    "run-launcher-killed",
    "neither lose nor repeat a run if the launcher is killed as it starts, while it runs, and as it ends",
    async () => {
      await install("tough", { command: UNTIL_TOLD, tries: 3 });
      const killed = new Promise((done) => cluster.onNextOffer(() => done(cluster.killLauncher())));
      const time = await ask("tough");
      await killed;
      const run = await running("tough");

      await cluster.killLauncher();
      await cluster.killLauncher(async () => {
        await cluster.end(run, 0);
        await until("the end of the run", () => !runsOf("tough").some(isLive));
      });

      expect(await awaitRun("tough", time)).toMatchObject({
        code: 0,
        stdout: "tough-1 stdout | begun\n",
      });
      await until("the end of its framework", () => cluster.nodes.state.frameworks.length === 0);
      expect(idsOf("tough")).toEqual([`tough-1-${time}`]);
      expect(await stateOf("tough")).toMatchObject({ failed: false, last: { exitCode: 0 } });
    },
  );

  drill(
    "run-only-once",
    "run once at their time if the leader is lost before it, and not again if all records are lost",
    async () => {
      const due = Date.now() + 12_000;
      await install("nightly", { command: "true", schedule: new Date(due).toISOString().slice(11, 19) });
      await sleep(Math.max(0, due - 1_000 - Date.now()));

      await loseLeader();
      await until("the run", () => runsOf("nightly").some((run) => !isLive(run)));
      for (const master of cluster.nodes.masters)
        await cluster.nodes.mustRun(
          master,
          `systemctl stop mesos-launcher.service; rm -f ${LAUNCHER}/jobs/*.{runs,asked}`,
        );
      await loseLeader();
      for (const master of cluster.nodes.masters)
        await cluster.nodes.mustRun(master, "systemctl start mesos-launcher.service");

      // Once this has run, the new leader has had its chance.
      await install("later", { command: "true" });
      await awaitRun("later", await ask("later"));
      expect(idsOf("nightly")).toEqual([`nightly-1-${digitsOf(due)}`]);
      expect(await stateOf("nightly")).toMatchObject({
        last: { exitCode: 0 },
        next: Math.floor(due / 1000) + 86_400,
      });
    },
  );

  drill("runs-removed", "are removed with their run, and leave nothing", async () => {
    await install("last", { command: UNTIL_TOLD });
    await ask("last");
    await running("last");

    const jobs = await cluster.nodes.mustRun(leader(), `basename -s .json ${LAUNCHER}/jobs/*.json | xargs`);
    const uninstall = requestCommand("uninstall-launcher", {
      owner: { id: "", stack: "drill" },
      declared: jobs.trim().split(" "),
    });
    await Promise.all(cluster.nodes.masters.map((master) => cluster.nodes.mustRun(master, uninstall)));

    await until("the end of the run", () => cluster.nodes.state.frameworks.length === 0);
    const left =
      "ls -d /etc/systemd/system/mesos-{jobs,launcher}.service /usr/local/share/mesos/webui/assets/* /run/cdktf-mesos; pgrep -af '[l]auncher.js'";
    expect((await cluster.nodes.bash(leader(), left)).stdout).toBe("");
  });
});
