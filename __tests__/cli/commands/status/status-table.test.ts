import { type ReplicaStatus, isHealthy } from "../../../../client/cluster/replicas";
import { statusLines } from "../../../../cli/commands/status/status-table";
import { replicaTable } from "../../../../client/cluster/replica-table";

type Task = ReplicaStatus["mesos"][number];

const RUNNING: Task = { framework: "F-1", state: "TASK_RUNNING", agent: "10.0.1.5", declared: true };

function replica(...mesos: readonly Task[]): ReplicaStatus {
  const task = { task: "web-1-20260101000000", service: "web", image: "web:1" };
  return { ...task, unit: "active", restarts: 0, state: "TASK_RUNNING", mesos };
}

describe("a replica is healthy", () => {
  it.each<[string, boolean, readonly Task[]]>([
    ["if the master says so of its only task", true, [{ ...RUNNING, well: true }]],
    ["not while another task of it runs too", false, [{ ...RUNNING, well: true }, RUNNING]],
    ["not if the master denies it", false, [{ ...RUNNING, well: false }]],
    ["not if it runs nowhere", false, []],
  ])("%s", (_when, expected, mesos) => {
    expect(isHealthy(replica(...mesos))).toBe(expected);
  });

  it("if it has completed, unless it has routes", () => {
    const completed = { ...replica(), completed: "F-1" };

    expect([isHealthy(completed), isHealthy({ ...completed, routed: true })]).toEqual([true, false]);
  });
});

it("shows a replica once, with its newest definition, and that it has not been healthy yet", () => {
  const starting = replica({ ...RUNNING, healthy: null, well: false });

  expect(statusLines([starting, { ...starting, task: "web-1-20250101000000", image: "web:0" }])).toEqual([
    "replica  state    health    agent     address  restarts  image",
    "web-1    running  starting  10.0.1.5  -        0         web:1",
    "",
    "0 of 1 replica is healthy, 1 unhealthy",
  ]);
});

it("shows a canary in progress", () => {
  const canary = "canary for 20 s: 0 of 21 requests failed, old version 1 of 190";
  const old = { ...RUNNING, declared: false, healthy: true };

  expect(statusLines([{ ...replica(old), canary }]).slice(-3)).toEqual([
    `web: ${canary}`,
    "",
    "1 of 1 replica is healthy",
  ]);
});

it("names the services that were rolled back, once for each cause", () => {
  const web = { ...replica(RUNNING), rolled_back: "db has failed" };
  const others = [{ task: "web-2-20260101000000" }, { task: "db-1-20260101000000", service: "db" }];

  const lines = statusLines([web, ...others.map((one) => ({ ...web, ...one }))]);

  expect(lines.filter((line) => line.includes("db has failed"))).toEqual([
    expect.stringMatching(/^db, web: /),
  ]);
});

it("shortens an image in its middle, to fit the terminal", () => {
  const long = { ...replica(RUNNING), image: "registry.example.com/a-very-long-name-of-an-image:1.2.3" };
  const [, row] = replicaTable([long], 80);

  expect(row).toHaveLength(80);
  expect(row).toMatch(/ a-very.*….*:1\.2\.3$/);
});
