import { generationAt } from "../../../machines/protocol/generation";
import { isStray, type StrayFacts } from "../../../machines/launcher/daemon/strays";
import { LABELS } from "../../../machines/runtime/model/definition";
import { readService } from "../../../machines/launcher/model/declared";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";
import { noteRemoval, readRemovals, readRemoved, versionOf } from "../../../machines/launcher/model/removals";
import { viewOf } from "../../../machines/runtime/model/view";
import { frameworkJson, masterState, taskJson, type TaskOptions } from "../support/mesos-state";
import { TestHost } from "../support/test-host";
import { RunningLauncher } from "./running-launcher";

const REMOVED_AT = 20261224020000;

describe("a task of the removed service web", () => {
  function isEnded({ id = `web-1-${REMOVED_AT}`, ...options }: TaskOptions, facts: Partial<StrayFacts>) {
    const { tasks } = viewOf(masterState([frameworkJson("F", taskJson(id, options))]), 0);
    const usual = {
      removals: new Map([["web", REMOVED_AT]]),
      kindOf: () => undefined,
      aloneSec: (framework: string) => (framework === "F" ? 10 : 0),
      leads: true,
      periods: DEFAULT_PERIODS,
    };
    return tasks.some((task) => isStray(task, { ...usual, ...facts }));
  }
  const JOB = { kindOf: () => "job" as const };

  // prettier-ignore
  it.each<[string, TaskOptions, Partial<StrayFacts>, boolean]>([
    ["is ended once nobody has held it for 10 seconds", {}, {}, true],
    ["is ended also by a host that does not lead", {}, { leads: false }, true],
    ["stays while another launcher may still take it over", {}, { aloneSec: () => 9 }, false],
    ["stays if a later deploy has declared it", { id: `web-1-${REMOVED_AT + 1}` }, {}, false],
    ["stays if it is not ours", { hash: "-" }, {}, false],
    ["stays if this host knows of no removal", {}, { removals: new Map() }, false],
    ["is left to the usual teardown if it has ended", { state: "TASK_FAILED" }, {}, false],
    ["is left to the rules of a new service with that name", {}, { kindOf: () => "service" }, false],
    ["is ended if a job has that name now", {}, { ...JOB, aloneSec: () => 0 }, true],
    ["is left to the leader if a job has that name now", {}, { ...JOB, leads: false }, false],
    ["is not mistaken for a run of that job", { labels: { [LABELS.job]: "1 100 600 UTC" } }, JOB, false],
  ])("%s", (_, task, facts, expected) => {
    expect(isEnded(task, facts)).toBe(expected);
  });
});

describe("a master remembers", () => {
  const FUTURE = 29990101000000;
  let host: TestHost;
  let folder: string;
  beforeEach(() => {
    host = new TestHost();
    folder = `${host.paths.root}/removed`;
  });

  it("the time of a removal, or the generation of a deploy whose clock was ahead", () => {
    noteRemoval(host, "web", [20000101000000]);
    noteRemoval(host, "db", [20000101000000, FUTURE]);

    expect(Object.fromEntries(readRemovals(host))).toEqual({
      web: generationAt(host.clock.now()),
      db: FUTURE,
    });
  });

  it("only the newest generation of a name", async () => {
    for (const generations of [[], [FUTURE], []]) noteRemoval(host, "web", generations);

    expect(host.files.list(folder)).toEqual([`web.${FUTURE}`]);
  });

  it("the version that was removed, also after a second removal", () => {
    const removed = { version: FUTURE, owners: ["shop"] };
    noteRemoval(host, "web", [], removed);
    for (const name of ["web", "db"]) noteRemoval(host, name, [FUTURE]);

    expect([[...readRemoved(host)], readRemoved(host, "db").size]).toEqual([[["web", removed]], 0]);
  });

  it("as that version, the last generation of any of its files", () => {
    const version = () => versionOf(readService(host, "web"));
    expect(version()).toBeUndefined();
    host.files.put(`${host.paths.tasks}/web-1-20000101000000.json`, "{}");
    expect(version()).toBe(20000101000000);
    host.files.put(`${host.paths.tasks}/web-1.wanted`, `web-1-20000101000000 abc ${FUTURE}\n`);
    expect(version()).toBe(FUTURE);
  });

  it("no file that a killed command has left", () => {
    host.files.put(`${folder}/web.${FUTURE}.12.new`, "");

    expect(readRemovals(host).size).toBe(0);
  });

  it("all other names when a removal is repeated", () => {
    for (let age = 1; age < 1000; age++) host.files.put(`${folder}/old-${age}.${20000101009000 - age}`, "");
    for (let tries = 0; tries < 2; tries++) noteRemoval(host, "web", []);

    expect(readRemovals(host).size).toBe(1000);
  });

  it("the last 1,000 names", () => {
    for (let age = 1; age <= 1000; age++) host.files.put(`${folder}/old-${age}.${20000101009000 - age}`, "");
    noteRemoval(host, "web", []);

    const removals = readRemovals(host);
    expect([removals.size, ...["web", "old-999", "old-1000"].map((name) => removals.has(name))]).toEqual([
      1000,
      true,
      true,
      false,
    ]);
  });
});

describe("a framework that an agent brings back without its task, and before its takeover", () => {
  it.each([
    ["is ended if it has our login", { principal: "launcher" }, ["F"]],
    ["stays if it has another", { principal: "marathon" }, []],
    ["stays while its mesos-execute is connected", { principal: "launcher", connected: true }, []],
  ])("%s", async (_, more, tornDown) => {
    const host = new RunningLauncher();
    host.add(frameworkJson("F", undefined, { connected: false, failover_timeout: 0, ...more }));
    await host.start(25);
    expect(host.tornDown).toEqual([]);

    await host.pass(15);
    expect(host.tornDown).toEqual(tornDown);
  });
});
