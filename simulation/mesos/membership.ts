import type { ClusterEffect, Happening } from "./cluster-event";
import { Agent, ClusterRules, ClusterState, Framework, tasksOn } from "./cluster-state";
import { agentReturns, elect, killsOn, loseLeader, named, NO_ID, silenced } from "./fail-over";
import { loseAgent } from "./framework";
import type { StatusUpdate } from "./status-update";
import { replaceFramework, type Transition, withdraw } from "./state-changes";
import { agentDisconnected, agentGivenUp, agentRemoved, agentUnregistered } from "./task-status";
import { resume } from "./update-stream";

/**
 * How long before it gives up a silent agent the leader notices that the connection is dead, in seconds. The real Mesos did so 15 to
 * 30 s before.
 */
const NOTICED_SEC = 20;

type Of<Kind extends Happening["kind"]> = Extract<Happening, { kind: Kind }>;

/** Starts a master. Once enough of them are up, one is elected leader. */
export function masterUp(state: ClusterState, event: Of<"masterUp">, rules: ClusterRules): Transition {
  const others = state.up.filter(({ address }) => address !== event.address);
  const up = [...others, { address: event.address, startedAt: event.at }];
  const after = { ...state, up };
  // an election is in progress
  if (event.at < state.leaderlessUntil) return { state: after, effects: [] };
  return elect(after, event, rules);
}

/** Ends a master. If it was the leader, all connections are lost. Without a majority there is no next leader. */
export function masterDown(state: ClusterState, event: Of<"masterDown">, rules: ClusterRules): Transition {
  const up = state.up.filter(({ address }) => address !== event.address);
  const after = { ...state, up };
  const isLed = state.leader !== undefined && state.leader.address !== event.address;
  // a leader without a majority ends itself
  if (isLed && up.length >= rules.quorum) return { state: after, effects: [] };
  if (state.leader === undefined) return { state: after, effects: [] };
  return loseLeader(after, event, rules);
}

/** Stops all masters from answering for a while. */
export function silence(state: ClusterState, { at, forSec }: Of<"silence">): Transition {
  return { state: { ...state, silentUntil: at + forSec }, effects: [] };
}

/** Registers an agent. One that is back keeps its id and the tasks that still run on it, and may have more resources. */
export function agentUp(state: ClusterState, event: Of<"agentUp">): Transition {
  const { machine, address, total, attributes, at } = event;
  const known = state.agents.find((agent) => agent.machine === machine);
  if (known) {
    const back: Agent = { ...known, total, reregisteredAt: at, downSince: undefined, seemsUp: undefined };
    return resume(replaceAgent(state, back), back.id);
  }
  const recovered = state.recovered.find(({ agent }) => agent.machine === machine);
  if (recovered) return agentReturns(state, recovered, at);
  const agent: Agent = { id: NO_ID, machine, address, total, attributes, registeredAt: at };
  return { state: named({ ...state, agents: [...state.agents, agent] }), effects: [] };
}

/** Handles an agent that stops answering. If that happens silently, the leader counts on it for some time yet. */
export function agentDown(state: ClusterState, event: Of<"agentDown">, rules: ClusterRules): Transition {
  const { machine, at: downSince, silently = false } = event;
  const found = state.agents.find((other) => other.machine === machine && other.downSince === undefined);
  if (found === undefined) return { state: silenced(state, machine, downSince), effects: [] };
  const down = replaceAgent(state, { ...found, downSince, seemsUp: true });
  const silent = { agent: found.id, downSince };
  const later = (afterSec: number, kind: "agentNoticed" | "agentLost"): ClusterEffect => ({
    kind: "later",
    afterSec,
    event: { kind, ...silent },
  });
  const lost = later(rules.agentTimeoutSec, "agentLost");
  const unnoticedSec = silently ? rules.agentTimeoutSec - NOTICED_SEC : 0;
  if (unnoticedSec > 0) return { state: down, effects: [later(unnoticedSec, "agentNoticed"), lost] };
  const noticed = agentNoticed(down, { kind: "agentNoticed", at: downSince, ...silent });
  return { state: noticed.state, effects: [lost, ...noticed.effects] };
}

/** Handles the end of the connection to an agent: it gets no more tasks. */
export function agentNoticed(state: ClusterState, event: Of<"agentNoticed">): Transition {
  const agent = silentAgent(state, event);
  if (agent === undefined) return { state, effects: [] };
  const silent = withdraw(
    replaceAgent(state, { ...agent, seemsUp: undefined }),
    (offer) => offer.agent === agent.id,
  );
  // without `--checkpoint`, a task is lost as soon as its agent is not connected
  return loseTasks(silent, agent, event.at, ({ info }) =>
    info.checkpoint ? undefined : agentDisconnected(agent.address),
  );
}

/** Removes an agent that has not answered for too long. A partition-aware framework waits forever for its task there. */
export function agentLost(state: ClusterState, event: Of<"agentLost">): Transition {
  const agent = silentAgent(state, event);
  if (agent === undefined) return { state, effects: [] };
  const without = { ...withoutAgent(state, agent), lostAgents: state.lostAgents + 1 };
  return loseTasks(without, agent, event.at, ({ info }) => agentRemoved(info.partitionAware));
}

/**
 * Drains an agent for an operator: its resources are not offered any more, and its tasks are killed. One that has not registered with
 * a new leader yet is drained when it does.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/http.cpp `Master::Http::_drainAgent`
 */
export function agentDrain(state: ClusterState, event: Of<"agentDrain">): Transition {
  const drained = changeAgent(state, event.agent, { draining: { markGone: event.markGone } });
  const agent = drained.agents.find(({ id }) => id === event.agent);
  return {
    state: withdraw(drained, (offer) => offer.agent === event.agent),
    effects: agent === undefined ? [] : killsOn(drained, agent),
  };
}

/**
 * Deactivates an agent for an operator: its offers are rescinded and no new ones are made, but its tasks keep running.
 *
 * @see https://github.com/apache/mesos/blob/master/src/master/http.cpp `Master::Http::_deactivateAgent`
 */
export function agentDeactivate(state: ClusterState, { agent }: Of<"agentDeactivate">): Transition {
  const deactivated = changeAgent(state, agent, { deactivated: true });
  return { state: withdraw(deactivated, (offer) => offer.agent === agent), effects: [] };
}

/** Reactivates a deactivated or drained agent for an operator. The allocator's next round offers its resources again. */
export function agentReactivate(state: ClusterState, { agent }: Of<"agentReactivate">): Transition {
  return { state: changeAgent(state, agent, { deactivated: undefined, draining: undefined }), effects: [] };
}

/**
 * Finishes draining agents that are empty: removes each if the operator asked for it, else marks it as drained.
 *
 * @param only id of the only agent to look at
 */
export function finishDraining({ state, effects }: Transition, at: number, only?: string): Transition {
  const empty = state.agents.filter(
    ({ id, draining }) => draining !== undefined && (only ?? id) === id && tasksOn(state, id).length === 0,
  );
  return empty.reduce<Transition>(
    (soFar, agent) => {
      const { id, draining = { markGone: false } } = agent;
      if (!draining.markGone) {
        const drained = { ...agent, draining: { ...draining, isDrained: true } };
        return { ...soFar, state: replaceAgent(soFar.state, drained) };
      }
      const gone = agentGone(soFar.state, { kind: "agentGone", agent: id, at });
      return { state: gone.state, effects: [...soFar.effects, ...gone.effects] };
    },
    { state, effects },
  );
}

/** Removes an agent for an operator, and ends everything that runs there. */
export function agentGone(state: ClusterState, event: Of<"agentGone">): Transition {
  const agent = state.agents.find(({ id }) => id === event.agent);
  if (agent === undefined) return forgetRecovered(state, event.agent);
  const lost = loseTasks(withoutAgent(state, agent), agent, event.at, ({ info }) =>
    agentGivenUp(info.partitionAware),
  );
  const shutdowns = state.frameworks.map(({ id }): ClusterEffect => ({
    kind: "shutdown",
    machine: agent.machine,
    framework: id,
  }));
  return { state: lost.state, effects: [...shutdowns, ...lost.effects] };
}

/** Removes an agent that has not registered with the leader yet. When it tries to, the leader orders it to end its tasks. */
function forgetRecovered(state: ClusterState, id: string): Transition {
  const gone = state.recovered.filter(({ agent }) => agent.id === id);
  return {
    state: { ...state, recovered: state.recovered.filter((one) => !gone.includes(one)) },
    effects: gone.flatMap(({ agent: { machine }, frameworks }) =>
      frameworks.map(({ id: framework }): ClusterEffect => ({ kind: "shutdown", machine, framework })),
    ),
  };
}

/**
 * Removes an agent that unregisters. It ends its tasks by itself, and may register again.
 *
 * @see https://github.com/apache/mesos/blob/master/src/master/master.cpp `Master::unregisterSlave`
 */
export function agentLeft(state: ClusterState, event: Of<"agentLeft">): Transition {
  const agent = state.agents.find(({ id }) => id === event.agent);
  if (agent === undefined) return { state, effects: [] };
  const without = { ...withoutAgent(state, agent), lostAgents: state.lostAgents + 1 };
  return loseTasks(without, agent, event.at, () => agentUnregistered(agent.address));
}

/** The agent that has been silent since then, unless it is back. */
function silentAgent(state: ClusterState, event: Of<"agentNoticed" | "agentLost">): Agent | undefined {
  return state.agents.find(({ id, downSince }) => id === event.agent && downSince === event.downSince);
}

function withoutAgent(state: ClusterState, agent: Agent): ClusterState {
  const rest = withdraw(state, (offer) => offer.agent === agent.id);
  return { ...rest, agents: rest.agents.filter((other) => other !== agent) };
}

/** Ends an agent's tasks for those frameworks for which `updateFor` returns an update. */
function loseTasks(
  state: ClusterState,
  { id: agent }: Agent,
  at: number,
  updateFor: (framework: Framework) => StatusUpdate | undefined,
): Transition {
  return state.frameworks.reduce<Transition>(
    (soFar, framework) => {
      const update = updateFor(framework);
      if (update === undefined) return soFar;
      const { framework: after, effects } = loseAgent(framework, { agent, update, at });
      return { state: replaceFramework(soFar.state, after), effects: [...soFar.effects, ...effects] };
    },
    { state, effects: [] },
  );
}

/** Changes an agent, whether it has registered with this leader or is only in the registry. */
function changeAgent(state: ClusterState, id: string, change: Partial<Agent>): ClusterState {
  const changed = (agent: Agent): Agent => (agent.id === id ? { ...agent, ...change } : agent);
  const recovered = state.recovered.map((one) => ({ ...one, agent: changed(one.agent) }));
  return { ...state, agents: state.agents.map(changed), recovered };
}

function replaceAgent(state: ClusterState, agent: Agent): ClusterState {
  return { ...state, agents: state.agents.map((other) => (other.id === agent.id ? agent : other)) };
}
