import { readService } from "../../../launcher/model/declared";
import { LABELS } from "../../../launcher/model/definition";
import { MOVING_LABEL } from "../../../launcher/model/framework-info";
import { viewOf } from "../../../launcher/model/view";
import { type Circumstances, planService } from "../../../launcher/services/restart-and-update-rules";
import { awaitedReplicas, type Stage } from "../../../launcher/services/turn";
import { definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const NOW = 1000;
const GENERATIONS = { old: 20261201000000, mine: 20261202000000, new: 20261203000000 };
type Version = keyof typeof GENERATIONS;

const id = (version: Version, replica = 1): string => `web-${replica}-${GENERATIONS[version]}`;
const [OLD, MINE, NEW] = [id("old"), id("mine"), id("new")];

const CONDITIONS = {
  serves: {},
  up: { since: NOW - 4 },
  ahead: { since: NOW + 60 },
  starts: { state: "TASK_STARTING" },
  unhealthy: { healthy: false },
  ended: { state: "TASK_FAILED" },
  moves: {},
};

/** A task in Mesos: its version, its condition, and its id if that is not of the same version. Their frameworks are F0, F1 and so on. */
type Run = [Version, keyof typeof CONDITIONS, string?];

interface Setting extends Partial<Circumstances> {
  readonly stopsFirst?: boolean;
  /** Another version that this host has a definition of. */
  readonly earlier?: Version;
  /** The generation that has declared "mine" last. */
  readonly declaredAt?: number;
  readonly replicas?: number;
}

/** The plan of a host that wants the version "mine". */
function plan(runs: Run[], { stopsFirst, earlier, declaredAt, replicas = 1, ...at }: Setting = {}) {
  const host = new TestHost();
  const install = (version: Version, replica: number, isWanted: boolean): void => {
    const labels = {
      [LABELS.definition]: version,
      [LABELS.update]: stopsFirst ? "STOP_FIRST" : "START_FIRST",
    };
    host.install(definitionOf(id(version, replica), labels), isWanted);
  };
  for (let replica = 1; replica <= replicas; replica++) {
    install("mine", replica, true);
    if (earlier) install(earlier, replica, false);
  }
  if (declaredAt) host.files.put(`${host.paths.tasks}/web-1.wanted`, `${MINE} mine ${declaredAt}\n`);
  const frameworks = runs.map(([hash, condition, task = id(hash)], index) =>
    frameworkJson(`F${index}`, taskJson(task, { hash, ...CONDITIONS[condition] }), {
      labels: condition === "moves" ? [{ key: MOVING_LABEL }] : [],
    }),
  );
  const { tasks, leader } = viewOf(masterState(frameworks), NOW);
  const usual = { leader, leads: true, isSettled: true, now: NOW, periods: host.periods };
  const { decisions, endings, retired } = planService(readService(host, "web"), tasks, { ...usual, ...at });
  return {
    decisions: Object.fromEntries([...decisions].map(([definition, decision]) => [definition.id, decision])),
    ended: endings.map(({ task }) => task.framework),
    retired: retired.map((definition) => definition.id),
  };
}

const STOP = { stopsFirst: true };
const FOLLOWS = { leads: false };
const WENT_BACK = { declaredAt: GENERATIONS.new + 1 };

describe("the wanted definition of a replica", () => {
  // prettier-ignore
  it.each<[string, Run[], Setting, string | undefined, string[]]>([
    ["nobody leads", [], { leader: undefined, leads: false }, "wait no leading master answers", []],
    ["nothing runs", [], {}, "start", []],
    ["another host leads", [], FOLLOWS, "standby 10.0.0.1 leads", []],
    ["agents are not back", [], { isSettled: false }, "wait 0 agents have not come back to the new leader", []],
    ["it runs", [["mine", "serves"]], {}, "go", []],
    ["it runs, and another host leads", [["mine", "starts"]], FOLLOWS, `standby ${MINE} runs`, []],
    ["it is unhealthy, on which Mesos ends it", [["mine", "unhealthy"]], {}, "go", []],
    ["it runs under an earlier id", [["mine", "serves", OLD]], {}, "go", []],
    ["it runs under a later id", [["mine", "serves", NEW]], {}, "go", []],
    ["it has just ended", [["mine", "ended"]], {}, "wait its last task has just ended", []],
    ["another replica has just ended", [["mine", "ended", id("mine", 2)]], {}, "start", []],
    ["a replica runs that a deploy has removed", [["mine", "serves"], ["old", "serves", id("old", 2)]], {}, "go", ["F1"]],
    ["a replica runs that a missed deploy has added", [["mine", "serves"], ["mine", "serves", id("new", 2)]], {}, "go", []],
    ["it runs twice", [["mine", "serves"], ["mine", "serves"]], {}, "go", ["F1"]],
    ["it runs twice, once under a later id", [["mine", "serves"], ["mine", "serves", NEW]], {}, "go", ["F0"]],
    ["it runs twice, once healthy", [["mine", "starts"], ["mine", "up"]], {}, "go", ["F0"]],
    ["it runs twice, and another host leads", [["mine", "serves"], ["mine", "serves"]], FOLLOWS, `standby ${MINE} runs`, []],
    ["an older version serves", [["old", "serves"]], {}, "start", []],
    ["an older version has just come up", [["old", "up"]], {}, "start", []],
    ["it has just come up beside an older version", [["old", "serves"], ["mine", "up"]], {}, "go", []],
    ["it serves beside an older version", [["old", "serves"], ["mine", "serves"]], {}, "go", ["F0"]],
    ["it serves on an agent whose clock is ahead", [["old", "serves"], ["mine", "ahead"]], {}, "go", ["F0"]],
    ["an older version must end first", [["old", "serves"]], STOP, `wait ${OLD} must end first`, ["F0"]],
    ["that is so, and another host leads", [["old", "serves"]], { ...STOP, ...FOLLOWS }, `wait ${OLD} must end first`, []],
    ["that is so, and agents are not back", [["old", "serves"]], { ...STOP, isSettled: false }, `wait ${OLD} must end first`, []],
    ["a later version starts", [["new", "starts"]], {}, "start", []],
    ["a later version starts, and must be alone", [["new", "starts"]], STOP, `wait ${NEW} must end first`, []],
    ["both run, and must be alone", [["mine", "serves"], ["new", "starts"]], STOP, "go", ["F0"]],
    ["a later version has just come up", [["new", "up"]], {}, `wait ${NEW} has just come up`, []],
    ["a later version serves beside it", [["mine", "serves"], ["new", "serves"]], {}, undefined, ["F0"]],
    ["this host went back to it after that version", [["new", "serves"]], WENT_BACK, "start", []],
    ["it serves again beside that version", [["new", "serves"], ["mine", "serves"]], WENT_BACK, "go", ["F0"]],
    ["its agent is about to go", [["mine", "moves"]], {}, "start", []],
    ["its successor has just come up", [["mine", "moves"], ["mine", "up"]], {}, "go", []],
    ["its successor serves", [["mine", "moves"], ["mine", "serves"]], {}, "go", ["F0"]],
  ])("when %s", (_, runs, setting, decision, ended) => {
    const planned = plan(runs, setting);

    expect([planned.decisions[MINE], planned.ended]).toEqual([decision, ended]);
  });

  it("retires when a later deploy, which this host has missed, serves; on the leader only once nothing else runs", () => {
    // prettier-ignore
    const both: Run[] = [["mine", "serves"], ["new", "serves"]];

    expect(plan([["new", "serves"]]).retired).toEqual([MINE]);
    expect(plan(both, FOLLOWS).retired).toEqual([MINE]);
    expect(plan(both).retired).toEqual([]);
  });
});

describe("an earlier definition", () => {
  // prettier-ignore
  it.each<[string, Run[], Setting, string | undefined]>([
    ["goes on while the wanted one starts", [["old", "serves"], ["mine", "starts"]], {}, "go"],
    ["starts again while the wanted one starts", [["mine", "starts"]], {}, "start"],
    ["does not join a wanted one that has just come up", [["mine", "up"]], {}, `wait ${MINE} has just come up`],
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

  it("is left alone if it belongs to a deploy that has not written all its files", () => {
    expect(plan([], { earlier: "new" })).toEqual({ decisions: { [MINE]: "start" }, ended: [], retired: [] });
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
