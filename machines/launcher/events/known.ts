import type { ClusterEvent } from "../../protocol/requests/logs";

/** The recorded state of a task that has not ended. */
export interface KnownRun {
  readonly task: string;
  readonly machine?: string;
  readonly hasStarted?: boolean;
  readonly checkPassed?: boolean;
  readonly isMoving?: boolean;
}

export interface KnownJson {
  readonly leader: string;
  readonly runs: readonly [string, KnownRun][];
  readonly ended: readonly string[];
  readonly lostAgents: readonly string[];
  readonly waiting: readonly [string, string][];
}

/** Number of ended tasks, lost agents and waiting tasks that are remembered. */
const MOST = 2_000;

/** The state after all recorded events. A new process rebuilds it from them, so it records nothing twice. */
export class Known {
  /** The address of the last leader, and the time of its election. */
  public leader: string;
  /** By framework. */
  public readonly runs: Map<string, KnownRun>;
  /** The frameworks of tasks that have ended. An older view may still list them, and updates come more than once. */
  public readonly ended: Set<string>;
  /** By address: an agent may come back with another id. */
  public readonly lostAgents: Set<string>;
  /** Why tasks cannot start, by their ids. */
  public readonly waiting: Map<string, string>;

  constructor(json?: KnownJson) {
    this.leader = json?.leader ?? "";
    this.runs = new Map(json?.runs);
    this.ended = new Set(json?.ended);
    this.lostAgents = new Set(json?.lostAgents);
    this.waiting = new Map(json?.waiting);
  }

  public add({ time, kind, task = "", framework = "", machine, reason = "" }: ClusterEvent): void {
    const change = (more: Partial<KnownRun>): void =>
      void this.runs.set(framework, { ...this.runs.get(framework), task, machine, ...more });
    switch (kind) {
      case "leader":
        this.leader = `${machine} ${time}`;
        return;
      case "agent-lost":
        return forgetOldest(this.lostAgents.add(machine ?? ""));
      case "agent-back":
        return void this.lostAgents.delete(machine ?? "");
      case "waiting":
        return forgetOldest(this.waiting.set(task, reason));
      case "started":
        this.waiting.delete(task);
        return change({ hasStarted: true });
      case "healthy":
      case "unhealthy":
        return change({ checkPassed: kind === "healthy" });
      case "moving":
        return change({ isMoving: true });
      case "ended":
      case "failed":
        this.waiting.delete(task);
        this.runs.delete(framework);
        return forgetOldest(this.ended.add(framework));
    }
  }

  public toJSON(): KnownJson {
    const { leader, runs, ended, lostAgents, waiting } = this;
    return { leader, runs: [...runs], ended: [...ended], lostAgents: [...lostAgents], waiting: [...waiting] };
  }
}

function forgetOldest(items: Set<string> | Map<string, string>): void {
  if (items.size > MOST) items.delete(items.keys().next().value ?? "");
}
