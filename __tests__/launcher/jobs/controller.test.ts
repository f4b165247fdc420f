import type { LaunchResult } from "../../../machines/launcher/daemon/controller";
import { runId } from "../../../machines/launcher/jobs/runs";
import type { TaskInfo } from "../../../machines/runtime/model/definition";
import { agentJson, definitionOf, OWN_ADDRESS } from "../support/mesos-state";
import { JobCluster } from "./job-cluster";

const MINUTELY = "1 100 600 UTC minutely";
const ASKED = 20261224030001;
const RUN = `job-1-${ASKED}`;
const OTHER = "10.0.0.2";

let cluster: JobCluster;
beforeEach(() => (cluster = new JobCluster()));

/** Installs a job and asks for a run, which has begun a few seconds later if nothing hinders it. */
async function runJob(settings?: string, more?: Partial<TaskInfo>): Promise<void> {
  cluster.install("job", settings, more);
  cluster.ask("job", ASKED);
  await cluster.pass(5);
}

it("holds back the runs of a job while it is stopped for a restore", async () => {
  const change = (request: "stop" | "start") => cluster.host.request(request, { name: "job" });
  cluster.install("job");
  await change("stop");
  cluster.ask("job", ASKED);
  await cluster.pass(60);
  expect([cluster.started, cluster.launcher.hindrances]).toEqual([
    [],
    [expect.stringContaining("is stopped")],
  ]);

  await change("start");
  cluster.launcher.reload("job");
  await cluster.pass(5);
  expect(cluster.started).toEqual([RUN]);
});

it("does nothing without jobs", async () => {
  cluster.host.mesos.tasks = jest.fn();
  await cluster.pass(60);

  expect(cluster.host.mesos.tasks).not.toHaveBeenCalled();
  expect([cluster.askedAgents, cluster.status("metrics"), cluster.launcher.controller.reconcile()]).toEqual([
    [],
    undefined,
    undefined,
  ]);
});

describe("a job with a schedule", () => {
  it("starts on time, and asks each agent only once", async () => {
    cluster.install("job", MINUTELY);
    await cluster.pass(59.9);
    for (let minute = 1; minute <= 3; minute++) {
      expect(cluster.started).toHaveLength(minute - 1);
      await cluster.pass(0.2);
      expect(cluster.last.id).toBe(`job-1-20261224030${minute}00`);
      cluster.report("RUNNING");
      await cluster.pass(10);
      cluster.report("FINISHED");
      await cluster.pass(49.8);
    }

    expect(cluster.states("job")).toEqual(["FINISHED", "FINISHED", "FINISHED"]);
    expect(cluster.askedAgents.sort()).toEqual(["10.0.1.1:5051", "10.0.1.2:5051"]);
    expect(cluster.host.logged).toContain("job-1-20261224030300 is TASK_FINISHED after 10 s");
  });

  it("waits for the run before, and makes up for all missed times with one run", async () => {
    cluster.install("job", MINUTELY);
    await cluster.pass(61);
    cluster.report("RUNNING");
    await cluster.pass(200);
    cluster.report("FINISHED");
    await cluster.pass(10);
    cluster.report("FINISHED");
    await cluster.pass(20);

    expect(cluster.started).toEqual(["job-1-20261224030100", "job-1-20261224030200"]);
  });

  it("keeps its schedule after the calendar has failed", async () => {
    const { run } = cluster.host.processes;
    cluster.host.processes.run = async () => ({ code: 137, stdout: "", stderr: "" });
    cluster.install("job", MINUTELY);
    await cluster.pass(5);
    cluster.host.processes.run = run;
    await cluster.pass(56);

    expect(cluster.host.logged[0]).toMatch(/schedule of job: systemd-analyze.*137/);
    expect(cluster.started).toEqual(["job-1-20261224030100"]);
  });

  it("has metrics, whose file is never empty", async () => {
    cluster.install("job", MINUTELY);
    await cluster.pass(5);
    const values = {
      running: 0,
      failed: 0,
      late: 0,
      succeeded_timestamp_seconds: 0,
      due_timestamp_seconds: cluster.host.clock.offset + 60,
    };
    const lines = Object.entries(values).map(
      ([key, value]) => `mesos_job_${key}{master="10.0.0.1",name="job"} ${value}\n`,
    );
    expect(cluster.status("metrics")).toBe(lines.join(""));

    cluster.host.files.remove(`${cluster.host.paths.jobs}/job.job`);
    cluster.launcher.reload("job");
    expect([cluster.status("metrics"), cluster.launcher.controller.owns?.("job")]).toEqual(["\n", false]);
  });
});

describe("after an election", () => {
  it("a run that only its agent remembers is not repeated", async () => {
    cluster.submit(RUN);
    cluster.report("FINISHED");
    cluster.elect(OWN_ADDRESS);
    await runJob();
    await cluster.pass(60);

    expect([cluster.started, cluster.states("job")]).toEqual([[RUN], ["FINISHED"]]);
  });

  it("a job that is installed later finds its run in the census", async () => {
    cluster.submit(RUN);
    cluster.report("FINISHED").atLeader = undefined;
    cluster.install("first");
    await cluster.pass(10);
    await runJob();

    expect([cluster.started, cluster.askedAgents.length]).toEqual([[RUN], 2]);
  });

  it.each<[string, () => unknown, string]>([
    [
      "an agent is silent",
      () => cluster.silentAgents.add("10.0.1.2:5051"),
      "1 of the agents have not said since the election what they run",
    ],
    [
      "an agent has not registered",
      () => cluster.elect(OWN_ADDRESS, { recovered_slaves: [{ id: "A-3", hostname: "10.0.1.3" }] }),
      "1 of the agents have not said since the election what they run",
    ],
    [
      "the leader knows no agent",
      () => cluster.elect(OWN_ADDRESS, { slaves: [] }),
      "the leading master waits for its agents",
    ],
    ["no leader answers", () => (cluster.master = undefined), "no leading master answers"],
  ])("no run starts while %s", async (_, fault, why) => {
    fault();
    await runJob();
    await cluster.pass(60);
    expect([cluster.started, cluster.status("waits")]).toEqual([[], `${why}\n`]);

    cluster.silentAgents.clear();
    cluster.master = { ...cluster.master, slaves: [agentJson(1), agentJson(2)], recovered_slaves: [] };
    await cluster.pass(7);
    expect([cluster.started, cluster.status("waits")]).toEqual([[RUN], "\n"]);
  });

  it("no run starts in the first seconds", async () => {
    cluster.elect(OWN_ADDRESS);
    await runJob();
    expect(cluster.started).toEqual([]);
    await cluster.pass(3);
    expect(cluster.started).toEqual([RUN]);
  });

  it("a start that has waited for its turn is cancelled, because another leader may have had the run", async () => {
    cluster.launcher.queueSec = 20;
    await runJob();
    cluster.submit(RUN);
    cluster.report("FINISHED");
    cluster.silentAgents.add("10.0.1.1:5051");
    cluster.elect(OWN_ADDRESS);
    await cluster.pass(60);

    expect(cluster.started).toEqual([RUN]);
  });
});

describe("a master that does not lead", () => {
  beforeEach(() => cluster.elect(OTHER));

  it("starts nothing, and records a short run that is in no view", async () => {
    await runJob();
    await cluster.pass(20);
    expect(cluster.started).toEqual([]);
    cluster.submit(RUN);
    cluster.report("FINISHED");
    await cluster.pass(4);

    expect(cluster.states("job")).toEqual(["FINISHED"]);
  });

  it("starts a run that the last leader could not start for hours", async () => {
    cluster.install("job", "1 100 600 UTC hourly");
    await cluster.pass(7300);
    cluster.elect(OWN_ADDRESS);
    await cluster.pass(15);

    expect(cluster.started).toEqual(["job-1-20261224040000"]);
  });
});

describe("a run that only another master remembers", () => {
  /** Returns what that master shares after a run with this end. */
  async function sharedAfter(state: string, message?: string): Promise<string> {
    await runJob();
    cluster.report(state, { message });
    await cluster.pass(5);
    const text = cluster.launcher.controller.shared.text();
    cluster = new JobCluster();
    return text;
  }

  it.each(["FINISHED", "FAILED"])(
    "is not repeated if it is %s, even if that master is slow to answer",
    async (state) => {
      const text = await sharedAfter(state);
      cluster.host.mesos.read = () => cluster.host.clock.sleep(20).then(() => text);
      await runJob();
      await cluster.pass(120);

      expect([cluster.started, cluster.states("job")]).toEqual([[], [state]]);
    },
  );

  it("is shared without the free text of its message, which anyone could read", async () => {
    expect(await sharedAfter("FAILED", "cannot pull registry.internal/app")).not.toContain("registry");
    expect(await sharedAfter("FAILED", "Command exited with status 3")).toContain("status 3");
  });
});

describe("after two tries that did not start, a run of another leader", () => {
  const vanish = (): unknown => (cluster.last.atLeader = cluster.last.atAgent = undefined);

  it.each(
    ["FINISHED", "FAILED", "RUNNING"].flatMap((state) => [5, 25, 40].map((sec) => [state, sec] as const)),
  )("that is %s is not repeated, if the leader changed %i s after the second try", async (state, seconds) => {
    await runJob();
    vanish();
    while (cluster.started.length < 2) await cluster.pass(1);
    vanish();
    await cluster.pass(seconds);
    cluster.elect(OTHER);
    cluster.submit(RUN);
    cluster.report(state);
    await cluster.pass(60);
    cluster.elect(OWN_ADDRESS);
    await cluster.pass(120);

    expect([cluster.started, cluster.states("job")]).toEqual([[RUN, `job-2-${ASKED}`, RUN], [state]]);
  });
});

describe("a new process", () => {
  it("waits for the mesos-execute of an earlier one, and then asks the agents again", async () => {
    cluster.launcher.hasLeftovers = true;
    await runJob();
    await cluster.pass(10);
    cluster.submit(RUN);
    cluster.report("FINISHED").atLeader = undefined;
    cluster.launcher.hasLeftovers = false;
    await cluster.pass(60);

    expect([cluster.started, cluster.states("job")]).toEqual([[RUN], ["FINISHED"]]);
  });

  it("finds a run that was submitted as the earlier one died, and that its agent has not got yet", async () => {
    cluster.execute = ({ task }) => {
      cluster.restartLauncher();
      cluster.host.clock.after(1, () => (cluster.submit(task.id).atAgent = undefined));
      return new Promise(() => undefined);
    };
    await runJob();
    await cluster.pass(120);

    expect([cluster.started, cluster.states("job")]).toEqual([[RUN], ["STAGING"]]);
  });
});

describe("a start", () => {
  it.each<[LaunchResult, string]>([
    [{ kind: "no-offer" }, "no agent has capacity for it"],
    [{ kind: "no-master" }, "the leading master does not answer"],
    [{ kind: "ended", code: 1, lastLine: "bad" }, "mesos-execute has ended: bad"],
  ])("that ends with %j is repeated after 30 s", async (result, why) => {
    const { execute } = cluster;
    cluster.execute = async () => result;
    await runJob();
    cluster.execute = execute;
    await cluster.pass(25);
    expect([cluster.started, cluster.status("job/refusal")?.slice(11)]).toEqual([[], `${why}\n`]);
    expect(cluster.launcher.hindrances).toEqual([why]);

    await cluster.pass(5);
    expect([cluster.started, cluster.status("job/refusal")]).toEqual([[RUN], undefined]);
  });

  it("is not repeated if its mesos-execute has submitted the run as it was killed", async () => {
    cluster.execute = async ({ task }) => {
      cluster.host.clock.after(1, () => cluster.submit(task.id));
      return { kind: "cancelled" };
    };
    await runJob();
    await cluster.pass(60);

    expect(cluster.started).toEqual([RUN]);
  });

  it("is not cancelled because the leader reports the run before its mesos-execute does", async () => {
    let isWanted;
    cluster.execute = async (request) => {
      request.line?.("Subscribed with ID F-0");
      cluster.submit(request.task.id);
      await cluster.host.clock.sleep(10);
      isWanted = request.isStillWanted();
      return { kind: "submitted", framework: "F-0", agent: "A-1" };
    };
    await runJob();
    await cluster.pass(20);

    expect(isWanted).toBe(true);
  });

  it("holds up no other start if no agent has capacity", async () => {
    await runJob(undefined, { resources: [{ name: "cpus", type: "SCALAR", scalar: { value: 3 } }] });

    expect([cluster.started, cluster.launcher.hindrances]).toEqual([[], ["no agent has capacity for it"]]);
  });

  it("ends its run if the job was removed meanwhile", async () => {
    cluster.execute = async () => {
      cluster.host.files.remove(`${cluster.host.paths.jobs}/job.job`);
      return { kind: "submitted", framework: "F-0", agent: "A-1" };
    };
    await runJob();

    expect([cluster.host.tornDown, cluster.states("job")]).toEqual([["F-0"], []]);
  });

  it("is not repeated if the record cannot be written", async () => {
    const { files } = cluster.host;
    const write = files.write.bind(files);
    files.write = (path, ...rest) => {
      if (path.endsWith(".runs")) throw new Error("ENOSPC");
      write(path, ...rest);
    };
    await runJob();
    cluster.report("FINISHED");
    await cluster.pass(10);
    cluster.last.atLeader = cluster.last.atAgent = undefined;
    cluster.launcher.reload("job");
    await cluster.pass(60);

    expect([cluster.started, cluster.host.logged.includes("jobs: ENOSPC")]).toEqual([[RUN], true]);
  });

  it.each([
    ["TASK_FINISHED", undefined, []],
    ["TASK_FAILED", "no image", ["its volumes could not be prepared: 'no image'"]],
    [
      "TASK_FAILED",
      "Command exited with status 65",
      [expect.stringMatching(/^the volume at "\/data" is a file/)],
    ],
  ])("with volumes first fills them, by a task that is %s: %s", async (state, message, hindrances) => {
    const fills: TaskInfo[] = [];
    cluster.host.mesos.agentState = async () => ({ id: "A-1" });
    cluster.launcher.runToEnd = async ({ definition, task }) => {
      fills.push(JSON.parse(definition) as TaskInfo);
      return { kind: "finished", update: { ...task, framework: "F", state, message } };
    };
    const volumes = [{ container_path: "/data", mode: "RW", host_path: "/volume/data" } as const];
    await runJob(undefined, { container: { ...definitionOf("job").container, volumes } });

    expect(fills.map(({ task_id: id, labels }) => [id.value, labels])).toEqual([
      [`job-1-fill-${ASKED}`, undefined],
    ]);
    expect([cluster.launcher.hindrances, cluster.started.length]).toEqual([
      hindrances,
      1 - hindrances.length,
    ]);
  });
});

describe("the end of a run", () => {
  const update = { ...runId("job", 1, ASKED), framework: "F-0" };

  it("is recorded at once after an update, and a failure gets another try", async () => {
    await runJob("2 100 600 UTC");
    cluster.report("FAILED");
    cluster.launcher.controller.update?.({ ...update, state: "TASK_FAILED" });
    cluster.launcher.wake();
    await cluster.pass(0.1);
    expect(cluster.states("job")).toEqual(["FAILED"]);

    await cluster.pass(10);
    expect(cluster.started).toEqual([RUN, `job-2-${ASKED}`]);
  });

  it("is final if Mesos has refused the definition", async () => {
    await runJob("2 100 600 UTC");
    cluster.last.atLeader = cluster.last.atAgent = undefined;
    cluster.launcher.controller.update?.({ ...update, state: "TASK_ERROR", message: "bad\nname" });
    await cluster.pass(120);

    expect([cluster.started, cluster.host.logged.pop()]).toEqual([
      [RUN],
      `${RUN} is TASK_ERROR after 0 s: bad name`,
    ]);
  });

  it("gets another try if its offer was withdrawn, even if the agent is gone", async () => {
    await runJob("1 100 600 UTC");
    cluster.last.atLeader = cluster.last.atAgent = undefined;
    cluster.master = { slaves: [agentJson(2)] };
    cluster.launcher.controller.update?.({ ...update, state: "TASK_LOST", reason: "REASON_INVALID_OFFERS" });
    await cluster.pass(15);

    expect(cluster.started).toEqual([RUN, `job-2-${ASKED}`]);
  });

  it("does not count while only the master has concluded it", async () => {
    await runJob("2 100 600 UTC");
    cluster.report("RUNNING");
    cluster.report("KILLED", { source: "SOURCE_MASTER" }).atAgent = "launched_tasks";
    cluster.launcher.controller.update?.({ ...update, state: "TASK_KILLED" });
    await cluster.pass(90);
    expect(cluster.states("job")).toEqual(["RUNNING"]);

    cluster.last.atAgent = "completed_tasks";
    await cluster.pass(4);
    expect(cluster.states("job").pop()).toBe("KILLED");
  });

  it("comes from its agent while its framework is not connected, which is then ended", async () => {
    await runJob();
    const run = cluster.report("RUNNING");
    run.isConnected = false;
    await cluster.pass(10);
    expect(cluster.launcher.ended.size).toBe(0);
    run.atAgent = "completed_tasks";
    await cluster.pass(4);

    expect([cluster.states("job"), [...cluster.launcher.ended]]).toEqual([["KILLED"], [RUN]]);
  });
});

describe("a run that has not ended, half a minute after the leader has last listed it", () => {
  it.each([
    ["goes on if its agent runs it", "RUNNING", "has it", "RUNNING"],
    ["goes on while its agent is silent", "RUNNING", "is silent", "RUNNING"],
    ["is dropped if it only stays in its agent's queue", "STAGING", "has it", "DROPPED"],
    ["is gone if its agent does not know it", "RUNNING", "lacks it", "GONE"],
    ["is unreachable if Mesos has lost its agent", "RUNNING", "is lost", "UNREACHABLE"],
    ["is unreachable early if it had not begun then", "STAGING", "is lost", "UNREACHABLE_EARLY"],
  ])("%s", async (_, state, agent, expected) => {
    await runJob();
    if (state === "RUNNING") cluster.report(state);
    await cluster.pass(4);
    cluster.last.atLeader = undefined;
    if (agent === "lacks it") cluster.last.atAgent = undefined;
    if (agent === "is silent") cluster.silentAgents.add("10.0.1.1:5051");
    if (agent === "is lost") cluster.master = { slaves: [agentJson(2)] };
    await cluster.pass(29);
    expect(cluster.states("job")).toEqual([state]);

    await cluster.pass(9);
    expect(cluster.states("job")).toEqual([expected]);
  });

  it("is unknown, and not repeated, if its time limit has long been over", async () => {
    await runJob("2 100 600 UTC");
    cluster.host.clock.offset += 1000;
    cluster.last.atLeader = cluster.last.atAgent = undefined;
    await cluster.pass(120);

    expect(cluster.states("job")).toEqual(["UNKNOWN"]);
  });
});
