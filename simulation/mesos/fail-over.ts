import type { ClusterEffect, Happening } from "./cluster-event";
import {
  type Agent,
  type ClusterRules,
  type ClusterState,
  type FailOverTimes,
  type Framework,
  type FrameworkInfo,
  isLive,
  type RecoveredAgent,
  type Task,
  tasksOn,
} from "./cluster-state";
import { replaceFramework, type Transition, still, tell, then } from "./state-changes";
import { knownToAgent, resume } from "./update-stream";

type Of<Kind extends Happening["kind"]> = Extract<Happening, { kind: Kind }>;

/** Id of an agent that no leader has seen yet. */
export const NO_ID = "";

/** Removes the leader. The next one will know only what the agents report. */
export function loseLeader(
  state: ClusterState,
  { at, nextId }: Of<"masterDown">,
  rules: ClusterRules,
): Transition {
  const { electionSec = 0 } = rules.failOver ?? {};
  const processes = state.frameworks.flatMap(({ process }) => (process === undefined ? [] : [process]));
  const leaderless: ClusterState = {
    ...state,
    leader: undefined,
    leaderlessUntil: at + electionSec,
    agents: [],
    recovered: [...state.recovered, ...state.agents.map((agent) => recoveredFrom(state, agent))],
    frameworks: [],
    removed: [],
    offers: [],
    lostAgents: 0,
  };
  const closed = processes.map((process) => tell(process, { kind: "closed", orderly: false }));
  if (electionSec === 0)
    return then({ state: leaderless, effects: closed }, (now) => elect(now, { at, id: nextId }, rules));
  const event = { kind: "election", id: nextId } as const;
  return { state: leaderless, effects: [...closed, { kind: "later", afterSec: electionSec, event }] };
}

/** Elects a leader, if enough masters are up, and makes the agents register with it. */
export function elect(
  state: ClusterState,
  { id, at }: { readonly id: string; readonly at: number },
  rules: ClusterRules,
): Transition {
  const [first] = state.up;
  if (state.leader !== undefined || first === undefined || state.up.length < rules.quorum)
    return still(state);
  const led = named({
    ...state,
    leader: { ...first, id, electedAt: at },
    agents: state.agents.map((agent) => registered(agent, at)),
    issued: { agents: 0, frameworks: 0, offers: 0 },
  });
  const { failOver } = rules;
  if (failOver === undefined) {
    const up = led.recovered.filter(({ agent }) => agent.downSince === undefined);
    return up.reduce((soFar, each) => then(soFar, (now) => agentReturns(now, each, at)), still(led));
  }
  return { state: led, effects: comeBack(led.recovered, id, failOver) };
}

/** Schedules when agents register again, one after another, and when those that have not are given up. */
function comeBack(
  agents: readonly RecoveredAgent[],
  leader: string,
  { reregisterSec, reregisterTimeoutSec }: FailOverTimes,
): ClusterEffect[] {
  return agents.flatMap(({ agent: { id: agent } }, index): ClusterEffect[] => {
    const afterSec = (reregisterSec * (index + 1)) / agents.length;
    return [
      { kind: "later", afterSec, event: { kind: "agentBack", agent, leader } },
      { kind: "later", afterSec: reregisterTimeoutSec, event: { kind: "agentMissing", agent, leader } },
    ];
  });
}

/** Registers an agent of an earlier leader with this one, unless it is down. */
export function agentBack(state: ClusterState, event: Of<"agentBack">): Transition {
  const recovered = awaited(state, event);
  if (recovered?.agent.downSince !== undefined) return still(state);
  return recovered ? agentReturns(state, recovered, event.at) : still(state);
}

/** Gives up an agent of an earlier leader. No framework is informed, because the leader does not know its tasks. */
export function agentMissing(state: ClusterState, event: Of<"agentMissing">): Transition {
  const recovered = awaited(state, event);
  if (recovered === undefined) return still(state);
  return still({ ...without(state, recovered), lostAgents: state.lostAgents + 1 });
}

/** Handles the return of an agent that an earlier leader knew. The current leader, if any, learns of its tasks. */
export function agentReturns(state: ClusterState, recovered: RecoveredAgent, at: number): Transition {
  const agent = { ...registered(recovered.agent, at), downSince: undefined };
  if (state.leader === undefined) return still(replaceRecovered(state, { ...recovered, agent }));
  const there = { ...without(state, recovered), agents: [...state.agents, agent] };
  return takeOver(there, recovered.frameworks, agent);
}

/**
 * Handles what an agent reports when it registers again. If it is being drained, its tasks are killed.
 *
 * @param frameworks those that it knows, with their tasks there
 */
export function takeOver(state: ClusterState, frameworks: readonly Framework[], agent: Agent): Transition {
  const known = frameworks.reduce(
    (soFar, framework) => then(soFar, (now) => learn(now, framework, agent)),
    still(state),
  );
  const resumed = then(known, (now) => resume(now, agent.id));
  return then(resumed, (now) => ({ state: now, effects: agent.draining ? killsOn(now, agent) : [] }));
}

/** The actions that kill every task on an agent. */
export function killsOn(state: ClusterState, { id, machine }: Agent): ClusterEffect[] {
  const live = tasksOn(state, id).filter(isLive);
  return live.map(({ framework, info }) => ({ kind: "kill", machine, framework, task: info.task_id.value }));
}

/** Marks an agent as down that has not registered again since an earlier leader was lost. */
export function silenced(state: ClusterState, machine: string, at: number): ClusterState {
  const recovered = state.recovered.find(({ agent }) => agent.machine === machine);
  if (recovered === undefined || recovered.agent.downSince !== undefined) return state;
  return replaceRecovered(state, { ...recovered, agent: { ...recovered.agent, downSince: at } });
}

/** Assigns ids to agents that have none yet, if there is a leader. */
export function named(state: ClusterState): ClusterState {
  const { leader } = state;
  if (leader === undefined) return state;
  let next = state.issued.agents;
  const agents = state.agents.map((agent) =>
    agent.id === NO_ID ? { ...agent, id: `${leader.id}-S${next++}` } : agent,
  );
  return { ...state, agents, issued: { ...state.issued, agents: next } };
}

/** A framework that the leader knows only from an agent. */
export function recoveredFramework(id: string, info: FrameworkInfo, tasks: readonly Task[]): Framework {
  return {
    id,
    info,
    process: undefined,
    active: false,
    recovered: true,
    suppressed: false,
    refused: {},
    registeredAt: 0,
    unregisteredAt: 0,
    tasks,
    unreachable: [],
    completed: [],
  };
}

/** An agent and its tasks, as it will report them to the next leader. */
function recoveredFrom(state: ClusterState, agent: Agent): RecoveredAgent {
  const frameworks = state.frameworks
    .map(({ id, info, tasks }) =>
      recoveredFramework(id, info, tasks.filter((task) => task.agent === agent.id).map(knownToAgent)),
    )
    .filter(({ tasks }) => tasks.length > 0);
  return { agent, frameworks };
}

/** Adds a framework's tasks on an agent to those the leader knows. If it has removed the framework, they are ended. */
function learn(state: ClusterState, from: Framework, agent: Agent): Transition {
  if (state.removed.some(({ id }) => id === from.id)) {
    return { state, effects: [{ kind: "shutdown", machine: agent.machine, framework: from.id }] };
  }
  const known = state.frameworks.find(({ id }) => id === from.id);
  if (known) {
    const ids = from.tasks.map(({ info }) => info.task_id.value);
    const others = (tasks: readonly Task[]) => tasks.filter(({ info }) => !ids.includes(info.task_id.value));
    // the agent may have missed the acknowledgement of an end
    const isSettled = (task: Task) =>
      !isLive(task) && known.completed.some(({ container }) => container === task.container);
    const tasks = [...others(known.tasks), ...from.tasks.filter((task) => !isSettled(task))];
    return still(replaceFramework(state, { ...known, tasks, unreachable: others(known.unreachable) }));
  }
  // it stays listed with its tasks forever, even if its process is gone
  return still({ ...state, frameworks: [...state.frameworks, from] });
}

function awaited(state: ClusterState, event: Of<"agentBack" | "agentMissing">): RecoveredAgent | undefined {
  if (state.leader?.id !== event.leader) return undefined;
  return state.recovered.find(({ agent }) => agent.id === event.agent);
}

function without(state: ClusterState, { agent }: RecoveredAgent): ClusterState {
  return { ...state, recovered: state.recovered.filter((other) => other.agent.id !== agent.id) };
}

function replaceRecovered(state: ClusterState, recovered: RecoveredAgent): ClusterState {
  const same = (other: RecoveredAgent) => other.agent.id === recovered.agent.id;
  return { ...state, recovered: state.recovered.map((other) => (same(other) ? recovered : other)) };
}

/** Marks an agent as registered, and as registered again if it already has an id from an earlier leader. */
function registered(agent: Agent, at: number): Agent {
  return { ...agent, registeredAt: at, reregisteredAt: agent.id === NO_ID ? undefined : at };
}
