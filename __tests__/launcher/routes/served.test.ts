import { viewOf } from "../../../machines/runtime/model/view";
import { canaryShares, servedLines } from "../../../machines/launcher/routes/served";
import { agentJson, masterState, type TaskOptions } from "../support/mesos-state";
import { routed } from "./routed-host";

/** Its place in the list is the end of its address and of its framework's id; later ones started later. */
type Routed = TaskOptions & { readonly replica: string };

const [silent, drained] = [{ slave_id: "A-2" }, { slave_id: "A-3" }];
const slaves = [
  agentJson(1),
  agentJson(2, { active: false }),
  agentJson(3, { active: false, deactivated: true }),
];
const unchecked = { healthy: undefined };
const notYetChecked = { healthy: undefined, health_check: {} };

function served(tasks: Routed[], leaving: string[] = [], earlier: string[] = []): string[] {
  const frameworks = tasks.map(({ replica, ...options }, at) =>
    routed(`F-${at + 1}`, replica, { since: 1000.5 + at, address: `10.32.0.${at + 1}`, ...options }),
  );
  return servedLines(viewOf(masterState(frameworks, { slaves }), 2000).tasks, new Set(leaving), earlier);
}

const line = (replica: string, number: number) =>
  `${replica.replace(/-\d+$/, "")} 10.32.0.${number} 80,81 ${replica}`;
const [one, two] = [{ replica: "web-1" }, { replica: "web-2" }];

describe("the replicas that get requests", () => {
  it.each<[string, Routed[], string[], string[]]>([
    [
      "all healthy ones with routes",
      [one, { ...two, ...unchecked }, { replica: "db-1", labels: {} }, { replica: "web-2-10" }],
      [],
      [line("web-1", 1), line("web-2", 2), line("web-2-10", 4)],
    ],
    ["a healthy successor instead of the old task", [one, one], [], [line("web-1", 2)]],
    [
      "the old task while its successors start or fail",
      [one, { ...one, state: "TASK_STAGING" }, { ...one, ...notYetChecked }, { ...one, healthy: false }],
      [],
      [line("web-1", 1)],
    ],
    ["not the task that fills volumes", [{ replica: "web-1-fill", ...unchecked }], [], ["web"]],
    ["none that is leaving", [one, two], ["F-1", "F-22"], [line("web-2", 2)]],
    ["the old task if its successor is leaving", [one, one], ["F-2"], [line("web-1", 1)]],
    [
      "none in doubt beside a healthy one, even on a drained agent",
      [
        { ...one, healthy: false },
        { ...two, ...silent },
        { replica: "web-3", ...drained },
      ],
      [],
      [line("web-3", 3)],
    ],
    [
      "those in doubt if their service has no others",
      [{ ...one, healthy: false }, { ...two, ...silent }, { replica: "api-1" }],
      [],
      [line("api-1", 3), line("web-1", 1), line("web-2", 2)],
    ],
    [
      "none that starts or ends, but the service stays known",
      [
        { ...one, ...notYetChecked },
        { ...two, state: "TASK_KILLING" },
        { replica: "api-1", state: "TASK_FAILED" },
      ],
      [],
      ["web"],
    ],
  ])("are %s", (_, tasks, leaving, expected) => {
    expect(served(tasks, leaving)).toEqual(expected);
  });

  it("include the earlier ones of which a new leader knows nothing yet", () => {
    const earlier = [line("web-1", 7), line("web-2", 8), line("api-1", 9), "db"];

    expect(served([one], [], earlier)).toEqual([line("api-1", 9), line("web-1", 1), line("web-2", 8)]);
  });
});

describe("a canary", () => {
  /** The last task is the canary. */
  function tasksOf(tasks: Routed[], percent = 10) {
    const frameworks = tasks.map(({ replica, ...options }, at) =>
      routed(`F-${at + 1}`, replica, { since: 1000.5 + at, address: `10.32.0.${at + 1}`, ...options }),
    );
    const all = viewOf(masterState(frameworks, { slaves }), 2000).tasks;
    return all.map((task) => (task === all.at(-1) ? { ...task, canary: { percent } } : task));
  }
  const many = Array.from({ length: 39 }, (_, index) => ({ replica: `web-${index + 1}` }));

  it.each<[string, Routed[], number, number | undefined]>([
    ["gets its share", [one, one], 10, 10],
    ["gets no more than another replica", [...many, one], 10, 2.5],
    ["gets nothing once it has failed", [one, one], 0, undefined],
    ["gets nothing while it is unhealthy", [one, { ...one, healthy: false }], 10, undefined],
  ])("%s", (_, replicas, percent, expected) => {
    const tasks = tasksOf(replicas, percent);

    expect(canaryShares(tasks, new Set()).get("web:81")?.percent).toBe(expected);
    expect(servedLines(tasks, new Set())).toHaveLength(replicas.length - 1);
    expect(servedLines(tasks, new Set())).toContain(line("web-1", 1));
  });

  it("gets all requests only if no other replica is healthy", () => {
    const tasks = tasksOf([{ ...one, healthy: false }, one]);

    expect([servedLines(tasks, new Set()), canaryShares(tasks, new Set()).size]).toEqual([
      [line("web-1", 2)],
      0,
    ]);
  });

  it("does not take the place of a replica whose agent a new leader lacks", () => {
    expect(servedLines(tasksOf([one]), new Set(), [line("web-1", 7)])).toEqual([line("web-1", 7)]);
  });
});
