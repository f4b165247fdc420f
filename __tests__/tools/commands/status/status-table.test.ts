import { type CopyStatus, isWell } from "../../../../tools/cluster-client/replicas";
import { statusLines } from "../../../../tools/commands/status/status-table";

type Task = CopyStatus["mesos"][number];

const RUNNING: Task = { framework: "F-1", state: "TASK_RUNNING", agent: "10.0.1.5", declared: true };

function copy(...mesos: readonly Task[]): CopyStatus {
  const task = { task: "web-1-20260101000000", service: "web", image: "web:1" };
  return { ...task, unit: "active", restarts: 0, state: "TASK_RUNNING", mesos };
}

describe("a copy is well", () => {
  it.each<[string, boolean, readonly Task[]]>([
    ["if the master says so of its only task", true, [{ ...RUNNING, well: true }]],
    ["not while another task of it runs too", false, [{ ...RUNNING, well: true }, RUNNING]],
    ["not if the master denies it", false, [{ ...RUNNING, well: false }]],
    ["not if it runs nowhere", false, []],
    ["if the master of an earlier release knows of no trouble", true, [{ ...RUNNING, healthy: null }]],
    ["not if the master of an earlier release finds it unhealthy", false, [{ ...RUNNING, healthy: false }]],
  ])("%s", (_when, expected, mesos) => {
    expect(isWell(copy(...mesos))).toBe(expected);
  });
});

it("shows a copy once, with its newest definition, and that it has not been healthy yet", () => {
  const starting = copy({ ...RUNNING, healthy: null, well: false });

  expect(statusLines([starting, { ...starting, task: "web-1-20250101000000", image: "web:0" }])).toEqual([
    "copy   state    health  agent     address  restarts  image",
    "web-1  running  starts  10.0.1.5  -        0         :1",
    "",
    "0 of 1 are well",
  ]);
});
