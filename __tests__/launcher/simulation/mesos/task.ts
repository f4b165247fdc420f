import { type Label, labelOf, type TaskInfo } from "../../../../launcher/model/definition";
import { parseTaskId, type TaskId } from "../../../../launcher/model/ids";
import type { StatusV1 } from "../../../../launcher/model/mesos-json";
import { heldVolumes } from "../../../../launcher/model/volume-use";
import type { Process } from "../world/machine";
import type { Agent } from "./agent";
import { amountsOf } from "./resources";

export interface FrameworkInfo {
  readonly name: string;
  readonly failover_timeout?: number;
  readonly labels?: { readonly labels: readonly Label[] };
}

/** One launch of a task, and what has really become of it. Masters and agents each have their own idea of that. */
export class Task {
  public readonly id: TaskId;
  /** The tag of its image. It is `good`, `ending`, `missing`, `crashing` or `unhealthy`, and a number. */
  public readonly version: string;
  public readonly volumes: readonly string[];
  public readonly isRun: boolean;
  /** The seconds of processor time that it had used when its agent was last asked, and that time. */
  public used = { seconds: 0, at: 0 };
  public hasBegun = false;
  public hasProcesses = false;
  /** Whether it has exited with 0 by itself. */
  public hasFinished = false;
  /** Whether it works, and nobody has asked it to end. */
  public serves = false;
  /** Whether a launcher has subscribed to its framework. */
  public wasHeld = false;
  /** Whether a master has passed on one of its updates. */
  public wasReported = false;
  /** Whether its agent has forgotten it, or Mesos has given that agent up. Nobody can then find out what it did. */
  public isUntraceable = false;

  /** @param launcher the process that has started its `mesos-execute` */
  constructor(
    public readonly info: TaskInfo,
    public readonly framework: string,
    public readonly agent: Agent,
    public readonly launcher: Process,
  ) {
    const id = parseTaskId(info.task_id.value);
    if (id === undefined) throw new Error(`a task has the id ${info.task_id.value}`);
    this.id = id;
    this.version = info.container.mesos?.image.docker.name.split(":")[1] ?? "good";
    this.volumes = heldVolumes(amountsOf([this]));
    this.isRun = !id.isFill && labelOf(info, "job") !== undefined;
  }

  public toString(): string {
    return `${this.id.id} (${this.version}, ${this.framework} on ${this.agent.id})`;
  }
}

/** What a master or an agent knows of a task. Its state can be ahead of its statuses. */
export interface Known {
  readonly task: Task;
  state: string;
  statuses: readonly StatusV1[];
}

/** A task in a list of a master. */
export interface Listed extends Known {
  list: "tasks" | "unreachable_tasks" | "completed_tasks";
  /** When the master last learnt something new of it, by the time of the world. */
  changedAt: number;
  /** Whether the master has lost its connection to the agent. */
  isSilent?: boolean;
}

/** Mesos keeps only the last of several statuses in a row with the same state. */
export function withStatus(statuses: readonly StatusV1[], status: StatusV1): StatusV1[] {
  return [...(statuses.at(-1)?.state === status.state ? statuses.slice(0, -1) : statuses), status];
}

/** Gets the events by which the launcher is judged. */
export interface Witness {
  /** @param lackingSec for how long the master has been waiting for agents, or 0 */
  launched(task: Task, lackingSec: number): void;
  /** Called before its first process starts. */
  begins(task: Task): void;
  serves(task: Task): void;
  /** A master removes the framework of a task that it counts as live. */
  removes(listed: Listed, cause: "teardown" | "disconnection"): void;
}
