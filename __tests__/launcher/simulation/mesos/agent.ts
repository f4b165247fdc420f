import type * as model from "../../../../simulation/mesos/cluster-state";
import { REMEMBERED } from "../../../../simulation/mesos/framework";
import { parseResources, type Resources } from "../../../../simulation/mesos/resources";
import type { Machine } from "../world/machine";
import { Channel } from "../world/network";
import type { World } from "../world/world";
import { Executor } from "./executor";
import type { Master } from "./master";
import type { Task, Witness } from "./task";

/** The connection of an agent to a master. The agent ignores what comes by an earlier one. */
export interface Link {
  readonly agent: Agent;
  readonly master: Master;
  readonly up: Channel;
  readonly down: Channel;
  /** For how long the master has not heard the agent. */
  silentSec: number;
}

export class Agent {
  public readonly world: World;
  /** By their frameworks. One is listed until its processes have ended and its last update is acknowledged. */
  public readonly executors = new Map<string, Executor>();
  public readonly completed: Executor[] = [];
  /** By service: the version before the last update to another image, and whether its data has changed since. */
  public readonly marks = new Map<string, { readonly version: string; isChanged?: true }>();
  public link?: Link;
  /** Until then, its process restarts. Its tasks keep running. */
  public downUntil = 0;
  private isJoining = false;

  constructor(
    public readonly id: string,
    public readonly machine: Machine,
    public resources: Readonly<Record<string, number | string>>,
    public readonly witness: Witness,
  ) {
    this.world = machine.world;
  }

  public get answers(): boolean {
    return this.machine.isOn && this.world.time >= this.downUntil;
  }

  public get total(): Resources {
    const parts = Object.entries(this.resources).map(([name, amount]) => `${name}:${amount}`);
    return parseResources(parts.join(";"));
  }

  /** Registers again with more resources. */
  public addResources(more: Agent["resources"]): void {
    this.resources = { ...this.resources, ...more };
    const { id, machine, total } = this;
    this.link?.master.happen({ kind: "agentUp", machine: id, address: machine.address, total });
  }

  /** Registers with the elected master after a while, unless it has. */
  public follow(master: Master): void {
    const canJoin = (): boolean => this.answers && master.isAlive && this.machine.reaches(master.machine);
    if (this.link?.master === master || this.isJoining || !canJoin()) return;
    this.isJoining = true;
    this.world.after(this.world.random.period(0.1, 15), () => {
      this.isJoining = false;
      if (canJoin()) this.register(master);
    });
  }

  public restart(seconds: number): void {
    const { link } = this;
    this.link = undefined;
    this.downUntil = this.world.time + seconds;
    link?.up.send(() => link.master.process.run(() => link.master.loseLink(link)));
  }

  public switchOff(): void {
    for (const executor of this.executors.values()) executor.vanish();
    for (const { task } of [...this.executors.values(), ...this.completed]) task.isUntraceable = true;
    this.executors.clear();
    this.completed.length = 0;
    this.link = undefined;
    this.machine.switchOff();
  }

  public launch(task: Task, known: model.Task, framework: model.FrameworkInfo): void {
    this.executors.set(task.framework, new Executor(this, task, known, framework));
  }

  /** A scheduler has subscribed, so the updates for it are sent again at once. */
  public updateFramework(id: string, framework: model.FrameworkInfo): void {
    const executor = this.executors.get(id);
    if (executor === undefined) return;
    executor.framework = framework;
    executor.sendUpdate();
  }

  public drain(): void {
    for (const executor of this.executors.values()) executor.kill({ reason: "REASON_AGENT_DRAINING" });
  }

  public forward({ task, known }: Executor, status: model.Status): void {
    const { link, world } = this;
    if (world.isCongested && world.random.chance(0.2)) return;
    link?.up.send(() => link.master.process.run(() => link.master.update(task, known, status)));
  }

  public complete(executor: Executor): void {
    if (!this.executors.delete(executor.task.framework)) return;
    this.completed.push(executor);
    this.forget(this.completed.length - REMEMBERED);
  }

  /** Drops the oldest of the tasks that have ended. */
  public forget(count: number): void {
    for (const { task } of this.completed.splice(0, count)) task.isUntraceable = true;
  }

  private register(master: Master): void {
    const [up, down] = [new Channel(this.machine, master.machine), new Channel(master.machine, this.machine)];
    const link = (this.link = { agent: this, master, up, down, silentSec: 0 });
    const executors = [...this.executors.values()].filter(({ isShutDown }) => !isShutDown);
    const reports = executors.map(({ known, framework }) => ({ task: known, info: framework }));
    up.send(() => master.process.run(() => master.register(link, reports)));
    for (const executor of executors) executor.sendUpdate();
  }
}
