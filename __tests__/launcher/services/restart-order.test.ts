import type { Update } from "../../../machines/launcher/daemon/controller";
import type { Installed } from "../../../machines/launcher/model/declared";
import { parseTaskId, type TaskId } from "../../../machines/runtime/model/ids";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";
import { NEW_RECORD, type Restarts, type TaskRecord } from "../../../machines/launcher/model/record";
import type { Task } from "../../../machines/runtime/model/view";
import {
  backOff,
  detailsOf,
  type Failed,
  refusalIn,
  restOf,
  withLines,
  withNextTry,
  withState,
} from "../../../machines/launcher/services/backoff";
import { nextRestarts } from "../../../machines/launcher/services/followers";
import { type PendingReplica, precedenceOf } from "../../../machines/launcher/services/precedence";

const NOW = 1000;
const idOf = (replica: string): TaskId => parseTaskId(`${replica}-20261224020000`) as TaskId;
const installed = (replica: string, more: Partial<Installed> = {}): Installed => ({
  ...idOf(replica),
  hash: "h1",
  stopsFirst: false,
  hasVolumes: false,
  restarts: [],
  resources: [{ name: "cpus", type: "SCALAR", scalar: { value: 1 } }],
  ...more,
});

describe("the next try of a task", () => {
  const waits = (failures: number, seconds: number): object => ({
    failures,
    retryAt: NOW + seconds,
    line: `quick failures in a row: ${failures}; the next try is in ${seconds}s`,
  });

  // prettier-ignore
  it.each<[string, number, Failed, object]>([
    ["waits 10 seconds after a quick failure", 0, { ranSec: 4 }, waits(1, 10)],
    ["waits twice as long after each further one", 2, { ranSec: 59 }, waits(3, 40)],
    ["waits five minutes at most", 2000, { ranSec: 0 }, waits(2001, 300)],
    ["begins at once if the task had come up", 0, { ranSec: 5 }, { failures: 1, retryAt: 0 }],
    ["forgets all failures if the task ran for a minute", 3, { ranSec: 60 }, { failures: 0, retryAt: 0 }],
    ["does not count a clash of two pulls", 3, { ranSec: 0, message: "Failed to remove '/layer' after extraction" },
      { failures: 3, retryAt: NOW + 3, line: expect.stringContaining("pulled at the same time") }],
  ])("%s", (_, failures, failed, expected) => {
    expect(backOff({ ...NEW_RECORD, failures }, failed, NOW, DEFAULT_PERIODS)).toEqual(expected);
  });

  it.each<[string, Partial<TaskRecord>, number]>([
    ["may begin once its time has come", { retryAt: NOW - 1 }, 0],
    ["must wait until its time", { retryAt: NOW + 301 }, 301],
    ["may begin if the clock was set back", { retryAt: NOW + 302 }, 0],
    ["never begins after a refusal of Mesos", { isGivenUp: true }, Infinity],
  ])("%s", (_, record, seconds) => {
    expect(restOf({ ...NEW_RECORD, ...record }, NOW, DEFAULT_PERIODS)).toBe(seconds);
  });

  it.each<[string, string, string | undefined, unknown]>([
    [
      "is useless if Mesos refuses the definition",
      "TASK_ERROR",
      undefined,
      expect.stringContaining("Mesos refuses"),
    ],
    [
      "is useless if the image is for another processor",
      "TASK_FAILED",
      "curl: '[wrong-platform] the image is for arm64'",
      "the image is for arm64",
    ],
    ["is useful after any other failure", "TASK_FAILED", undefined, undefined],
    ["is useful after any other end", "TASK_KILLED", "[wrong-platform] the image is for arm64", undefined],
  ])("%s", (_, state, message, refusal) => {
    expect(refusalIn({ state, message } as Update)).toEqual(refusal);
  });
});

describe("the record of a task", () => {
  const numbers = (from: number, count: number): string[] =>
    Array.from({ length: count }, (_, index) => `${from + index}`);

  it("keeps the output of the last try that had any", () => {
    const record = withNextTry(withNextTry({ ...NEW_RECORD, state: "TASK_FAILED", output: ["no image"] }));

    expect(record).toEqual({ ...NEW_RECORD, earlier: ["no image"], tries: 2 });
  });

  it("keeps the first 3 and the last 37 lines of output", () => {
    expect(withLines(NEW_RECORD, ...numbers(1, 50)).output).toEqual([...numbers(1, 3), ...numbers(14, 37)]);
  });

  it("keeps the last 40 lines of states and their details", () => {
    const details = detailsOf({ message: "killed", reason: "MEMORY", limitation: "mem" } as Update);
    const record = withState(
      withState({ ...NEW_RECORD, history: numbers(1, 40) }, 1.5, "A"),
      2,
      "B",
      details,
    );

    expect([record.state, detailsOf({} as Update)]).toEqual(["B", []]);
    expect(record.history).toEqual([
      ...numbers(6, 35),
      "1 A",
      "2 B",
      "    message: 'killed'",
      "    reason: MEMORY",
      "    resource limit violation: mem",
    ]);
  });
});

describe("the order of starts when resources are scarce", () => {
  const VOLUME = { hasVolumes: true };
  const PORT: Partial<Installed> = {
    resources: [...installed("a-1").resources, { name: "ports", type: "RANGES", ranges: { range: [] } }],
  };
  const lacking = (replica: string, more?: Partial<Installed>, lacksVolumes = false): PendingReplica => ({
    definition: installed(replica, more),
    lacksVolumes,
  });

  // prettier-ignore
  it.each<[string, Installed, PendingReplica[], string | undefined]>([
    ["a further replica waits for a first one", installed("web-2"), [lacking("api-2"), lacking("api-1")], "api-1"],
    ["a first replica waits for no other first one", installed("web-1"), [lacking("api-1")], undefined],
    ["a first replica waits for one with volumes", installed("web-1"), [lacking("api-1"), lacking("db-1", VOLUME)], "db-1"],
    ["nothing waits for a task whose volumes are away", installed("web-2"), [lacking("db-1", VOLUME, true)], undefined],
    ["nothing waits for a task with a host port", installed("web-2"), [lacking("edge-1", PORT)], undefined],
    ["a task with a host port waits for none", installed("edge-2", PORT), [lacking("db-1", VOLUME)], undefined],
  ])("%s", (_, task, others, first) => {
    expect(precedenceOf(others)(task)).toBe(first);
  });
});

describe("the followers of db-1", () => {
  const task = (replica: string, more: Partial<Task> = {}): Task =>
    ({
      ...idOf(replica),
      framework: replica,
      hash: "h1",
      state: "TASK_RUNNING",
      isHealthy: true,
      startedAt: NOW - 599,
      ...more,
    }) as Task;
  const [DB, WEB] = [task("db-1"), task("web-1")];
  const STARTING: Restarts = { stage: "starting", followers: [] };
  const WAITING: Restarts = { stage: "waiting", followers: ["web-1"] };
  const ENDING: Restarts = { stage: "ending", followers: ["web-1"] };

  // prettier-ignore
  it.each<[string, Restarts, Task[], boolean, Restarts | undefined]>([
    ["are the healthy tasks of the services that it names", STARTING, [DB, WEB, task("web-2", { isHealthy: false }), task("api-1")], false, ENDING],
    ["stay until it runs", STARTING, [task("db-1", { state: "TASK_STARTING" }), WEB], false, STARTING],
    ["stay while only another replica runs", STARTING, [task("db-2"), WEB], false, STARTING],
    ["stay while only another version runs", STARTING, [task("db-1", { hash: "h0" }), WEB], false, STARTING],
    ["stay while its volumes are filled", STARTING, [task("db-1", { isFill: true }), WEB], false, STARTING],
    ["stay until its successor runs", STARTING, [task("db-1", { isMoving: true }), WEB], false, STARTING],
    ["wait while replicas lack room", STARTING, [DB, WEB], true, WAITING],
    ["wait ten minutes at most", WAITING, [task("db-1", { startedAt: NOW - 600 }), WEB], true, ENDING],
    ["do not wait again once they are ending", ENDING, [DB, WEB], true, ENDING],
    ["restart only once", ENDING, [task("web-1", { framework: "next" })], false, undefined],
  ])("%s", (_, restarts, tasks, lacksCapacity, expected) => {
    const facts = { tasks, lacksCapacity, now: NOW, periods: DEFAULT_PERIODS };

    expect(nextRestarts(installed("db-1", { restarts: ["web"] }), restarts, facts)).toEqual(expected);
  });
});
