import { decisionText } from "../../../machines/launcher/model/decision";
import { readService, type Service } from "../../../machines/launcher/model/declared";
import { LABELS } from "../../../machines/runtime/model/definition";
import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";
import { type Leader, type Task, viewOf } from "../../../machines/runtime/model/view";
import {
  type ReconcileContext,
  type Plan,
  planService,
} from "../../../machines/launcher/services/restart-and-update-rules";
import { awaitedReplicas, type Stage, stagesOf } from "../../../machines/launcher/services/rolling-update";
import { definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const NOW = 1000;
const GENERATIONS = {
  oldest: 20261130000000,
  old: 20261201000000,
  mine: 20261202000000,
  new: 20261203000000,
};
type Version = keyof typeof GENERATIONS;

const id = (version: Version, replica = 1): string => `web-${replica}-${GENERATIONS[version]}`;
const [OLD, MINE, NEW] = [id("old"), id("mine"), id("new")];

const CONDITIONS = {
  serves: {},
  up: { since: NOW - 4 },
  ahead: { since: NOW + 60 },
  starts: { state: "TASK_STARTING" },
  staged: { state: "TASK_STAGING", statuses: [] },
  unhealthy: { healthy: false },
  ended: { state: "TASK_FAILED" },
  moves: {},
  canary: {},
};

/** A task in Mesos: its version, its condition, and its id if that is not of the same version. Their frameworks are F0, F1 and so on. */
type Run = [Version, keyof typeof CONDITIONS, string?];

interface Setting extends Partial<ReconcileContext> {
  readonly stopsFirst?: boolean;
  readonly mayComplete?: boolean;
  /** Another version that this host has a definition of. */
  readonly earlier?: Version;
  /** The generation that has declared "mine" last. */
  readonly declaredAt?: number;
  readonly replicas?: number;
  /** The only version that stops first, after a deploy has changed the strategy. */
  readonly onlyStopping?: Version;
  readonly withVolume?: Version;
  /** More files in the folder of tasks. One without a text is removed. */
  readonly files?: Readonly<Record<string, string | undefined>>;
}

/** The service on a host that wants the version "mine". */
function serviceOf({
  stopsFirst,
  mayComplete,
  onlyStopping,
  earlier,
  declaredAt,
  replicas = 1,
  files = {},
}: Setting): Service {
  const host = new TestHost();
  const install = (version: Version, replica: number, isWanted: boolean): void => {
    const labels = {
      [LABELS.definition]: version,
      [LABELS.update]: stopsFirst || version === onlyStopping ? "STOP_FIRST" : "START_FIRST",
    };
    host.install(
      definitionOf(id(version, replica), labels, {
        container_spec: { mayComplete: mayComplete || undefined },
      }),
      isWanted,
    );
  };
  for (let replica = 1; replica <= replicas; replica++) {
    install("mine", replica, true);
    if (earlier) install(earlier, replica, false);
  }
  if (declaredAt) host.files.put(`${host.paths.tasks}/web-1.wanted`, `${MINE} mine ${declaredAt}\n`);
  for (const [name, text] of Object.entries(files)) {
    if (text === undefined) host.files.remove(`${host.paths.tasks}/${name}`);
    else host.files.put(`${host.paths.tasks}/${name}`, text);
  }
  return readService(host, "web");
}

function tasksOf(runs: Run[]): readonly Task[] {
  const frameworks = runs.map(([hash, condition, task = id(hash)], index) =>
    frameworkJson(`F${index}`, taskJson(task, { hash, ...CONDITIONS[condition] }), {
      labels: condition === "moves" ? [{ key: MOVING_LABEL }] : [],
    }),
  );
  const { tasks } = viewOf(masterState(frameworks), NOW);
  return tasks.map((task, index) =>
    runs[index]?.[1] === "canary" ? { ...task, canary: { percent: 10 } } : task,
  );
}

const LEADER = viewOf(masterState(), NOW).leader as Leader;

function wholePlan(runs: Run[], setting: Setting = {}): Plan {
  const usual = { leader: LEADER, leads: true, isSettled: true, now: NOW, periods: DEFAULT_PERIODS };
  const service = serviceOf(setting);
  const installed = service.installed.map((one) => ({ ...one, hasVolumes: one.hash === setting.withVolume }));
  const tasks = tasksOf(runs).map((one) =>
    one.hash === setting.withVolume ? { ...one, volumes: ["volume-db"] } : one,
  );
  return planService({ ...service, installed }, tasks, { ...usual, ...setting });
}

function plan(runs: Run[], setting: Setting = {}) {
  const { decisions, endings, retired } = wholePlan(runs, setting);
  return {
    decisions: Object.fromEntries(
      [...decisions].map(([definition, decision]) => [definition.id, decisionText(decision)]),
    ),
    ended: endings.map(({ task }) => task.framework),
    retired: retired.map((definition) => definition.id),
  };
}

const STOP = { stopsFirst: true };
const FOLLOWS = { leads: false };
const WENT_BACK = { declaredAt: GENERATIONS.new + 1 };
const UPDATING = { files: { "web.previous": "" } };
const STOPPED = { files: { "web.paused": `${NOW}\n` } };
const COMPLETED = { mayComplete: true, files: { [`${MINE}.completion`]: '{"holds":true}' } };
const FILL = `web-1-fill-${GENERATIONS.mine}`;

describe("the wanted definition of a replica", () => {
  // prettier-ignore
  it.each<[string, Run[], Setting, string | undefined, string[]]>([
    ["nobody leads", [], { leader: undefined, leads: false }, "wait no leading master answers", []],
    ["nothing runs", [], {}, "start", []],
    ["it has completed", [], COMPLETED, "completed", []],
    ["it has completed, and another host leads", [], { ...COMPLETED, ...FOLLOWS }, "standby it has completed", []],
    ["it has completed beside the old version", [["old", "serves"]], COMPLETED, "completed", ["F0"]],
    ["it was restarted after it had completed", [], { ...COMPLETED, files: { [`${MINE}.completion`]: '{"holds":false}' } }, "start", []],
    ["the other masters were not asked yet", [], { mayComplete: true, mayLackCompletions: true }, "wait another master may know that it has completed", []],
    ["the other masters were not asked, but it never completes", [], { mayLackCompletions: true }, "start", []],
    ["another host leads", [], FOLLOWS, "standby 10.0.0.1 leads", []],
    ["agents are not back", [], { isSettled: false }, "wait 0 agents have not come back to the new leader", []],
    ["one agent is not back", [], { isSettled: false, leader: { ...LEADER, lacking: 1 } }, "wait 1 agent has not come back to the new leader", []],
    ["a deploy has not written it yet", [], { files: { [`${MINE}.json`]: undefined } }, undefined, []],
    ["the service was stopped by hand", [["old", "serves"]], { ...STOP, files: { "web.paused": "" } }, undefined, []],
    ["it has outlasted a stop", [["mine", "up"]], STOPPED, undefined, ["F0"]],
    ["it has outlasted a stop, and another host leads", [["mine", "up"]], { ...STOPPED, ...FOLLOWS }, undefined, []],
    ["it has ended after a stop", [["mine", "ended"]], STOPPED, undefined, []],
    ["it runs since a start that this host has missed", [["mine", "up"]], { files: { "web.paused": `${NOW - 4}\n` } }, undefined, []],
    ["it is launched after a start that this host has missed", [["mine", "staged"]], STOPPED, undefined, []],
    ["only the task that fills its volumes runs", [["mine", "serves", FILL]], {}, "start", []],
    ["its last task is shutting down", [], { ...STOP, stopping: tasksOf([["old", "serves"]]) }, `wait ${OLD} must end first`, []],
    ["its last task is shutting down, and it starts first", [], { stopping: tasksOf([["old", "serves"]]) }, "start", []],
    ["another replica is shutting down", [], { ...STOP, stopping: tasksOf([["old", "serves", id("old", 2)]]) }, "start", []],
    ["it runs", [["mine", "serves"]], {}, "go", []],
    ["it runs, and another host leads", [["mine", "starts"]], FOLLOWS, `standby ${MINE} runs`, []],
    ["it is unhealthy, on which Mesos ends it", [["mine", "unhealthy"]], {}, "go", []],
    ["it runs under an earlier id", [["mine", "serves", OLD]], {}, "go", []],
    ["it runs under a later id", [["mine", "serves", NEW]], {}, "go", []],
    ["it has just ended", [["mine", "ended"]], {}, "wait its last task has just ended", []],
    ["it has just ended beside an older version", [["old", "serves"], ["mine", "ended"]], {}, "wait its last task has just ended", []],
    ["another replica has just ended", [["mine", "ended", id("mine", 2)]], {}, "start", []],
    ["a replica runs that a deploy has removed", [["mine", "serves"], ["old", "serves", id("old", 2)]], {}, "go", ["F1"]],
    ["a replica runs that a missed deploy has added", [["mine", "serves"], ["mine", "serves", id("new", 2)]], {}, "go", []],
    ["it runs twice", [["mine", "serves"], ["mine", "serves"]], {}, "go", ["F1"]],
    ["it runs twice, once under a later id", [["mine", "serves"], ["mine", "serves", NEW]], {}, "go", ["F0"]],
    ["it runs twice, once healthy", [["mine", "starts"], ["mine", "up"]], {}, "go", ["F0"]],
    ["it runs twice, healthy under the earlier id", [["mine", "starts", NEW], ["mine", "up"]], {}, "go", ["F0"]],
    ["it runs twice, first under a later id", [["mine", "serves", NEW], ["mine", "serves"]], {}, "go", ["F1"]],
    ["it runs twice, and another host leads", [["mine", "serves"], ["mine", "serves"]], FOLLOWS, `standby ${MINE} runs`, []],
    ["an older version serves", [["old", "serves"]], {}, "start", []],
    ["an older version has just come up", [["old", "up"]], {}, "start", []],
    ["it has just come up beside an older version", [["old", "serves"], ["mine", "up"]], {}, "go", []],
    ["it serves beside an older version", [["old", "serves"], ["mine", "serves"]], {}, "go", ["F0"]],
    ["it serves on an agent whose clock is ahead", [["old", "serves"], ["mine", "ahead"]], {}, "go", ["F0"]],
    ["an older version must end first", [["old", "serves"]], STOP, `wait ${OLD} must end first`, ["F0"]],
    ["that is so, and another host leads", [["old", "serves"]], { ...STOP, ...FOLLOWS }, `wait ${OLD} must end first`, []],
    ["that is so, and agents are not back", [["old", "serves"]], { ...STOP, isSettled: false }, `wait ${OLD} must end first`, []],
    ["it must be alone, although the older version need not", [["old", "serves"]], { earlier: "old", onlyStopping: "mine" }, `wait ${OLD} must end first`, ["F0"]],
    ["an older version that must end first is still starting", [["old", "starts"]], STOP, `wait ${OLD} must end first`, ["F0"]],
    ["it must be alone, and is", [["mine", "starts"]], STOP, "go", []],
    ["it must be alone, and nothing runs", [], STOP, "start", []],
    ["it starts beside a later version", [["mine", "starts"], ["new", "starts"]], {}, "go", []],
    ["another version of the same second serves", [["new", "serves"]], { declaredAt: GENERATIONS.new }, "start", []],
    ["a later version serves on an agent that is about to go", [["mine", "serves"], ["new", "moves"]], {}, "go", []],
    ["a later version starts", [["new", "starts"]], {}, `standby ${NEW} runs a later version`, []],
    ["a later version has failed a check", [["new", "unhealthy"]], {}, `standby ${NEW} runs a later version`, []],
    ["a later version needs a successor", [["new", "moves"]], {}, `wait ${NEW} has just come up`, []],
    ["a later version starts, and must be alone", [["new", "starts"]], STOP, `wait ${NEW} must end first`, []],
    ["both run, and must be alone", [["mine", "serves"], ["new", "starts"]], STOP, "go", ["F0"]],
    ["a later version has just come up", [["new", "up"]], {}, `wait ${NEW} has just come up`, []],
    ["a later version serves beside it", [["mine", "serves"], ["new", "serves"]], {}, `standby ${NEW} runs a later version`, ["F0"]],
    ["this host went back to it after that version", [["new", "serves"]], WENT_BACK, "start", []],
    ["it serves again beside that version", [["new", "serves"], ["mine", "serves"]], WENT_BACK, "go", ["F0"]],
    ["its agent is about to go", [["mine", "moves"]], {}, "start", []],
    ["its successor has just come up", [["mine", "moves"], ["mine", "up"]], {}, "go", []],
    ["its successor is still starting", [["mine", "moves"], ["mine", "starts"]], {}, "go", []],
    ["its agent is about to go, and an older version serves", [["mine", "moves"], ["old", "serves"]], {}, "start", []],
    ["its successor serves", [["mine", "moves"], ["mine", "serves"]], {}, "go", ["F0"]],
  ])("gives the expected result when %s", (_, runs, setting, decision, ended) => {
    const planned = plan(runs, setting);

    expect([planned.decisions[MINE], planned.ended]).toEqual([decision, ended]);
  });

  it("stays when a later deploy serves, which this host has missed, and its own update is over", () => {
    // prettier-ignore
    const both: Run[] = [["mine", "serves"], ["new", "serves"]];

    expect(wholePlan([["new", "serves"]], UPDATING)).toMatchObject({
      retired: [],
      isChanging: false,
      isUpdated: true,
    });
    expect(plan(both, FOLLOWS).retired).toEqual([]);
    expect(plan(both).retired).toEqual([]);
  });

  it("retires instead if it may complete", () => {
    expect(plan([["new", "serves"]], { mayComplete: true }).retired).toEqual([MINE]);
  });

  it.each<Version>(["mine", "new"])(
    "retires instead if %s has a volume; on the leader only once nothing else runs",
    (withVolume) => {
      // prettier-ignore
      const both: Run[] = [["mine", "serves"], ["new", "serves"]];

      expect(plan([["new", "serves"]], { withVolume }).retired).toEqual([MINE]);
      expect(plan(both, { ...FOLLOWS, withVolume }).retired).toEqual([MINE]);
      expect(plan(both, { withVolume }).retired).toEqual([]);
    },
  );
});

describe("a service with a damaged file", () => {
  const [DEFINITION, AMENDMENT] = [`${MINE}.json`, "web.amendment"];
  const waits = (file: string): unknown => expect.stringMatching(new RegExp(`^wait /.*/${file} is damaged`));

  // prettier-ignore
  it.each<[string, Run[], Setting, string, unknown]>([
    ["does not start a damaged definition", [], {}, DEFINITION, waits(DEFINITION)],
    ["starts nothing without its amendment", [], {}, AMENDMENT, waits(AMENDMENT)],
    ["still looks after a task that runs", [["mine", "serves"]], {}, AMENDMENT, "go"],
    ["starts a replica whose own files are whole", [], { replicas: 2 }, `${id("mine", 2)}.json`, "start"],
    ["does not guess among several definitions", [], { earlier: "old" }, "web-1.wanted", undefined],
    ["does not end the old version for one that cannot start", [["old", "serves"]], { ...STOP, earlier: "old" }, AMENDMENT, `wait ${OLD} must end first`],
    ["does not take a replica for one that was scaled away", [["mine", "serves"], ["old", "serves", id("old", 2)]], {}, "web-2.wanted", "go"],
    ["keeps its previous version", [["mine", "serves"]], UPDATING, "web-2.wanted", "go"],
  ])("%s", (_, runs, setting, file, decision) => {
    const damaged = { ...setting, files: { ...setting.files, [file]: "" } };
    const { endings, retired, isUpdated } = wholePlan(runs, damaged);

    expect([plan(runs, damaged).decisions[MINE], endings, retired, isUpdated]).toEqual([decision, [], [], false]);
  });
});

describe("an earlier definition", () => {
  // prettier-ignore
  it.each<[string, Run[], Setting, string | undefined]>([
    ["goes on while the wanted one starts", [["old", "serves"], ["mine", "starts"]], {}, "go"],
    ["starts again while the wanted one starts", [["mine", "starts"]], {}, "start"],
    ["goes on beside a canary", [["old", "serves"], ["mine", "canary"]], {}, "go"],
    ["starts again beside a canary", [["mine", "canary"]], {}, "start"],
    ["does not join a wanted one that has just come up", [["mine", "up"]], {}, `wait ${MINE} has just come up`],
    ["does not join a wanted one that has just come up under an earlier id", [["mine", "up", id("oldest")]], {}, `wait ${id("oldest")} has just come up`],
    ["does not join a later version that has just come up", [["new", "up"]], {}, `wait ${NEW} has just come up`],
    ["starts beside an even older version", [["oldest", "up"]], {}, "start"],
    ["starts beside another version of the same second", [["oldest", "up", OLD]], {}, "start"],
    ["waits for the wanted one if it must be alone itself", [["mine", "starts"]], { onlyStopping: "old" }, `wait ${MINE} must end first`],
    ["waits for the wanted one if that must be alone", [["mine", "starts"]], { onlyStopping: "mine", isSettled: false }, `wait ${MINE} must end first`],
    ["retires when the wanted one serves", [["mine", "serves"]], {}, undefined],
    ["retires when it must end first", [["old", "serves"]], STOP, undefined],
  ])("%s", (_, runs, setting, decision) => {
    const { decisions, retired } = plan(runs, { earlier: "old", ...setting });

    expect([decisions[OLD], retired]).toEqual([decision, decision === undefined ? [OLD] : []]);
  });

  it("runs its replica until the update comes to it", () => {
    const { decisions, ended, retired } = plan([["mine", "starts"]], {
      earlier: "old",
      replicas: 2,
      ...STOP,
    });

    expect(decisions).toMatchObject({
      [id("mine", 2)]: "wait web-1 must be updated first",
      [id("old", 2)]: "start",
    });
    expect([ended, retired]).toEqual([[], [OLD]]);
  });

  it("lists the wanted task of that replica as queued", () => {
    const { queued } = wholePlan([["mine", "starts"]], { earlier: "old", replicas: 2, ...STOP });

    expect(queued.map((task) => task.id)).toEqual([id("mine", 2)]);
  });

  it("starts a successor for its moving task until the update comes to it, if only the wanted one must be alone", () => {
    const runs: Run[] = [
      ["mine", "starts"],
      ["old", "moves", id("old", 2)],
    ];

    expect(plan(runs, { earlier: "old", replicas: 2, onlyStopping: "mine" }).decisions[id("old", 2)]).toBe(
      "start",
    );
  });

  it("retires when a later deploy serves", () => {
    expect(plan([["new", "serves"]], { earlier: "old" }).retired).toEqual([OLD]);
  });

  it("retires if this host went back from it in the same second", () => {
    expect(plan([["mine", "serves"]], { earlier: "new", declaredAt: GENERATIONS.new }).retired).toEqual([
      NEW,
    ]);
  });

  it("is left alone if it belongs to a deploy that has not written all its files", () => {
    expect(plan([], { earlier: "new" })).toEqual({ decisions: { [MINE]: "start" }, ended: [], retired: [] });
  });
});

describe("a task ends", () => {
  const SECOND = id("old", 2);

  // prettier-ignore
  it.each<[string, Run[], Setting, string | undefined]>([
    ["if it has a twin", [["mine", "serves"], ["mine", "serves"]], {}, "framework F0 runs the same"],
    ["if it has moved", [["mine", "moves"], ["mine", "serves"]], {}, "its successor is healthy"],
    ["if the wanted version serves", [["old", "serves"], ["mine", "serves"]], {}, `${MINE} has replaced it`],
    ["if a later version serves", [["mine", "serves"], ["new", "serves"]], {}, `${NEW} has replaced it`],
    ["if a later version must be alone", [["mine", "serves"], ["new", "starts"]], STOP, `${NEW} runs, and must be alone`],
    ["if it must stop first", [["old", "serves"]], STOP, `${MINE} replaces it`],
    ["if a deploy has removed its replica", [["old", "serves", SECOND]], {}, "it is no longer wanted"],
    ["not before the update that removes its replica has succeeded", [["old", "serves", SECOND]], { files: { "web.previous": "{}" } }, undefined],
    ["during that update if the last replica must be alone", [["old", "serves", SECOND]], { ...STOP, files: { "web.previous": "{}" } }, "it is no longer wanted"],
    ["if it has outlasted a stop", [["mine", "serves"]], STOPPED, "the service was stopped"],
    ["not again if its removed replica has ended", [["old", "ended", SECOND]], {}, undefined],
    ["not by a host that does not lead", [["old", "serves", SECOND], ["mine", "serves"]], FOLLOWS, undefined],
    ["not if the last deploy has added its replica", [["mine", "serves", id("mine", 2)]], {}, undefined],
    ["not if a deploy is adding its replica", [["old", "serves", SECOND]], { files: { [`${SECOND}.json`]: "{}" } }, undefined],
    ["not if its wanted replica lacks a definition", [["old", "serves"]], { files: { [`${MINE}.json`]: undefined } }, undefined],
    ["not if this host knows no wanted replica", [["old", "serves"]], { files: { "web-1.wanted": undefined } }, undefined],
  ])("%s", (_, runs, setting, why) => {
    expect(wholePlan(runs, setting).endings.map((ending) => ending.why)).toStrictEqual(why ? [why] : []);
  });
});

describe("a service", () => {
  // prettier-ignore
  it.each<[string, Run[], Setting, boolean, boolean]>([
    ["is at rest while its wanted version runs", [["mine", "serves"]], {}, false, false],
    ["is at rest while nothing runs", [], {}, false, false],
    ["is at rest while it is stopped by hand", [["old", "serves"]], { files: { "web.paused": "", ...UPDATING.files } }, false, false],
    ["changes while it has an earlier definition", [["mine", "serves"]], { earlier: "old" }, true, false],
    ["changes while it runs twice", [["mine", "serves"], ["mine", "serves"]], {}, true, false],
    ["changes while another version runs one replica", [["old", "serves"]], { replicas: 2 }, true, false],
    ["changes while it moves", [["mine", "moves"]], {}, true, false],
    ["is updated once its wanted version serves", [["mine", "serves"]], UPDATING, false, true],
    ["is not updated while one replica is missing", [["mine", "serves"]], { ...UPDATING, replicas: 2 }, false, false],
    ["is not updated while nobody leads", [["mine", "serves"]], { ...UPDATING, leader: undefined }, false, false],
  ])("%s", (_, runs, setting, isChanging, isUpdated) => {
    expect(wholePlan(runs, setting)).toMatchObject({ isChanging, isUpdated });
  });

  it("starts all its replicas at once if no update has begun", () => {
    expect(Object.values(plan([], { earlier: "new", replicas: 2 }).decisions)).toEqual(["start", "start"]);
  });
});

describe("in an update, a replica", () => {
  // prettier-ignore
  it.each<[string, Run[], Setting, Stage]>([
    ["is done once only its wanted version serves", [["mine", "serves"], ["old", "ended"]], {}, "done"],
    ["is done while a twin is starting", [["mine", "serves"], ["mine", "starts"]], {}, "done"],
    ["has begun if that has just come up", [["mine", "up"]], {}, "begun"],
    ["has begun while an older version is left", [["mine", "serves"], ["old", "serves"]], {}, "begun"],
    ["has begun if it has no other definition", [], {}, "begun"],
    ["has begun if it has no definition at all", [], { files: { [`${MINE}.json`]: undefined } }, "begun"],
    ["is missing if its earlier definition does not run", [], { earlier: "old" }, "missing"],
    ["is missing while its volumes are filled", [["mine", "serves", FILL]], { earlier: "old" }, "missing"],
    ["is missing if its older version is unhealthy", [["old", "unhealthy"]], {}, "missing"],
    ["is serving if one older task is healthy", [["old", "unhealthy"], ["old", "up"]], {}, "serving"],
  ])("%s", (_, runs, setting, stage) => {
    expect(stagesOf(serviceOf(setting), tasksOf(runs), NOW, 5).get("web-1")).toBe(stage);
  });
});

describe("the replicas that an update may change", () => {
  const STAGES: Record<string, Stage> = { d: "done", b: "begun", m: "missing", s: "serving" };

  it.each<[string, string, number[]]>([
    ["the first one", "sss", [1]],
    ["none while one has begun", "dbs", []],
    ["the next one", "dss", [2]],
    ["a missing one before those that serve", "ssm", [3]],
    ["no missing one while a version is tried", "bsm", []],
    ["one of many until the version has worked", "s".repeat(30), [1]],
    ["then a tenth", `ddb${"s".repeat(27)}`, [4, 5]],
    ["one of ten", `d${"s".repeat(9)}`, [2]],
    ["two of eleven", `d${"s".repeat(10)}`, [2, 3]],
  ])("are %s", (_, letters, expected) => {
    const stages = new Map([...letters].map((letter, index) => [`${index + 1}`, STAGES[letter] ?? "done"]));
    const awaited = awaitedReplicas(stages);

    const free = [...stages].filter(([replica, stage]) => /^[ms]/.test(stage) && !awaited.has(replica));
    expect(free.map(([replica]) => Number(replica))).toEqual(expected);
  });
});

it("an update passes a replica that has completed, once its old version has ended", () => {
  const service = serviceOf({ ...COMPLETED, earlier: "old", replicas: 2 });
  const stages = (...runs: Run[]) => [...stagesOf(service, tasksOf(runs), NOW, 5).values()];

  expect(stages(["old", "serves"])).toEqual(["begun", "missing"]);
  expect(stages()).toEqual(["done", "missing"]);
});

describe("a service that is scaled", () => {
  const scaled = (replicas: number, more: Setting = {}): Setting => ({
    replicas: 2,
    ...more,
    files: { "web.scale": JSON.stringify({ replicas, declared: 2, at: 1 }), ...more.files },
  });
  const FIRST: Run = ["mine", "serves"];
  const second = (version: Version, generation = version): Run => [version, "serves", id(generation, 2)];
  const DAMAGED = { "web.amendment": "" };

  it.each<[string, Run[], Setting, string[]]>([
    ["ends the tasks of spare replicas", [FIRST, second("mine")], scaled(1), ["F1"]],
    ["ends each of them once", [second("old")], scaled(1), ["F0"]],
    ["ends its version under a later id", [second("mine", "new")], scaled(1), ["F0"]],
    ["ends another version of the same deploy", [second("old", "mine")], scaled(1), ["F0"]],
    ["spares the tasks of a deploy that it has missed", [second("new")], scaled(1), []],
    ["ends all at 0", [FIRST, second("mine")], scaled(0), ["F0", "F1"]],
    ["still ends a twin", [FIRST, FIRST], scaled(1), ["F1"]],
    ["leaves that to the leader", [second("mine")], scaled(1, FOLLOWS), []],
    ["asks the other masters first", [second("old")], scaled(1, { mayLackScales: true }), []],
    ["ends nothing with a damaged file", [second("mine")], scaled(1, { files: DAMAGED }), []],
    [
      "stays stopped with a damaged file",
      [FIRST],
      scaled(1, { files: { ...DAMAGED, ...STOPPED.files } }),
      ["F0"],
    ],
  ])("%s", (_, runs, setting, ended) => {
    expect(plan(runs, setting).ended).toEqual(ended);
  });

  it("starts no spare replica, and gives up its earlier definition", () => {
    expect(plan([FIRST], scaled(1, { earlier: "old" }))).toEqual({
      decisions: { [MINE]: "go" },
      ended: [],
      retired: [OLD, id("old", 2)],
    });
    expect(wholePlan([second("mine")], scaled(1)).endings[0]?.why).toBe("the service has fewer replicas now");
  });

  it("starts nothing before it has asked the other masters", () => {
    expect(Object.values(plan([FIRST], scaled(2, { mayLackScales: true })).decisions)).toEqual([
      "go",
      "wait another master may have scaled it",
    ]);
  });
});
