import { Agent, ClusterState, Framework, freeOf, isActive, Offer, sum } from "./cluster-state";
import { amount, NOTHING, plus, Resources } from "./resources";

/** Smallest offer: this many cpus, or this many MiB of memory. */
const LEAST = { cpus: 0.01, mem: 32 };

/** An offer that is too small for any task. */
const TOO_LITTLE: Resources = { scalars: { cpus: 10 }, ranges: {} };

/**
 * Runs one round of the leader's allocator: each agent's free resources are offered to the framework with the smallest
 * share.
 *
 * The order of the agents is random, as in Mesos; the state contains the generator.
 *
 * @see https://github.com/apache/mesos/blob/master/src/master/allocator/mesos/hierarchical.cpp
 */
export function allocate(state: ClusterState, at: number): { state: ClusterState; offers: readonly Offer[] } {
  const { leader } = state;
  if (leader === undefined || at < state.silentUntil) return { state, offers: [] };
  const { items, seed } = shuffled(state.agents.filter(isActive), state.seed);
  if (!state.frameworks.some(isHungry)) return { state: { ...state, seed }, offers: [] };
  const after = items.reduce((current, agent) => offerAgent(current, agent, at), { ...state, seed });
  return { state: after, offers: after.offers.slice(state.offers.length) };
}

/** Whether a framework could get an offer in a later round. */
export function isHungry(framework: Framework): boolean {
  return framework.process !== undefined && framework.active && !framework.suppressed;
}

/** Offers all free resources of an agent to one framework. The others get none of them meanwhile. */
function offerAgent(state: ClusterState, agent: Agent, at: number): ClusterState {
  const [framework] = state.frameworks
    .filter(({ info, refused }) => info.offered !== "nothing" && (refused[agent.id] ?? 0) <= at)
    .filter(isHungry)
    .sort((a, b) => share(state, a) - share(state, b));
  const free = freeOf(state, agent);
  if (framework === undefined || !isWorthOffering(free)) return state;
  return addOffer(state, framework.id, agent.id, framework.info.offered === "too-little" ? TOO_LITTLE : free);
}

function addOffer(state: ClusterState, framework: string, agent: string, resources: Resources): ClusterState {
  const id = `${state.leader?.id}-O${state.issued.offers}`;
  return {
    ...state,
    issued: { ...state.issued, offers: state.issued.offers + 1 },
    offers: [...state.offers, { id, framework, agent, resources }],
  };
}

function isWorthOffering(resources: Resources): boolean {
  return amount(resources, "cpus") >= LEAST.cpus || amount(resources, "mem") >= LEAST.mem;
}

/** A framework's share: its part of all cpus or of all memory, whichever is larger. */
function share(state: ClusterState, { id, tasks }: Framework): number {
  const allocated = plus(sum(tasks), sum(state.offers.filter(({ framework }) => framework === id)));
  const total = state.agents.map((agent) => agent.total).reduce(plus, NOTHING);
  return Math.max(...["cpus", "mem"].map((name) => amount(allocated, name) / (amount(total, name) || 1)));
}

function shuffled<T>(items: readonly T[], seed: number): { items: readonly T[]; seed: number } {
  let state = seed;
  const keyed = items.map((item) => {
    // a linear congruential generator: good enough to vary an order, and the same on every run
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return { item, key: state };
  });
  return { items: keyed.sort((a, b) => a.key - b.key).map(({ item }) => item), seed: state };
}
