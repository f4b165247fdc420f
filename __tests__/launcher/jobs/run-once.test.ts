import type { LaunchRequest, LaunchResult, Update } from "../../../machines/launcher/daemon/controller";
import { Census } from "../../../machines/launcher/jobs/census";
import { Follower } from "../../../machines/launcher/jobs/follower";
import type { Job } from "../../../machines/launcher/jobs/job-files";
import { JobStore } from "../../../machines/launcher/jobs/job-store";
import { ListedRuns } from "../../../machines/launcher/jobs/listed-runs";
import { Planner } from "../../../machines/launcher/jobs/planner";
import { type Run, runId } from "../../../machines/launcher/jobs/runs";
import { isRefusal, Starter } from "../../../machines/launcher/jobs/starter";
import { LABELS } from "../../../machines/runtime/model/definition";
import type { FrameworkJson, GetTasks, MasterState } from "../../../machines/runtime/model/mesos-json";
import { type Task, type View, viewOf } from "../../../machines/runtime/model/view";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
  jobRecord,
} from "../support/mesos-state";
import { ScriptedLauncher } from "../support/scripted-launcher";
import type { TestHost } from "../support/test-host";

/** The run that is due when the clock begins. */
const RUN = runId("job", 1, 20261224030000);
const AGENT = "10.0.1.1:5051";

let launcher: ScriptedLauncher;
let host: TestHost;
let store: JobStore;
let planner: Planner;
let follower: Follower;
/** The answers of the agents, by their endpoints, and who was asked. */
let answers: Record<string, GetTasks | undefined>;
let asked: string[];

beforeEach(() => {
  launcher = new ScriptedLauncher();
  host = launcher.host;
  [store, planner] = [new JobStore(host), new Planner(host)];
  follower = new Follower(host, launcher.leader, store, planner);
  [answers, asked] = [{ [AGENT]: {} }, []];
  host.mesos.agentTasks = async (endpoint) => (asked.push(endpoint), answers[endpoint]);
  host.mesos.tasks = async () => (asked.push("leader"), {});
  put("job.json", JSON.stringify(definitionOf("job")));
  put("job.job", jobRecord());
  store.read("job");
});

const put = (file: string, text: string): void => host.files.put(`${host.paths.jobs}/${file}`, text);
const remove = (): unknown => (host.files.remove(`${host.paths.jobs}/job.job`), store.read("job"));
const job = (): Job => store.get("job") as Job;
const view = (more: Partial<MasterState> = {}): View => viewOf(masterState([], more), host.clock.now());
const listing = (
  state = "TASK_RUNNING",
  more: Partial<FrameworkJson> = {},
  id = RUN.id,
): Partial<MasterState> => ({
  frameworks: [frameworkJson("F1", taskJson(id, { state }), more)],
});

function askForRun(): void {
  put("job.asked", `${RUN.generation}`);
  store.read("job");
}

/** An answer that has a run in this state. */
function answerWith(state: string, id = RUN.id): GetTasks {
  const ids = { task_id: { value: id }, framework_id: { value: "F1" }, agent_id: { value: "A-1" } };
  return {
    tasks: [
      { ...ids, state, statuses: [{ ...ids, state }], labels: { labels: [{ key: LABELS.job, value: "" }] } },
    ],
  };
}

function record(state: string, more: Partial<Run> = {}): void {
  store.learn([
    {
      task: RUN,
      state,
      began: planner.now(),
      ended: 0,
      hash: "h1",
      agent: "A-1",
      framework: "F1",
      message: "",
      ...more,
    },
  ]);
}

describe("the census after an election", () => {
  const EARLY = "the leading master waits for its agents";
  const missing = (count: number): string =>
    `${count} of the agents have not said since the election what they run`;

  // prettier-ignore
  it.each<[string, Partial<MasterState>, number, string | undefined]>([
    ["is complete once all agents have answered", {}, 5, undefined],
    ["waits for an agent that does not answer", { slaves: [agentJson(1), agentJson(2)] }, 5, missing(1)],
    ["waits for agents that have not registered", { recovered_slaves: [agentJson(2), agentJson(3)] }, 5, missing(2)],
    ["waits while the leader knows no agent", { slaves: [] }, 5, EARLY],
    ["waits in the second of the election", {}, 0, EARLY],
    ["waits for 5 seconds", {}, 4, EARLY],
    ["does not wait for an election in the future", {}, -1, undefined],
  ])("%s", async (_, state, sinceSec, lacks) => {
    const census = new Census(host, { ...launcher.leader, electedAt: host.clock.now() - sinceSec });
    expect(census.lacks).toBe("the agents have not said yet what they run");

    await census.advance(view(state), () => undefined);

    expect(census.lacks).toBe(lacks);
  });

  it("asks each agent until it has answered, and keeps the runs", async () => {
    const { census } = follower;
    const learned: Run[] = [];
    const advance = (count: number): Promise<void> =>
      census.advance(view({ slaves: [1, 2, 3].slice(0, count).map((one) => agentJson(one)) }), (runs) =>
        learned.push(...runs),
      );
    await advance(2);
    answers["10.0.1.2:5051"] = { completed_tasks: answerWith("TASK_RUNNING").tasks };
    await advance(2);
    await advance(3);

    expect(asked).toEqual(["10.0.1.2:5051", AGENT, "10.0.1.2:5051"]);
    expect([learned, census.runs()]).toMatchObject(Array(2).fill([{ task: RUN, state: "TASK_KILLED" }]));
  });

  it("asks 50 agents at once", async () => {
    const done = follower.census.advance(
      view({ slaves: Array.from({ length: 60 }, (_, index) => agentJson(index)) }),
      () => undefined,
    );
    expect(asked).toHaveLength(50);
    await done;
    expect(asked).toHaveLength(60);
  });
});

describe("the leader gets the updates of a run", () => {
  it.each<[string, Partial<MasterState>, boolean]>([
    ["that runs", listing(), true],
    ["not once it has ended", listing("TASK_FAILED"), false],
    ["not while its agent is lost", listing("TASK_UNREACHABLE"), false],
    ["not while its framework is not connected", listing("TASK_RUNNING", { connected: false }), false],
  ])("%s", (_, state, expected) => {
    const listed = new ListedRuns(view(state));

    expect(listed.isWatched(listed.of("job")[0] as Task)).toBe(expected);
  });

  it("and a fill is no run", () => {
    expect(new ListedRuns(view(listing("TASK_RUNNING", {}, "job-1-fill-20261224030000"))).of("job")).toEqual(
      [],
    );
  });
});

describe("the record of a job", () => {
  /** Lets time pass, follows a view, and returns who was asked. */
  async function follow(
    afterSec: number,
    state: Partial<MasterState> = {},
    mustAsk = false,
  ): Promise<string[]> {
    await host.clock.pass(afterSec);
    asked = [];
    await follower.follow(new ListedRuns(view(state)), mustAsk);
    return asked;
  }

  it("gets the runs of the leader and of the census", async () => {
    host.mesos.tasks = async () => answerWith("TASK_FAILED", "job-2-20261224030000");
    answers[AGENT] = answerWith("TASK_FINISHED");
    await follow(7);

    expect([job().runs.map(({ state }) => state), follower.heardAt]).toEqual([
      ["TASK_FAILED", "TASK_FINISHED"],
      7,
    ]);
  });

  it("is not up to date until the leader has answered", async () => {
    host.mesos.tasks = async () => void asked.push("leader");
    await follow(0);

    expect([await follow(3), follower.heardAt]).toEqual([["leader"], -Infinity]);
  });

  // prettier-ignore
  it.each<[string, () => unknown, Partial<MasterState>, boolean, string[]]>([
    ["needs no request while nothing changes", () => undefined, {}, false, []],
    ["needs the leader after an update", () => undefined, {}, true, ["leader"]],
    ["needs the leader if the view has changed", () => undefined, listing(), false, ["leader"]],
    ["needs the leader while a run is due", askForRun, {}, false, ["leader"]],
    ["needs the leader if the view lacks its run", () => record("TASK_RUNNING"), {}, false, ["leader"]],
    ["needs the leader while a lost agent may have its run", () => record("TASK_UNREACHABLE", { began: planner.now() - 96, ended: 1 }), {}, false, ["leader"]],
    ["needs no request after the time limit of that run", () => record("TASK_UNREACHABLE", { began: planner.now() - 97, ended: 1 }), {}, false, []],
  ])("%s", async (_, change, state, mustAsk, expected) => {
    put("idle.job", jobRecord());
    store.read("idle");
    await follow(0);
    change();

    expect(await follow(3, state, mustAsk)).toEqual(expected);
  });

  it("needs the agent of a run only while the leader does not watch that, and not with every view", async () => {
    const slaves = [agentJson(1), agentJson(2)];
    answers["10.0.1.2:5051"] = {};
    record("TASK_FAILED", { task: runId("job", 1, 20261223030000), ended: 1, agent: "A-2" });
    record("TASK_RUNNING");
    const [watched, unwatched] = [true, false].map((connected) => ({
      slaves,
      ...listing("TASK_RUNNING", { connected }),
    }));
    await follow(0, watched);
    const requests = [await follow(3, watched)];
    for (const seconds of [3, 1, 0.5, 1]) requests.push(await follow(seconds, unwatched));

    expect(requests).toEqual([[], ["leader"], ["leader"], ["leader", AGENT], ["leader"]]);
  });

  const [LOST, OTHER] = [{ slaves: [agentJson(2)] }, "job-1-20261223030000"];
  const UNWATCHED = listing("TASK_STAGING", { connected: false });

  // prettier-ignore
  it.each<[string, string, Partial<Run>, GetTasks | undefined, Partial<MasterState>, string]>([
    ["the end that its agent knows", "TASK_RUNNING", {}, answerWith("TASK_FINISHED"), {}, "TASK_FINISHED "],
    ["no end while its agent runs it", "TASK_RUNNING", {}, answerWith("TASK_RUNNING"), {}, "TASK_RUNNING "],
    ["no end while its agent is registered and silent", "TASK_RUNNING", {}, undefined, { slaves: [agentJson(1), agentJson(2)] }, "TASK_RUNNING "],
    ["no end while the leader awaits its agent", "TASK_RUNNING", {}, undefined, { ...LOST, recovered_slaves: [agentJson(1)] }, "TASK_RUNNING "],
    ["no end while both have it as staging", "TASK_STAGING", {}, answerWith("TASK_STAGING"), UNWATCHED, "TASK_STAGING "],
    ["as dropped if only its agent's queue has it", "TASK_STAGING", {}, answerWith("TASK_STAGING"), listing("TASK_RUNNING", {}, OTHER), "TASK_DROPPED it did not reach its agent"],
    ["as gone if its agent has only another run", "TASK_RUNNING", {}, answerWith("TASK_RUNNING", OTHER), {}, "TASK_GONE its agent no longer has it"],
    ["as gone until 630 s after its time limit", "TASK_RUNNING", { began: -698 }, {}, {}, "TASK_GONE its agent no longer has it"],
    ["as unknown after that", "TASK_RUNNING", { began: -699 }, {}, {}, "TASK_UNKNOWN no agent remembers how it ended"],
    ["as unreachable if its agent is lost", "TASK_RUNNING", {}, undefined, LOST, "TASK_UNREACHABLE its agent was lost"],
    ["as unreachable early if it was staging", "TASK_STAGING", {}, undefined, LOST, "TASK_UNREACHABLE_EARLY its agent was lost"],
    ["as unreachable early if it was starting", "TASK_STARTING", {}, undefined, LOST, "TASK_UNREACHABLE_EARLY its agent was lost"],
    ["no second end while its agent stays lost", "TASK_UNREACHABLE_EARLY", { ended: 0.5 }, undefined, LOST, "TASK_UNREACHABLE_EARLY "],
    ["as gone if its lost agent is back without it", "TASK_UNREACHABLE", { ended: 0.5 }, {}, {}, "TASK_GONE its agent no longer has it"],
  ])("has, for a run that the leader does not watch, %s", async (_, state, { began = 0, ended }, answer, master, expected) => {
    record(state, { began: planner.now() + began, ended: ended === undefined ? 0 : planner.now() });
    await follow(0, master);
    answers[AGENT] = answer;
    for (const seconds of [2, 30]) await follow(seconds, master);

    expect(`${job().runs[0]?.state} ${job().runs[0]?.message}`).toBe(expected);
  });

  it("is left alone if the job is removed while its agent is asked", async () => {
    record("TASK_RUNNING");
    for (const seconds of [0, 2]) await follow(seconds);
    host.mesos.agentTasks = async () => (remove(), {});
    await follow(30);

    expect(store.all()).toEqual([]);
  });

  it("gives a run up only after its agent has missed it for 30 seconds in a row", async () => {
    record("TASK_RUNNING");
    for (const seconds of [0, 2]) await follow(seconds);
    answers[AGENT] = answerWith("TASK_RUNNING");
    await follow(28);
    answers[AGENT] = {};
    for (const seconds of [2, 29]) await follow(seconds);

    expect(job().runs[0]?.state).toBe("TASK_RUNNING");
  });
});

describe("the start of a run", () => {
  let starter: Starter;
  let mayStart: boolean;
  beforeEach(() => {
    [starter, mayStart] = [new Starter(launcher, store, planner), true];
    askForRun();
  });

  const start = (): Promise<void> => starter.start(job(), RUN, follower, () => mayStart);

  /** Whether the next start may begin if this process leads since 10 s, and the leader was last asked at this time. */
  function isReady(heardAt: number): boolean {
    follower.heardAt = heardAt;
    return starter.isReady(job(), follower, 10);
  }

  it("waits until the leader was asked 2 seconds after the last process has ended", () => {
    expect([isReady(11), isReady(12)]).toEqual([false, true]);
  });

  it("waits while another start is under way, and records the run", async () => {
    const done = start();
    expect(isReady(100)).toBe(false);
    await done;

    expect(job().runs).toEqual([
      {
        task: RUN,
        state: "TASK_STAGING",
        began: planner.now(),
        ended: 0,
        hash: "h1",
        agent: "A-1",
        framework: "F1",
        message: "",
      },
    ]);
    expect([isReady(100), host.tornDown]).toEqual([true, []]);
  });

  it("waits until the leader was asked 2 seconds after a cancelled one, which may have submitted the run", async () => {
    await host.clock.pass(20);
    launcher.onLaunch = () => ({ kind: "cancelled" });
    await start();

    expect([isReady(21), isReady(22), job().runs, host.logged]).toEqual([false, true, [], []]);
  });

  it("waits 30 seconds after a refusal, and reports the same reason once", async () => {
    launcher.onLaunch = (): LaunchResult => {
      throw new Error("disk full");
    };
    await start();
    expect(launcher.hindrances).toEqual(["disk full"]);
    await start();
    await host.clock.pass(29);
    expect(isReady(100)).toBe(false);
    await host.clock.pass(1);

    expect([isReady(100), launcher.hindrances, host.logged[0]]).toEqual([
      true,
      ["disk full"],
      `${RUN.id} does not start: disk full`,
    ]);
  });

  it("ends its run if the job was removed meanwhile", async () => {
    launcher.onLaunch = () => (remove(), { kind: "submitted", framework: "F1", agent: "A-1" });
    await start();

    expect(host.tornDown).toEqual(["F1"]);
  });

  // prettier-ignore
  it.each<[string, (request: LaunchRequest) => unknown, boolean]>([
    ["goes on while nothing changes", () => undefined, true],
    ["stops if the leader has changed", () => (mayStart = false), false],
    ["stops if a deploy has changed the job", () => put("job.job", jobRecord("h2")), false],
    ["stops if another master has started the run", () => record("TASK_RUNNING"), false],
    ["stops if another run is due instead", () => put("job.asked", `${RUN.generation + 1}`), false],
    ["stops if the job is removed", remove, false],
    ["goes on once its mesos-execute runs", ({ line }) => (line?.(""), record("TASK_RUNNING")), true],
    ["stops even then if the job is removed", ({ line }) => (line?.(""), remove()), false],
  ])("%s", async (_, change, expected) => {
    launcher.onLaunch = () => ({ kind: "cancelled" });
    await start();
    const request = launcher.requests[0] as LaunchRequest;
    change(request);

    expect(request.isStillWanted()).toBe(expected);
  });

  it.each<[string, Partial<Run>, Partial<Run>]>([
    ["that is in the record", { began: 5, hash: "h0" }, { began: 5, ended: 5, hash: "h0", agent: "A-1" }],
    ["that is not in the record yet", { task: runId("job", 1, 20261223030000) }, { hash: "h1", agent: "-" }],
  ])("ends if Mesos refuses a run %s", (_, known, expected) => {
    record("TASK_STAGING", known);
    const update: Update = { ...RUN, state: "TASK_ERROR", framework: "F1", message: "bad\nvalue" };

    starter.noteRefusal(job(), update);

    expect(job().runs[0]).toMatchObject({
      task: RUN,
      state: "TASK_ERROR",
      ended: planner.now(),
      message: "bad value",
      ...expected,
    });
  });

  const WITHDRAWN: Update = { ...RUN, state: "TASK_LOST", reason: "REASON_INVALID_OFFERS", framework: "F1" };

  it.each<[Partial<Update>, boolean]>([
    [{}, true],
    [{ state: "TASK_ERROR", reason: "REASON_TASK_INVALID" }, true],
    [{ reason: "REASON_SLAVE_REMOVED" }, false],
  ])("counts the update %j as a refusal: %s", (more, expected) => {
    expect(isRefusal({ ...WITHDRAWN, ...more })).toBe(expected);
  });

  it.each([
    ["drops its run if the offer was withdrawn", "F1", "TASK_DROPPED"],
    ["ignores that if another master has started the run", "F2", "TASK_STAGING"],
  ])("%s", (_, framework, expected) => {
    record("TASK_STAGING", { framework });
    starter.noteRefusal(job(), WITHDRAWN);

    expect(job().runs[0]?.state).toBe(expected);
  });
});
