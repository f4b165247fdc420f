import type { DataGuard, FillRequest } from "../../../lib/contracts/fill-request";
import type { LaunchRequest, LaunchResult, RunResult } from "../../../machines/launcher/daemon/controller";
import { suspendJobs } from "../../../machines/launcher/hand-over/files";
import { type Outcome as RunOutcome, startRun } from "../../../machines/launcher/jobs/start-run";
import { type Installed, readService } from "../../../machines/launcher/model/declared";
import { LABELS, type TaskInfo } from "../../../machines/runtime/model/definition";
import { parseTaskId, type TaskId } from "../../../machines/runtime/model/ids";
import type { MasterState } from "../../../machines/runtime/model/mesos-json";
import type { TaskRecord } from "../../../machines/launcher/model/record";
import { viewOf } from "../../../machines/runtime/model/view";
import { Attempt, type Outcome } from "../../../machines/launcher/services/attempt";
import { Recorder } from "../../../machines/launcher/services/recorder";
import { writeUpdate } from "../../../machines/launcher/updates/records";
import { agentJson, definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { filled, ScriptedLauncher, VOLUME, WITH_VOLUME } from "../support/scripted-launcher";

const [TASK, FILL, OLD] = ["db-1-20261224020000", "db-1-fill-20261224020000", "old-1-20261201000000"];
const WRITER = { id: OLD, tasks: [taskJson(OLD, { resources: { [VOLUME]: 1 } })] };
const inUse = (task: string): string => `${task} has not ended, and may still use its volumes`;
const SECRET = { name: "KEY", secret: { type: "REFERENCE", reference: { name: "ssm:key" } } } as const;
const WITH_SECRET: Partial<TaskInfo> = {
  command: { shell: false, user: "root", environment: { variables: [SECRET] } },
};
const BAD_PATH = "Command exited with status 65";
const ENDED = { kind: "ended", code: 1, lastLine: "no such flag\nusage\n" } as const;
const FULL = masterState([], { slaves: [agentJson(1, { used_resources: { cpus: 2 } })] });

let launcher: ScriptedLauncher;
let isWanted: boolean;
beforeEach(() => {
  launcher = new ScriptedLauncher();
  launcher.host.processes.run = async () => ({ code: 1, stdout: "", stderr: "access denied" });
  isWanted = true;
});

const lastRequest = (): LaunchRequest => launcher.requests.at(-1) as LaunchRequest;

describe("a try to start a service", () => {
  const SUBMITTED = { kind: "submitted", framework: "F1", agent: "A-1" };
  const OVER = { kind: "over", pauseSec: 0 };
  const CANCELLED = { kind: "over", pauseSec: 0.25 };
  let recorder: Recorder;

  /** Installs a definition, and returns the function that tries to start it. */
  function prepare(
    more: Partial<TaskInfo> = {},
    labels: Record<string, string> = {},
  ): () => Promise<Outcome> {
    launcher.host.install(definitionOf(TASK, labels, more));
    const task = readService(launcher.host, "db").installed[0] as Installed;
    recorder = new Recorder(launcher, task);
    const attempt = (): Attempt => new Attempt(launcher, task, recorder, launcher.leader, () => isWanted);
    // With this limit, a mutant that polls forever fails quickly.
    return () => launcher.host.clock.until(attempt().run(), 180);
  }

  describe("with a volume", () => {
    const blocked = (task: string): Outcome => ({ kind: "blocked", why: inUse(task) });

    const withTasks = (state: MasterState | undefined, ...frameworks: string[]): MasterState =>
      masterState(
        frameworks.map((one) => frameworkJson(one, taskJson(FILL))),
        { slaves: state?.slaves },
      );

    /** Changes the cluster while the volume is filled, and undoes that after some seconds. */
    function afterFill(change: () => unknown, seconds = Infinity): void {
      const state = withTasks(launcher.host.state, "F9");
      launcher.onFill = (request) => {
        change();
        launcher.host.clock.after(seconds, () => ([launcher.executors, launcher.host.state] = [[], state]));
        return filled(request);
      };
    }
    const lingers = (): unknown => (launcher.executors = [{ id: FILL }]);
    const listed = (): unknown => (launcher.host.state = withTasks(launcher.host.state, "F0", "F9"));

    // prettier-ignore
    it.each<[string, () => unknown, object, string[], number]>([
      ["fills it, and then starts", () => undefined, SUBMITTED, [FILL, TASK], 0],
      ["launches nothing while another start claims it", () => launcher.claim(OLD), blocked(OLD), [], 0],
      ["launches nothing while another task has it", () => (launcher.executors = [WRITER]), blocked(OLD), [], 0],
      ["does not start if another task has got it during the fill", () => afterFill(() => (launcher.executors = [WRITER])), blocked(OLD), [FILL], 2.9],
      ["waits until the leader has forgotten the fill", () => afterFill(listed, 0.45), SUBMITTED, [FILL, TASK], 0.5],
      ["waits 3 seconds at most for that", () => afterFill(listed), SUBMITTED, [FILL, TASK], 3],
      ["waits until the agent has cleaned up after the fill", () => afterFill(lingers, 10), SUBMITTED, [FILL, TASK], 10.9],
      ["waits two minutes at most for that", () => afterFill(lingers), blocked(FILL), [FILL], 122.9],
      ["stops waiting if it is no longer wanted", () => afterFill(() => (lingers(), (isWanted = false))), CANCELLED, [FILL], 3.9],
    ])("%s", async (_, arrange, outcome, launched, seconds) => {
      arrange();

      expect([await prepare(WITH_VOLUME)(), launcher.launched]).toEqual([outcome, launched]);
      expect(launcher.host.clock.elapsed()).toBeCloseTo(seconds);
    });

    it("claims it against other starts, and marks the fill as such", async () => {
      await prepare(WITH_VOLUME)();

      expect(launcher.claims.rivalOf(parseTaskId(OLD) as TaskId, new Map([[VOLUME, []]]))).toBe(TASK);
      expect(launcher.requests.map(({ task }) => task.isFill)).toEqual([true, false]);
    });

    // prettier-ignore
    it.each<[string, string | undefined, DataGuard]>([
      ["mark the data before an update to another image", undefined, { action: "mark", replica: 1, version: "h0" }],
      ["check the data before a rollback", "it has crashed", { action: "check", replica: 1, version: "h1" }],
    ])("has the fill %s", async (_, cause, guard) => {
      const mesos = { image: { type: "DOCKER", cached: true, docker: { name: "web:2" } } } as const;
      const attempt = prepare({ ...WITH_VOLUME, container: { type: "MESOS", ...WITH_VOLUME.container, mesos } });
      // A rollback has the generation after that of its update.
      const generation = (parseTaskId(TASK) as TaskId).generation - (cause === undefined ? 0 : 1);
      const before = [definitionOf("db-1-20261201000000", { [LABELS.definition]: "h0" })];
      writeUpdate(launcher.host, "db", { generation, before, hasServed: true, limitSec: 600, cause });
      launcher.services.set("db", readService(launcher.host, "db"));
      await attempt();

      const fill: TaskInfo = JSON.parse(launcher.requests[0]?.definition ?? "");
      const request: FillRequest = JSON.parse(fill.command.arguments?.at(-1) ?? "");
      expect(request).toMatchObject({ guard, mounts: [{ path: "/data", isGuarded: true }] });
    });

    // prettier-ignore
    it.each<[string, (request: LaunchRequest) => RunResult, Partial<TaskRecord>]>([
      ["fails", (request) => filled(request, "TASK_FAILED", "no image"), { state: "", failures: 1, refusal: "earlier" }],
      ["loses a layer to another pull", (request) => filled(request, "TASK_FAILED", "Failed to remove 'x' after extraction"), { failures: 0 }],
      ["refuses its path", (request) => filled(request, "TASK_FAILED", BAD_PATH), { state: "BAD_VOLUME", refusal: expect.stringContaining("is a file") }],
      ["takes too long", () => ({ kind: "late" }), { output: [expect.stringContaining("has not ended within 1800s")] }],
    ])("does not start if the fill %s", async (_, onFill, record) => {
      const attempt = prepare(WITH_VOLUME);
      launcher.onFill = onFill;
      recorder.set({ refusal: "earlier" });

      expect([await attempt(), launcher.launched, recorder.record]).toMatchObject([{ kind: "over" }, [FILL], record]);
    });
  });

  // prettier-ignore
  it.each<[string, LaunchResult, object, Partial<TaskRecord>]>([
    ["is submitted", SUBMITTED as LaunchResult, SUBMITTED, { tries: 0 }],
    ["is cancelled", { kind: "cancelled" }, CANCELLED, { tries: 0 }],
    ["fails with its mesos-execute", ENDED, OVER, { tries: 1, failures: 1, state: "ENDED", output: ["mesos-execute ended with exit code 1", expect.any(String)] }],
    ["finds no master", { kind: "no-master" }, { kind: "over", pauseSec: 10 }, { output: ["no leading master within 45s; starting again"] }],
    ["gets no offer", { kind: "no-offer" }, { kind: "over", pauseSec: 10 }, { output: ["no sufficient offer within 10s; starting again"] }],
  ])("without a volume %s", async (_, result, outcome, record) => {
    launcher.onLaunch = () => result;

    expect([await prepare()(), launcher.launched, recorder.record]).toMatchObject([outcome, [TASK], record]);
    expect(recorder.record.restarts).toBeUndefined();
  });

  it("reports to the other parts that it gets no offer", async () => {
    launcher.onLaunch = () => ({ kind: "no-offer" });
    await prepare()();

    expect(launcher.hindrances).toEqual(["no sufficient offer within 10s"]);
  });

  it("notes that its followers must restart", async () => {
    launcher.host.amend("db", { restarts: ["web"] });
    await prepare()();

    expect(recorder.record.restarts).toEqual({ stage: "starting", followers: [] });
  });

  it("reads the service again if its definition is damaged or gone", async () => {
    const [attempt, file] = [prepare(), `${launcher.host.paths.tasks}/${TASK}.json`];
    launcher.host.files.put(file, "{");
    await attempt();
    launcher.host.files.remove(file);

    expect([await attempt(), launcher.requests, launcher.reloaded]).toMatchObject([OVER, [], ["db", "db"]]);
  });

  it.each([
    [3, undefined],
    [4, "access denied"],
  ])("that lacks a secret %i times in a row has the refusal %s", async (tries, refusal) => {
    const attempt = prepare(WITH_SECRET);
    for (let count = 0; count < tries; count++) expect(await attempt()).toEqual(OVER);

    expect([
      launcher.launched,
      recorder.record.state,
      recorder.record.tries,
      recorder.record.refusal,
    ]).toEqual([[], "NO_SECRET", tries, refusal]);
  });

  it("needs room only until its mesos-execute runs, and counts once", async () => {
    launcher.view = viewOf({ ...FULL, slaves: [...(FULL.slaves ?? []), agentJson(2)] }, 0);
    await prepare()();
    const { isStillWanted, line } = lastRequest();
    const answers = [isStillWanted()];
    launcher.view = viewOf(FULL, 0);
    answers.push(isStillWanted());
    for (const text of ["one", "two"]) line?.(text);
    answers.push(isStillWanted());
    isWanted = false;

    expect([...answers, isStillWanted()]).toEqual([true, false, true, false]);
    expect(recorder.record).toMatchObject({ tries: 1, output: ["one", "two"] });
  });
});

describe("a try to start the run of a job", () => {
  const SUBMITTED = { kind: "submitted", framework: "F1", agent: "A-1", hash: "h1" };
  const refused = (words: string): object => ({ kind: "refused", why: expect.stringContaining(words) });
  const put = (kind: string, text = ""): void =>
    launcher.host.files.put(`${launcher.host.paths.jobs}/db.${kind}`, text);
  const launches = (result: LaunchResult) => (): unknown => (launcher.onLaunch = () => result);
  const fills = (onFill: ScriptedLauncher["onFill"]) => (): unknown => (launcher.onFill = onFill);
  const seemsFull = (): unknown => (launcher.view = viewOf(FULL, 0));

  function holdRuns(): void {
    launcher.host.files.makeFolder(launcher.host.paths.run, 0o755);
    suspendJobs(launcher.host);
  }

  function start(more: Partial<TaskInfo>, arrange?: () => unknown): Promise<RunOutcome> {
    put("json", JSON.stringify(definitionOf("db", { [LABELS.job]: "1 100 600 UTC" }, more)));
    arrange?.();
    return startRun(launcher, {
      task: parseTaskId(TASK) as TaskId,
      leader: launcher.leader,
      isStillWanted: () => isWanted,
    });
  }

  // prettier-ignore
  it.each<[string, () => unknown, object, string[]]>([
    ["fills it, and then starts", () => undefined, SUBMITTED, [FILL, TASK]],
    ["launches nothing while another start claims it", () => launcher.claim(OLD), refused(inUse(OLD)), []],
    ["launches nothing while another task has it", () => (launcher.executors = [WRITER]), refused(inUse(OLD)), []],
    ["launches nothing while it is restored", () => put("paused", '1\n{"kind":"restore"}'), refused("is stopped for a restore"), []],
    ["does not start if the fill fails", fills((request) => filled(request, "TASK_FAILED", "no image")), refused("could not be prepared: 'no image'"), [FILL]],
    ["does not start if the fill is killed", fills((request) => filled(request, "TASK_KILLED")), { kind: "refused", why: "its volumes could not be prepared" }, [FILL]],
    ["does not start if the fill refuses its path", fills((request) => filled(request, "TASK_FAILED", BAD_PATH)), refused("is a file"), [FILL]],
    ["does not start if the fill takes too long", fills(() => ({ kind: "late" })), refused("could not be prepared"), [FILL]],
    ["does not start if the fill is cancelled", fills(() => ({ kind: "cancelled" })), { kind: "cancelled" }, [FILL]],
  ])("with a volume %s", async (_, arrange, outcome, launched) => {
    expect([await start(WITH_VOLUME, arrange), launcher.launched]).toEqual([outcome, launched]);
  });

  // prettier-ignore
  it.each<[string, Partial<TaskInfo>, () => unknown, object, string[]]>([
    ["starts if a newer view shows room", {}, seemsFull, SUBMITTED, [TASK]],
    ["asks for no newer view if one agent has room", {}, () => ((launcher.view = viewOf({ ...FULL, slaves: [...(FULL.slaves ?? []), agentJson(2)] }, 0)), (launcher.host.state = FULL)), SUBMITTED, [TASK]],
    ["launches nothing without room", {}, () => (seemsFull(), (launcher.host.state = FULL)), refused("no agent has capacity"), []],
    ["is cancelled if the leader is gone", {}, () => (seemsFull(), (launcher.host.state = undefined)), { kind: "cancelled" }, []],
    ["launches nothing while its master is replaced", {}, holdRuns, refused("the master is about to be replaced"), []],
    ["launches nothing without its secret", WITH_SECRET, () => undefined, refused("access denied"), []],
    ["launches nothing if its definition is damaged", {}, () => put("json", "{"), refused("db.json is damaged"), []],
    ["launches nothing if its settings are damaged", {}, () => put("job"), refused("db.job is damaged"), []],
    ["launches nothing if its amendment is damaged", {}, () => launcher.host.files.put(`${launcher.host.paths.tasks}/db.amendment`, ""), refused("db.amendment is damaged"), []],
    ["passes an incomplete definition to mesos-execute", { container: undefined, labels: undefined }, () => undefined, { ...SUBMITTED, hash: "-" }, [TASK]],
    ["fails with its mesos-execute", {}, launches(ENDED), { kind: "refused", why: "mesos-execute has ended: no such flag; usage" }, [TASK]],
    ["finds no master", {}, launches({ kind: "no-master" }), refused("does not answer"), [TASK]],
    ["gets no offer", {}, launches({ kind: "no-offer" }), refused("no agent has capacity"), [TASK]],
  ])("without a volume %s", async (_, more, arrange, outcome, launched) => {
    expect([await start(more, arrange), launcher.launched]).toEqual([outcome, launched]);
  });

  it("gives the fill and the run their own ids, and claims the volume against other starts", async () => {
    await start(WITH_VOLUME);

    expect(
      launcher.requests.map(({ task, definition }) => [task.isFill, JSON.parse(definition).task_id.value]),
    ).toEqual([
      [true, FILL],
      [false, TASK],
    ]);
    expect(launcher.claims.rivalOf(parseTaskId(OLD) as TaskId, new Map([[VOLUME, []]]))).toBe(TASK);
  });

  it.each<[string, () => unknown, boolean]>([
    ["stays wanted while nothing changes", () => undefined, true],
    ["is no longer wanted once a restore has begun", () => put("paused"), false],
    ["is no longer wanted once its plan has changed", () => (isWanted = false), false],
  ])("%s", async (_, change, expected) => {
    await start({});
    change();

    expect(lastRequest().isStillWanted()).toBe(expected);
  });
});
