import { type Demand, spaceProblem } from "../../../../cli/deploy/data-from/space";
import type { Measures } from "../../../../client/cluster/volumes/volume-data";

const GB = 1e9;

/** A folder on the agent's disk, or with a second figure, a disk of its own. */
function place(agentFreeGB: number, ownFreeGB?: number, id = 2): Measures {
  const agentDisk = { id: 1, freeBytes: agentFreeGB * GB };
  return {
    bytes: 10 * GB,
    agentDisk,
    disk: ownFreeGB === undefined ? agentDisk : { id, freeBytes: ownFreeGB * GB },
  };
}

const copy = (target: Measures, more: Partial<Demand> = {}): Demand => ({
  name: "staging-data",
  agent: "agent-1",
  bytes: 10 * GB,
  target,
  ...more,
});

it.each([
  ["with a tenth to spare", true, [copy(place(11.3))]],
  ["without that", false, [copy(place(11))]],
  ["beside the source's local copy", true, [copy(place(21.3), { neighbour: place(21.3) })]],
  ["that leaves no space for the source's local copy", false, [copy(place(21), { neighbour: place(21) })]],
  ["on a disk, with the local copy on another", true, [copy(place(1, 12), { neighbour: place(1, 12, 3) })]],
  [
    "in a folder, if the source's disk prefers that place too",
    false,
    [copy(place(15), { neighbour: place(15, 50) })],
  ],
  ["for each of two folders on one disk", false, [copy(place(15)), copy(place(15))]],
  ["for each of two agents", true, [copy(place(15)), copy(place(15), { agent: "agent-2" })]],
])("a copy of 10 GB %s fits: %s", (_, fits, demands) => {
  expect(spaceProblem(demands) === undefined).toBe(fits);
});

it("names the sizes and the agent", () => {
  expect(spaceProblem([copy(place(5))])).toBe(
    "the copy of 10.0 GB for staging-data needs 11.3 GB on agent-1, which has 5.0 GB free",
  );
});
