import { randomInt } from "node:crypto";
import { isHungry } from "./allocator";
import type { ClusterEffect, ClusterEvent, Message } from "./cluster-event";
import { type ClusterRules, type ClusterState, emptyCluster } from "./cluster-state";
import type { Transition } from "./state-changes";
import { transition } from "./transition";

/** How often the allocator runs, in milliseconds. */
const ALLOCATION_MS = 1000;

/** Time for which declined resources are not offered to the same framework again, in seconds. */
export const REFUSE_SEC = 5;

/** The longest that agents may take to register again after an election, in seconds, unless a master's flags say otherwise. */
export const REREGISTER_TIMEOUT_SEC = 600;

/** How long a master waits for a silent or disconnected agent, in seconds: as many pings as its flags say, with their timeout. */
export function agentTimeoutSec(pingSec = 15, pings = 5): number {
  return pingSec * pings;
}

/** An order of the leader to an agent. */
export type AgentOrder = Extract<ClusterEffect, { kind: "launch" | "kill" | "shutdown" }>;

/** Options of a running cluster. */
export interface RunningOptions {
  /**
   * State of the cluster at the start.
   *
   * @default - an empty cluster with a random seed
   */
  readonly state?: Partial<ClusterState>;
  /**
   * Delay of the leader's messages, in seconds.
   *
   * @default 0
   */
  readonly messageDelaySec?: number;
}

/**
 * The model of a cluster with a clock and with connections, for a rehearsal and for the lab. They only deliver the leader's orders to
 * the agents.
 */
export abstract class RunningCluster {
  private current: ClusterState;
  private readonly messageDelaySec: number;
  private readonly processes = new Map<number, (message: Message) => void>();
  private connections = 0;
  private readonly timers = new Set<NodeJS.Timeout>();
  private readonly rounds: NodeJS.Timeout;

  constructor(
    public rules: ClusterRules,
    { state, messageDelaySec = 0 }: RunningOptions = {},
  ) {
    this.current = { ...emptyCluster(randomInt(2 ** 32)), ...state };
    this.messageDelaySec = messageDelaySec;
    this.rounds = setInterval(() => this.round(), ALLOCATION_MS).unref();
  }

  /** Everything that its masters know. */
  public get state(): ClusterState {
    return this.current;
  }

  /** Handles an event. All resulting actions are done before this returns, except those that take time. */
  public happen(event: ClusterEvent): void {
    this.applyTransition(transition(this.current, { ...event, at: Date.now() / 1000 }, this.rules));
  }

  /** Connects the process of a framework; `hear` gets the leader's messages to it. Returns the number of the connection. */
  public connect(hear: (message: Message) => void): number {
    this.processes.set(++this.connections, hear);
    return this.connections;
  }

  /** Handles the end of a process's connection. */
  public disconnect(process: number): void {
    this.processes.delete(process);
    this.happen({ kind: "disconnect", process });
  }

  /** Stops the cluster and all its timers. */
  public close(): void {
    clearInterval(this.rounds);
    for (const timer of this.timers) clearTimeout(timer);
  }

  /** Brings an order to its agent. */
  protected abstract order(order: AgentOrder): void;

  /** Called after every change, before the resulting actions. */
  protected abstract changed(): void;

  /** Sets a new state, and carries out its effects. */
  protected applyTransition({ state, effects }: Transition): void {
    this.current = state;
    this.changed();
    for (const effect of effects) this.carryOut(effect);
  }

  private round(): void {
    if (this.current.frameworks.some(isHungry)) this.happen({ kind: "allocate" });
  }

  private carryOut(effect: ClusterEffect): void {
    if (effect.kind === "tell") this.tell(effect);
    else if (effect.kind === "later") this.schedule(effect);
    else this.order(effect);
  }

  private schedule({ afterSec, event }: Extract<ClusterEffect, { kind: "later" }>): void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      this.happen(event);
    }, afterSec * 1000);
    this.timers.add(timer.unref());
  }

  private tell({ process, message }: Extract<ClusterEffect, { kind: "tell" }>): void {
    const arrive = () => this.processes.get(process)?.(message);
    // in no case while the event that caused it is still handled
    if (this.messageDelaySec === 0) setImmediate(arrive);
    else setTimeout(arrive, this.messageDelaySec * 1000);
  }
}
