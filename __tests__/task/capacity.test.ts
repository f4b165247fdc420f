import * as fc from "fast-check";

import { capacityProblems } from "../../lib/task/placement/capacity";
import type { Demand } from "../../lib/task/placement/demand";
import { firstUnplaced } from "../../lib/task/placement/first-fit";

const AGENTS = { count: 3, resources: { cpus: 2, memoryMiB: 6144 } };

function demand(taskName: string, said: Partial<Demand> = {}): Demand {
  return {
    path: `shop/${taskName}`,
    taskName,
    replicas: 1,
    cpus: 0.1,
    memoryMiB: 32,
    hostPorts: [],
    spread: false,
    startsFirst: false,
    ...said,
  };
}

function problems(...demands: Demand[]): string[] {
  return capacityProblems("shop/Cluster", AGENTS, demands);
}

describe("capacityProblems", () => {
  it("are empty for tasks that use exactly all resources", () => {
    const web = demand("web", { replicas: 3, cpus: 1.9, memoryMiB: 6112, hostPorts: [80] });

    expect(problems(web, demand("rest", { cpus: 0.3 }))).toEqual([]);
  });

  it("are not caused by rounding errors", () => {
    expect(problems(demand("web", { replicas: 60, cpus: 0.1 }))).toEqual([]);
    expect(problems(demand("web", { replicas: 14, cpus: 0.4 }))).toEqual([]);
  });

  test.each<[Partial<Demand>, string]>([
    [
      { cpus: 1.91 },
      "'cpus' must be at most 1.9, as an agent has 2 and Mesos' executor takes 0.1, got 1.91; use less, or larger agents",
    ],
    [
      { memoryMiB: 6113 },
      "'memoryMiB' must be at most 6112, as an agent has 6144 and Mesos' executor takes 32, got 6113; " +
        "use less, or larger agents",
    ],
  ])("report a task that fits on no agent: %j", (said, message) => {
    expect(problems(demand("web", said))).toEqual([`shop/web: ${message}`]);
  });

  it("come from replicas that must be apart, and are more than the agents", () => {
    expect(problems(demand("web", { replicas: 3, spread: true }))).toEqual([]);
    expect(problems(demand("web", { replicas: 4, spread: true }))).toEqual([
      "shop/web: 'replicas' must be at most 3, as the cluster has 3 agents and 'spread' gives each replica its own, got 4; " +
        "use fewer replicas, or more agents",
    ]);
  });

  test.each<[Partial<Demand>, string]>([
    [{ replicas: 4, cpus: 1.501 }, "got 6.004 cpus of tasks for 6 cpus of 3 agents"],
    [{ replicas: 3, memoryMiB: 6100 }, "got 18460 MiB of tasks for 18432 MiB of 3 agents"],
  ])("report a sum above the agents' capacity: %j", (said, got) => {
    const rest = said.cpus === undefined ? [demand("rest", { memoryMiB: 160 })] : [];

    expect(problems(demand("web", said), ...rest)).toEqual([
      `shop/Cluster: the tasks must fit on the agents, ${got}; use fewer or smaller tasks, or more or larger agents`,
    ]);
  });

  it("include a spare replica of the largest task that starts first in an update", () => {
    const tasks = [
      demand("web", { cpus: 1.5, startsFirst: true }),
      demand("api", { cpus: 0.5, startsFirst: true }),
      demand("db", { cpus: 1.9, replicas: 2 }),
    ];

    expect(problems(...tasks)).toEqual([
      "shop/Cluster: the tasks must fit on the agents, got 7.3 cpus of tasks (1.5 of them to update the largest) " +
        "for 6 cpus of 3 agents; use fewer or smaller tasks, or more or larger agents",
    ]);
    expect(problems(...tasks.map((task) => ({ ...task, startsFirst: false })))).toEqual([]);
  });

  it("report a host port that is needed by more replicas than there are agents", () => {
    const router = demand("router", { replicas: 3, hostPorts: [80, 443] });

    expect(problems(router, demand("web", { hostPorts: [80] }), demand("api"))).toEqual([
      'shop/Cluster: port 80 can be used only once on each agent, got 4 replicas of "router" and "web" for 3 agents; ' +
        "use fewer replicas, another port, or more agents",
    ]);
  });

  it("report each port of a task that no agent offers", () => {
    const agents = { ports: [[80, 80] as const, [31000, 32000] as const] };
    const web = demand("web", { hostPorts: [80, 79, 31000, 32000, 32001] });

    expect(capacityProblems("c", agents, [web])).toEqual(
      [79, 32001].map(
        (port) =>
          `shop/web: 'hostPorts' must be ports the agents offer, 80 and 31000 to 32000, got ${port}; use one of those`,
      ),
    );
  });

  it("are checked only against the known properties of the agents", () => {
    const large = [demand("web", { cpus: 64, replicas: 9, hostPorts: [80] })];
    const { count, resources } = AGENTS;

    expect(capacityProblems("c", {}, large)).toEqual([]);
    expect(capacityProblems("c", { count }, large)).toEqual([expect.stringMatching(/^c: port 80 /)]);
    expect(capacityProblems("c", { resources }, large)).toEqual([
      expect.stringMatching(/^shop\/web: 'cpus' /),
    ]);
  });
});

describe("firstUnplaced", () => {
  test.each<[string, Demand[], string | undefined]>([
    ["4 × 1.5 cpus", [demand("web", { replicas: 4, cpus: 1.5 })], "web"],
    ["3 × 1.5 cpus", [demand("web", { replicas: 3, cpus: 1.5 })], undefined],
    ["14 × 0.4 cpus", [demand("web", { replicas: 14, cpus: 0.4 })], undefined],
    ["3 × 1.5 cpus, updated", [demand("web", { replicas: 3, cpus: 1.5, startsFirst: true })], "web"],
    [
      "small ones declared before large ones",
      [demand("small", { replicas: 15, cpus: 0.1 }), demand("large", { replicas: 3, cpus: 1.5 })],
      undefined,
    ],
    ["4 × 4 GiB", [demand("web", { replicas: 4, memoryMiB: 4096 })], "web"],
    [
      "a port on each agent",
      [demand("router", { replicas: 3, hostPorts: [80] }), demand("web", { hostPorts: [80] })],
      "web",
    ],
    [
      "a small one that must be on every agent",
      [demand("web", { replicas: 10, cpus: 0.2 }), demand("router", { replicas: 3, hostPorts: [80] })],
      undefined,
    ],
  ])("is computed for %s on 3 × 2 cpus and 6 GiB", (_, demands, unplaced) => {
    expect(firstUnplaced(AGENTS, demands)?.taskName).toBe(unplaced);
  });

  it("is undefined if the size of the agents is unknown", () => {
    expect(firstUnplaced({ count: 1 }, [demand("web", { cpus: 64 })])).toBeUndefined();
  });

  it("is always found if the sums do not fit", async () => {
    const amounts = fc.record({
      replicas: fc.integer({ min: 1, max: 5 }),
      cpus: fc.integer({ min: 1, max: 190 }).map((hundredths) => hundredths / 100),
      memoryMiB: fc.integer({ min: 32, max: 6112 }),
      startsFirst: fc.constant(false),
    });

    await fc.assert(
      fc.property(fc.array(amounts, { maxLength: 8 }), (all) => {
        const demands = all.map((amount, index) => demand(`t${index}`, amount));
        const fits = problems(...demands).length === 0;

        expect(fits || firstUnplaced(AGENTS, demands) !== undefined).toBe(true);
      }),
      { seed: 1 },
    );
  });
});
