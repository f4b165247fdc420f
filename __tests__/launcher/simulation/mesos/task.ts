import { ONE_OFF_NAME } from "../../../../machines/protocol/one-off-format";
import { labelOf, type TaskInfo } from "../../../../machines/runtime/model/definition";
import { parseTaskId, type TaskId } from "../../../../machines/runtime/model/ids";
import type { Amounts } from "../../../../machines/runtime/model/mesos-json";
import { usedVolumes } from "../../../../machines/runtime/model/view";
import { amountsJson } from "../../../../simulation/mesos/http/resources-json";
import { MESSAGES } from "../../../../simulation/mesos/messages";
import { imageNameOf } from "../../../../simulation/mesos/task-info";
import type { Process } from "../world/machine";
import type { Agent } from "./agent";
import type * as model from "../../../../simulation/mesos/cluster-state";

/** One launch of a task, and what has really become of it. Masters and agents each have their own idea of that. */
export class Task {
  public readonly id: TaskId;
  public readonly info: TaskInfo;
  public readonly framework: string;
  /** The tag of its image. It is `good`, `slow`, `ending`, `missing`, `crashing`, `unhealthy`, `sick` or `plain`, and a number. */
  public readonly version: string;
  public readonly address: string;
  public readonly volumes: readonly string[];
  public readonly isRun: boolean;
  /** Whether the command `run` has started it. Its `id` is then made up. */
  public readonly isOneOff: boolean;
  /** The seconds of processor time that it had used when its agent was last asked, and that time. */
  public used = { seconds: 0, at: 0 };
  /** Why its container cannot be launched. */
  public obstacle?: string;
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
    { info, framework, resources }: model.Task,
    public readonly agent: Agent,
    public readonly launcher?: Process,
  ) {
    this.isOneOff = info.name === ONE_OFF_NAME;
    const id = parseTaskId(this.isOneOff ? `${ONE_OFF_NAME}-1-${"0".repeat(14)}` : info.task_id.value);
    if (id === undefined) throw new Error(`a task has the id ${info.task_id.value}`);
    this.id = id;
    this.info = info as TaskInfo;
    this.framework = framework;
    const number = ++agent.world.addresses;
    this.address = `10.32.${(number >> 8) & 255}.${number & 255}`;
    this.version = imageNameOf(info)?.split(":")[1] ?? "good";
    if (this.version.startsWith("missing")) this.obstacle = MESSAGES.notInRegistry;
    this.volumes = usedVolumes(amountsJson(resources) as Amounts);
    this.isRun = !id.isFill && info.labels !== undefined && labelOf(this.info, "job") !== undefined;
  }

  public toString(): string {
    return `${this.id.id} (${this.version}, ${this.framework} on ${this.agent.id})`;
  }
}

/** A task as a master lists it. Its state can be ahead of its statuses. */
export interface Listed extends Pick<model.Task, "state" | "statuses"> {
  readonly task: Task;
  /** When the master last learnt something new of it, by the time of the world. */
  readonly changedAt: number;
  /** Whether the master has lost its connection to the agent. */
  readonly isSilent: boolean;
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
