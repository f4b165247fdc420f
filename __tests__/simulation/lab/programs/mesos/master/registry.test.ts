import {
  awaitedAgent,
  isReadable,
  newestNodes,
  nextStatus,
  registeredAgents,
  ReplicaStatus,
} from "../../../../../../simulation/lab/programs/mesos/master/registry";
import { emptyCluster } from "../../../../../../simulation/mesos/cluster-state";
import { NOTHING } from "../../../../../../simulation/mesos/resources";

const replicas = (voting: number, empty: number): ReplicaStatus[] => [
  ...Array<ReplicaStatus>(voting).fill("VOTING"),
  ...Array<ReplicaStatus>(empty).fill("EMPTY"),
];

describe("a replica of the registry", () => {
  it.each([
    [1, 0, 1, "STARTING", "a single master's own, when it is new"],
    [2, 0, 2, "EMPTY", "one of two new ones, where there may be three"],
    [2, 0, 3, "STARTING", "one of three new ones"],
    [2, 1, 1, "EMPTY", "a new one with one that votes"],
    [2, 1, 2, "EMPTY", "one of two new ones with one that votes"],
    [2, 2, 1, "VOTING", "a new one with a quorum that votes"],
    [3, 0, 4, "EMPTY", "one of four new ones, where there may be five"],
    [3, 0, 5, "STARTING", "one of five new ones"],
  ])("with quorum %i, %i that vote and %i empty ones: is %s next, as %s", (quorum, voting, empty, next) => {
    expect(nextStatus("EMPTY", replicas(voting, empty), quorum)).toBe(next);
  });

  it.each([1, 2, 3])("votes in a new cluster with quorum %i, in whatever order the masters act", (quorum) => {
    const outcomes = (all: readonly ReplicaStatus[]): ReplicaStatus[] => {
      const later = all.flatMap((own, index) => {
        const next = nextStatus(own, all, quorum);
        return next === own ? [] : outcomes(all.map((other, at) => (at === index ? next : other)));
      });
      return [...new Set(later.length > 0 ? later : all)];
    };
    expect(outcomes(replicas(0, 2 * quorum - 1))).toEqual(["VOTING"]);
  });

  it("keeps its vote", () => expect(nextStatus("VOTING", replicas(1, 0), 2)).toBe("VOTING"));

  it("counts once after a restart, while the old session still has its node", () => {
    const nodes = ["10.0.0.4:5050_0000000002", "10.0.0.5:5050_0000000001", "10.0.0.4:5050_0000000000"];
    expect(newestNodes(nodes)).toEqual(nodes.slice(0, 2));
  });

  it("can be read only with a quorum", () => {
    expect(isReadable(replicas(1, 2), 2)).toBe(false);
    expect(isReadable(replicas(2, 1), 2)).toBe(true);
  });
});

describe("the registry", () => {
  const agent = {
    id: "S0",
    address: "10.0.1.4",
    total: NOTHING,
    attributes: { zone: "a" },
  };
  const there = { ...agent, id: "S1", machine: "10.0.1.5:5051", registeredAt: 5, reregisteredAt: 7 };

  it("has the agents that are there, and those its leader waits for", () => {
    const state = { ...emptyCluster(1), agents: [there], recovered: [awaitedAgent(agent, 3)] };
    expect(registeredAgents(state)).toEqual([{ ...agent, id: "S1" }, agent]);
  });
});
