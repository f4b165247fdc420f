import { progressOf, Stability } from "../../../machines/launcher/commands/reports/progress";
import { readService } from "../../../machines/launcher/model/declared";
import type { MasterState, TaskJson } from "../../../machines/runtime/model/mesos-json";
import { onlyService, viewOf } from "../../../machines/runtime/model/view";
import { definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

describe("a wait of 10 seconds for a task that must be healthy for 5", () => {
  // Each look has its time, what runs, and since when.
  test.each([
    ["nothing runs", "0", "again"],
    ["nothing has run in time", "0, 9, 10", "again again late"],
    ["it runs and goes on", "1 a 1, 5 a 1, 6 a 1", "again again done"],
    ["it has been running for long", "0 a -5", "done"],
    ["it has been running, not for long", "0 a -4, 1 a -4", "again done"],
    ["it flaps", "1 a 1, 5, 6 a 6, 10 a 6, 11 a 6", "again again again again done"],
    ["it flaps, unseen", "1 a 1, 6 b 4, 8 b 4, 9 b 4", "again again again done"],
    ["it runs at the last moment", "9 a 9, 13 a 9, 14 a 9", "again again done"],
    ["it runs at the last moment and then ends", "9 a 9, 12", "again late"],
    ["it runs at the last moment and then is another", "9 a 9, 12 b 11", "again late"],
    ["it runs too late", "9, 10 a 10", "again late"],
    ["the agent's clock is ahead", "1 a 90, 5 a 90, 6 a 90", "again again done"],
  ])("gives the expected result when %s", (_, looks, verdicts) => {
    const stability = new Stability(5);
    const given = looks.split(", ").map((look) => {
      const [now, runs = "", since = 0] = look.split(" ");
      return stability.evaluate(Number(now), 10, runs, Number(now) - Number(since));
    });

    expect(given.join(" ")).toBe(verdicts);
  });
});

describe("the progress of web-1 and web-2", () => {
  const [OLD, NEW, SECOND] = ["web-1-20260101000000", "web-1-20260201000000", "web-2-20260101000000"];
  const THIRD = "web-3-20260101000000";
  const good = taskJson(NEW, { since: 900 });
  const runs = (...tasks: TaskJson[]) =>
    masterState(
      [taskJson(SECOND, { since: 800 }), ...tasks].map((task, at) => frameworkJson(`F-${at}`, task)),
    );
  const lacking = { ...runs(good), recovered_slaves: [{ id: "A-2", hostname: "10.0.1.2" }] };

  function progress(state: MasterState | undefined) {
    const host = new TestHost();
    for (const id of [NEW, SECOND]) host.install(definitionOf(id));
    return progressOf(
      readService(host, "web").wanted,
      onlyService(viewOf(state, 1000), "web"),
      1000,
      host.periods,
    );
  }

  test.each<[string, MasterState | undefined, string]>([
    ["both run", runs(good), "since 900"],
    [
      "no master answers",
      undefined,
      "web-1 is unknown, as no leading master answers, web-2 is unknown, as no leading master answers",
    ],
    ["one does not run", runs(), "web-1 is not running"],
    ["one has just been launched", runs(taskJson(NEW, { state: "TASK_STAGING" })), "web-1 is TASK_STAGING"],
    ["one is unhealthy", runs(taskJson(NEW, { healthy: false })), "web-1 is TASK_RUNNING and not healthy"],
    ["one has another definition", runs(taskJson(OLD, { hash: "old" })), "web-1 is not running"],
    ["one has another id and this definition", runs(taskJson(OLD, { since: 900 })), "since 900"],
    [
      "one has no connection",
      { ...runs(), frameworks: runs(good).frameworks?.map((one) => ({ ...one, connected: false })) },
      "since 900",
    ],
    ["one has ended", runs(taskJson(NEW, { state: "TASK_FAILED" })), "web-1 is not running"],
    [
      "the volumes of one are being filled",
      runs(taskJson("web-1-fill-20260201000000")),
      "web-1 is not running",
    ],
    [
      "an old one is still there",
      runs(good, taskJson(OLD, { hash: "old", state: "TASK_KILLING" })),
      `web-1 runs, but ${OLD} is still there`,
    ],
    ["one runs twice", runs(good, good), `web-1 runs, but ${NEW} is still there`],
    [
      "other services run too",
      runs(good, taskJson("webs-3-20260101000000"), taskJson("web-1-1-20260101000000")),
      "since 900",
    ],
    ["a third runs", runs(good, taskJson(THIRD)), "web-3 is still there, and not wanted, end F-2"],
    [
      "a new leader lacks agents",
      { ...lacking, elected_time: 990 },
      "the leading master lacks 1 agent, which may come back with tasks it does not know",
    ],
    ["the leader has lacked agents for long", { ...lacking, elected_time: 900 }, "since 900"],
  ])("gives the expected result when %s", (_, state, expected) => {
    const { lacks, runs: named, since, surplus } = progress(state);
    const words = [
      ...(named === "" ? [] : [`since ${since}`]),
      ...[...lacks].map(([replica, { text }]) => `${replica} ${text}`),
      ...surplus.map(({ framework }) => `end ${framework}`),
    ];

    expect(words.join(", ")).toBe(expected);
  });

  it("names a task differently after it was unhealthy between two polls", () => {
    expect(progress(runs(good)).runs).not.toBe(progress(runs(taskJson(NEW, { since: 901 }))).runs);
  });
});
