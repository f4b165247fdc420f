// Machines with a fault must report it, and must not become nodes while it lasts.
import { describeCluster, lab } from "../harness";
import type { Refusal } from "./refusal";
import { REFUSED_MACHINES } from "./refusals";
import { REFUSED_CLUSTERS } from "./refused-clusters";

/** Each refusal has a VPC range of its own, from this one on; lower ones are for clusters of the lab. */
const FIRST_RANGE = 100;

describeCluster(
  {
    name: "refusals",
    masters: 1,
    agents: 1,
    machines: lab({ onlyContainers: true }),
    start: async (place) => place,
  },
  (drill) => {
    let count = 0;
    const inLanes = (refusals: readonly Refusal[], lanes: number): void => {
      for (const { name, title, play } of refusals) {
        const range = FIRST_RANGE + count++;
        drill(name, title, (place) => play({ ...place, range }), { lane: String(range % lanes) });
      }
    };
    // Two cores can boot about six machines at once.
    inLanes(REFUSED_MACHINES, 6);
    inLanes(REFUSED_CLUSTERS, 2);
  },
);
