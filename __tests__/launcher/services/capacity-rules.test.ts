import type { Agent } from "../../../machines/runtime/model/view";
import { type Demand, reservedFor, nextToMove } from "../../../machines/launcher/services/capacity-rules";

/** Agents with so many free CPUs. The first has the volume. */
function agents(...free: number[]): Agent[] {
  return free.map((cpus, index) => ({
    id: `A-${index}`,
    hostname: "",
    endpoint: "",
    isActive: true,
    isReachable: true,
    resources: { cpus: 8, spread: "[0-9]", ...(index === 0 && { "volume-db": 1 }) },
    used: { cpus: 8 - cpus },
  }));
}

function demand(replica: string, amounts: Record<string, number>): Demand {
  const scalars = Object.entries(amounts).map(([name, value]) => ({
    name,
    type: "SCALAR" as const,
    scalar: { value },
  }));
  return {
    replica,
    resources: [...scalars, { name: "spread", type: "RANGES", ranges: { range: [{ begin: 1, end: 1 }] } }],
  };
}

const DB = demand("db-1", { cpus: 3, "volume-db": 1 });
const webs = (sizes: number[]) => sizes.map((cpus, index) => demand(`web-${index + 1}`, { cpus }));

it.each<[string, number[], number[], string | undefined]>([
  ["waits if it fits only in the kept room", [4, 1], [], "db-1"],
  ["starts beside that room", [5, 1], [], undefined],
  ["starts if another agent has room", [3, 2], [], undefined],
  ["waits if a pending start may take the other room", [5, 2], [1], "db-1"],
  ["starts if the replica with volumes would not fit anyway", [2, 0], [1], undefined],
])("a task %s", (_, free, pending, keeper) => {
  expect(reservedFor(demand("api-1", { cpus: 2 }), agents(...free), [DB], webs(pending))).toBe(keeper);
});

it("a task that fits nowhere waits for no replica", () => {
  expect(reservedFor(demand("api-1", { cpus: 5 }), agents(4), [DB], [])).toBeUndefined();
});

it.each<[string, number[], number[], string | undefined]>([
  ["the first task that is enough", [1, 8], [2, 2], "web-1"],
  ["no small task if a large one must go anyway", [0, 8], [1, 3], "web-2"],
  ["no task without room elsewhere", [1, 2], [3, 2], "web-2"],
  ["tasks to several agents", [0, 2, 2], [2, 2], "web-2"],
  ["nothing if they do not all fit elsewhere", [0, 3], [2, 2], undefined],
  ["nothing if all are too little", [0, 8], [1, 1], undefined],
])("moves %s", (_, free, sizes, moved) => {
  const [home, ...others] = agents(...free);

  expect(nextToMove(DB, home as Agent, webs(sizes), others)?.replica).toBe(moved);
});
