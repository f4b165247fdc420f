import { memoized } from "../../lib/contracts/memoized";
import { minus, NOTHING, plus, Resources } from "./resources";
import type { StatusUpdate, TaskState } from "./status-update";
import type { TaskInfo } from "./task-info";

/** Settings of a cluster; times are in seconds. */
export interface ClusterRules {
  /**
   * Name of the cluster.
   *
   * @default - none
   */
  readonly name?: string;
  /** Addresses of its masters. */
  readonly masters: readonly string[];
  /** Number of masters that must be up for one of them to lead. */
  readonly quorum: number;
  /** How long an agent may be silent before it counts as lost. */
  readonly agentTimeoutSec: number;
  /** Time for which a framework gets no new offer of resources that it declined. */
  readonly refuseSec: number;
  /**
   * How long a change of the leader takes.
   *
   * @default - no time: every agent that answers registers with the next leader at once
   */
  readonly failOver?: FailOverTimes;
}

/** How long a change of the leader takes, in seconds. */
export interface FailOverTimes {
  /** From the end of a leader to the next one's election. */
  readonly electionSec: number;
  /** From an election until all agents that answer have registered again, one by one. Tasks are unknown until then. */
  readonly reregisterSec: number;
  /** From an election until an agent that has not registered again counts as lost. */
  readonly reregisterTimeoutSec: number;
}

/** A master that is up. */
export interface Master {
  readonly address: string;
  readonly startedAt: number;
}

/** The leading master. */
export interface Leader extends Master {
  /** Its id, with which all ids that it assigns begin. */
  readonly id: string;
  readonly electedAt: number;
}

/** A machine that runs tasks. */
export interface Agent {
  readonly id: string;
  /** Name of its machine. */
  readonly machine: string;
  readonly address: string;
  readonly total: Resources;
  /**
   * Attributes from its flags.
   *
   * @default - none
   */
  readonly attributes?: Readonly<Record<string, string>>;
  readonly registeredAt: number;
  readonly reregisteredAt?: number;
  /** Time at which it stopped answering. */
  readonly downSince?: number;
  /** Whether the leader has not noticed yet that it stopped answering. */
  readonly seemsUp?: boolean;
  /** Whether an operator has deactivated it: its tasks keep running, but its resources are not offered. */
  readonly deactivated?: boolean;
  /** Present once an operator drains it. With `markGone` it is removed when it is empty. */
  readonly draining?: { readonly markGone: boolean; readonly isDrained?: boolean };
}

/** A status as the master keeps it. */
export interface Status extends StatusUpdate {
  readonly at: number;
}

/** A task the master knows. */
export interface Task {
  readonly info: TaskInfo;
  readonly framework: string;
  /** Id of its agent. */
  readonly agent: string;
  readonly machine: string;
  readonly resources: Resources;
  readonly container: string;
  readonly state: TaskState;
  /** One for each state it was in, the newest last. */
  readonly statuses: readonly Status[];
  /** The last status from its executor or agent, without those that the master has added since. */
  readonly reported?: Status;
  /** Absent until its agent has an update to send, and if that agent queues its updates itself. */
  readonly stream?: UpdateStream;
}

/** An agent's record of a task's updates. */
export interface UpdateStream {
  /** The updates that the framework has not acknowledged, the oldest first. Only that one has been sent. */
  readonly waiting: readonly Status[];
  /** How many updates it has sent, including repeated ones. */
  readonly sends: number;
  /** The task after all of them. */
  readonly latest: Pick<Task, "state" | "statuses" | "reported">;
}

/** Data that a process sends about itself when it subscribes. */
export interface FrameworkInfo {
  /**
   * Name that the master shows.
   *
   * @default - that of every mesos-execute
   */
  readonly name?: string;
  /**
   * Its failover timeout, in seconds. With one, the master keeps it when its process is gone; the simulation never lets it expire.
   *
   * @default 0
   */
  readonly failoverSec?: number;
  /**
   * Its labels.
   *
   * @default - none
   */
  readonly labels?: readonly { readonly key: string; readonly value?: string }[];
  readonly user: string;
  readonly role: string;
  /** Name with which it has logged in, if it has. */
  readonly principal?: string;
  readonly checkpoint: boolean;
  readonly partitionAware: boolean;
  /** A planned fault: it gets no offers at all, or a first offer that is too small for any task. */
  readonly offered?: "nothing" | "too-little";
  /** A planned fault: the reason with which the master refuses its task. */
  readonly refusal?: string;
}

/** A framework: a mesos-execute, or the launcher that has subscribed in its place. */
export interface Framework {
  readonly id: string;
  readonly info: FrameworkInfo;
  /** Number of the process that is connected. */
  readonly process?: number;
  readonly active: boolean;
  /** Whether the leader knows it only from an agent. */
  readonly recovered: boolean;
  readonly suppressed: boolean;
  /** Time until which an agent's resources are not offered to it, by agent. */
  readonly refused: Readonly<Record<string, number>>;
  readonly registeredAt: number;
  readonly reregisteredAt?: number;
  readonly unregisteredAt: number;
  /** Tasks that have not ended, and those whose end it has not acknowledged yet. */
  readonly tasks: readonly Task[];
  readonly unreachable: readonly Task[];
  readonly completed: readonly Task[];
}

/** An agent that the leader knows only from its registry: it was an earlier leader's and has not registered again. */
export interface RecoveredAgent {
  readonly agent: Agent;
  /** Frameworks with their tasks there, including those that have ended since. */
  readonly frameworks: readonly Framework[];
}

/** Free resources of an agent, reserved for one framework until it answers. */
export interface Offer {
  readonly id: string;
  readonly framework: string;
  readonly agent: string;
  readonly resources: Resources;
}

/** Everything a cluster's masters know. */
export interface ClusterState {
  /** The masters that are up, in the order in which they started. */
  readonly up: readonly Master[];
  readonly leader?: Leader;
  /** Time until which an election lasts after a leader is gone. */
  readonly leaderlessUntil: number;
  /** Time until which no master answers. */
  readonly silentUntil: number;
  readonly agents: readonly Agent[];
  readonly recovered: readonly RecoveredAgent[];
  /** Number of lost agents. */
  readonly lostAgents: number;
  readonly frameworks: readonly Framework[];
  readonly removed: readonly Framework[];
  readonly offers: readonly Offer[];
  /** Number of ids that the leader has assigned, by kind. */
  readonly issued: { readonly agents: number; readonly frameworks: number; readonly offers: number };
  /** State of the generator that shuffles agents. */
  readonly seed: number;
}

/** A cluster with nothing in it. */
export function emptyCluster(seed: number): ClusterState {
  return {
    up: [],
    leaderlessUntil: 0,
    silentUntil: 0,
    agents: [],
    recovered: [],
    lostAgents: 0,
    frameworks: [],
    removed: [],
    offers: [],
    issued: { agents: 0, frameworks: 0, offers: 0 },
    seed,
  };
}

/** Whether an agent is connected to the leader, as far as the leader knows. */
export function isConnected({ downSince, seemsUp }: Agent): boolean {
  return downSince === undefined || seemsUp === true;
}

/** Whether an agent is connected and its resources may be offered. */
export function isActive(agent: Agent): boolean {
  return isConnected(agent) && !isDeactivated(agent);
}

/** Whether an operator has deactivated an agent. Draining deactivates it too. */
export function isDeactivated({ deactivated, draining }: Agent): boolean {
  return deactivated === true || draining !== undefined;
}

/** Tasks of all frameworks that have not ended. */
export function liveTasks({ frameworks }: Pick<ClusterState, "frameworks">): readonly Task[] {
  return frameworks.flatMap(({ tasks }) => tasks).filter(isLive);
}

/** All agents of a cluster: the registered ones, and those for which its leader still waits. */
export function knownAgents({
  agents,
  recovered,
}: Pick<ClusterState, "agents" | "recovered">): readonly Agent[] {
  return [...agents, ...recovered.map(({ agent }) => agent)];
}

/** Tasks on an agent, including ended ones whose end their framework has not acknowledged yet. */
export function tasksOn({ frameworks }: Pick<ClusterState, "frameworks">, agent: string): readonly Task[] {
  return frameworks.flatMap(({ tasks }) => tasks.filter((task) => task.agent === agent));
}

/** All tasks that have not ended, including those on agents for which the leader still waits. */
export function runningAnywhere({ frameworks, recovered }: ClusterState): readonly Task[] {
  return liveTasks({ frameworks: [...frameworks, ...recovered.flatMap((agent) => agent.frameworks)] });
}

/** The used resources by agent. `/state` and the allocator ask for each agent, and must not search all tasks each time. */
const usage = memoized((frameworks: readonly Framework[]) => {
  const used = new Map<string, Resources>();
  for (const { agent, resources } of liveTasks({ frameworks }))
    used.set(agent, plus(used.get(agent) ?? NOTHING, resources));
  return used;
});

/** Resources that an agent's tasks use. */
export function usedOf(state: ClusterState, agent: string): Resources {
  return usage(state.frameworks).get(agent) ?? NOTHING;
}

/** Resources of an agent that are on offer. */
export function offeredOf(state: ClusterState, agent: string): Resources {
  return sum(state.offers.filter((offer) => offer.agent === agent));
}

/** Resources of an agent that are neither used nor on offer. */
export function freeOf(state: ClusterState, agent: Agent): Resources {
  return minus(minus(agent.total, usedOf(state, agent.id)), offeredOf(state, agent.id));
}

/** Sum of the resources of tasks or offers. */
export function sum(holders: readonly { readonly resources: Resources }[]): Resources {
  return holders.map(({ resources }) => resources).reduce(plus, NOTHING);
}

/** Whether a task has not ended, and so uses its resources. */
export function isLive({ state }: Task): boolean {
  return !isTerminal(state);
}

/** Whether a state is final. An unreachable task may come back. */
export function isTerminal(state: TaskState): boolean {
  return TERMINAL.includes(state);
}

const TERMINAL: readonly TaskState[] = [
  "TASK_FINISHED",
  "TASK_FAILED",
  "TASK_KILLED",
  "TASK_LOST",
  "TASK_ERROR",
  "TASK_GONE_BY_OPERATOR",
];
