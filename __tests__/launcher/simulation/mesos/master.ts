import { isHungry } from "../../../../simulation/mesos/allocator";
import type { ClusterEffect, ClusterEvent, Message } from "../../../../simulation/mesos/cluster-event";
import * as model from "../../../../simulation/mesos/cluster-state";
import type { ApiResponse, Subscription } from "../../../../simulation/mesos/http/response";
import { HEARTBEAT_SEC } from "../../../../simulation/mesos/http/scheduler-api";
import { register, type Report } from "../../../../simulation/mesos/registration";
import {
  agentTimeoutSec,
  REFUSE_SEC,
  REREGISTER_TIMEOUT_SEC,
} from "../../../../simulation/mesos/running-cluster";
import type { Transition } from "../../../../simulation/mesos/state-changes";
import { transition } from "../../../../simulation/mesos/transition";
import { type Machine, Process } from "../world/machine";
import type { World } from "../world/world";
import type { Agent, Link } from "./agent";
import type { Cluster } from "./cluster";
import type { Stream } from "./stream";
import { Task } from "./task";

/** After how long the connection to a silent agent breaks. */
const INACTIVE_SEC = 50;

/** Elections are left to `Cluster`, where two masters can lead at once. */
const RULES = { masters: [], quorum: 1, agentTimeoutSec: agentTimeoutSec(), refuseSec: REFUSE_SEC };

/** A process of the master, from its election to its end. It connects the model of Mesos to the simulated network, and to the witness. */
export class Master {
  public readonly process: Process;
  public readonly leader: model.Leader;
  public state: model.ClusterState;
  /** The connections of schedulers, by their numbers in the model. */
  public readonly streams: Stream[] = [];
  /** The registered agents, by their ids. */
  public readonly links = new Map<string, Link>();
  private readonly world: World;
  /** When it last learnt something new of each framework's task, by the time of the world. */
  private readonly changedAt = new Map<string, number>();
  private age = 0;

  constructor(
    public readonly id: string,
    public readonly machine: Machine,
    private readonly cluster: Cluster,
  ) {
    this.world = machine.world;
    this.process = new Process(machine);
    this.leader = { id, address: machine.address, startedAt: machine.now(), electedAt: machine.now() };
    const recovered = cluster.registry.admitted.map((agent) => ({ agent, frameworks: [] }));
    const seed = Math.floor(this.world.random.between(0, 2 ** 32));
    this.state = { ...model.emptyCluster(seed), leader: this.leader, recovered };
  }

  public get isAlive(): boolean {
    return this.process.isAlive;
  }

  public framework(id: string | undefined): model.Framework | undefined {
    return this.state.frameworks.find((one) => one.id === id);
  }

  /** Called each second. */
  public tick(): void {
    const { frameworks, agents, recovered } = this.state;
    if (++this.age % HEARTBEAT_SEC === 0)
      for (const { process = -1 } of frameworks) this.streams[process]?.beat();
    for (const { id, downSince = 0 } of agents) {
      const link = this.links.get(id) as Link;
      const isHeard = link.agent.link === link && this.machine.reaches(link.agent.machine);
      link.silentSec = isHeard ? 0 : link.silentSec + 1;
      if (link.silentSec >= INACTIVE_SEC) this.loseLink(link);
      if (link.silentSec >= RULES.agentTimeoutSec) this.happen({ kind: "agentLost", agent: id, downSince });
    }
    if (this.age >= REREGISTER_TIMEOUT_SEC)
      for (const { agent } of recovered)
        this.happen({ kind: "agentMissing", agent: agent.id, leader: this.id });
    if (frameworks.some(isHungry)) this.happen({ kind: "allocate" });
  }

  /** Returns false if nothing has happened, because it cannot write the registry. */
  public happen(event: ClusterEvent): boolean {
    const before = this.state;
    if (!this.take(transition(before, { ...event, at: this.machine.now() }, RULES), event.kind)) return false;
    if (event.kind === "acknowledge") this.passOn(event);
    if (before.removed !== this.state.removed) {
      const removed = before.frameworks.find(({ id }) => id === this.state.removed.at(-1)?.id);
      if (removed) this.witnessRemoval(removed, event.kind === "teardown" ? "teardown" : "disconnection");
    }
    return true;
  }

  /** Carries out the model's answer to a request. Returns whether the request has succeeded. */
  public serve({ status, event }: ApiResponse): boolean {
    if (status === 501) this.world.fail("the model of Mesos does not know a call of the launcher");
    return (event === undefined || this.happen(event)) && status < 300;
  }

  public subscribe(stream: Stream, subscription: Subscription): void {
    const process = (stream.number = this.streams.push(stream) - 1);
    stream.onClosed = () => {
      stream.end();
      this.happen({ kind: "disconnect", process });
    };
    this.happen({ kind: "subscribe", process, ...subscription });
    this.describe(subscription.framework);
  }

  public update(task: Task, known: model.Task, update: model.Status): void {
    const framework = this.framework(task.framework);
    if (!this.links.has(task.agent.id) || framework === undefined) return;
    if (framework.tasks[0]?.reported?.at !== update.at) this.changedAt.set(framework.id, this.world.time);
    if (framework.process !== undefined) task.wasReported = true;
    this.happen({ kind: "update", task: known, update });
  }

  public register(link: Link, reports: readonly Report[]): void {
    const { agent } = link;
    const { id, total } = agent;
    const { registry, tasks, witness } = this.cluster;
    if (agent.link !== link) return;
    if (registry.gone.has(id)) return link.down.send(() => agent.switchOff());
    const [entry, at, wasConnected] = [registry.entries.get(id), this.machine.now(), this.isConnected(agent)];
    const times = { registeredAt: at, reregisteredAt: entry && at, downSince: undefined };
    const arrived = { ...entry, ...times, id, machine: id, address: agent.machine.address, total };
    // Only updates change a task that it lists.
    const known = reports.map(({ task, info }) => ({
      task: this.framework(task.framework)?.tasks[0] ?? task,
      info,
    }));
    if (!this.take(register(this.state, arrived, known), "agentUp", link))
      return void (agent.link = undefined);
    this.note(`registers ${id}`);
    for (const { framework } of model.tasksOn(this.state, id)) {
      const task = tasks.get(framework) as Task;
      if (!wasConnected) this.changedAt.set(framework, this.world.time);
      // An earlier leader may have removed it, without reaching its agent.
      if (task.serves) witness.serves(task);
      this.describe(framework);
    }
  }

  public loseLink(link: Link): void {
    const { agent } = link;
    if (this.links.get(agent.id) !== link || !this.isConnected(agent)) return;
    this.note(`has lost its connection to ${agent.id}`);
    this.happen({ kind: "agentDown", machine: agent.id });
    if (agent.link === link) agent.link = undefined;
  }

  /** Forgets the frameworks that it has removed, as when many others end. */
  public forget(): void {
    this.state = { ...this.state, removed: [] };
  }

  /** @param link the connection of an agent that registers in this step */
  private take({ state, effects }: Transition, cause: ClusterEvent["kind"], link?: Link): boolean {
    const hasOtherAgents = state.agents !== this.state.agents || state.recovered !== this.state.recovered;
    const [before, after] = hasOtherAgents
      ? [model.knownAgents(this.state), model.knownAgents(state)]
      : [[], []];
    if (hasOtherAgents && !this.cluster.store(this, before, after)) return false;
    this.state = state;
    if (link) this.links.set(link.agent.id, link);
    // An agent that was being drained can be gone as soon as it registers.
    for (const { id } of link ? [link.agent] : before)
      if (!after.some((agent) => agent.id === id))
        this.giveUp(id, cause !== "agentLost" && cause !== "agentMissing");
    for (const effect of effects) this.carryOut(effect);
    return true;
  }

  private carryOut(effect: ClusterEffect): void {
    if (effect.kind === "tell") this.tell(this.streams[effect.process] as Stream, effect.message);
    else if (effect.kind === "launch") this.launch(effect.framework);
    else if (effect.kind === "kill") this.toAgent(effect.machine, (agent) => agent.drain());
    else if (effect.kind === "shutdown")
      this.toAgent(effect.machine, ({ executors }) => executors.get(effect.framework)?.shutDown());
    // `tick` gives agents up, as their silence begins before the model knows of it.
    else if (effect.event.kind !== "agentLost")
      this.process.after(effect.afterSec, () => this.happen(effect.event));
  }

  /** Offers come late, and sometimes lack an agent, as if another framework held it. */
  private tell(stream: Stream, message: Message): void {
    if (message.kind !== "offers") return stream.send(message);
    const { random } = this.world;
    this.process.after(random.period(0.005, 1), () => {
      const held = random.chance(0.05)
        ? this.state.offers.find(({ id }) => id === message.offers[0]?.id)
        : undefined;
      if (held) this.happen({ kind: "decline", framework: held.framework, offer: held.id });
      stream.send({ ...message, offers: message.offers.slice(held ? 1 : 0) });
    });
  }

  /** Each framework of a `mesos-execute` has at most one task. */
  private launch(id: string): void {
    const { tasks, info, process = -1 } = this.framework(id) as model.Framework;
    const known = tasks[0] as model.Task;
    const { agent } = this.links.get(known.agent) as Link;
    const task = new Task(known, agent, this.streams[process]?.client.parent);
    this.note(`launches ${task}`);
    this.cluster.tasks.set(id, task);
    this.cluster.witness.launched(
      task,
      this.state.recovered.length > 0 ? this.machine.now() - this.leader.electedAt : 0,
    );
    this.toAgent(agent.id, () => agent.launch(task, known, info));
  }

  private passOn({ framework, uuid }: { framework: string; uuid: string }): void {
    const agent = this.cluster.tasks.get(framework)?.agent;
    if (agent && this.isConnected(agent))
      this.toAgent(agent.id, () => agent.executors.get(framework)?.acknowledge(uuid));
  }

  /** Sends the description of a subscribed framework to the agent of its task. */
  private describe(id = ""): void {
    const framework = this.framework(id);
    if (framework?.process !== undefined)
      this.toAgent(this.cluster.tasks.get(id)?.agent.id ?? "", (agent) =>
        agent.updateFramework(id, framework.info),
      );
  }

  private witnessRemoval(
    { id, tasks: [listed] }: model.Framework,
    cause: "teardown" | "disconnection",
  ): void {
    const task = this.cluster.tasks.get(id);
    this.note(`removes ${id} after a ${cause}${listed ? `, with ${task?.id.id} in ${listed.state}` : ""}`);
    if (task === undefined || listed === undefined || !model.isLive(listed)) return;
    // No agent listens to a deposed master for long.
    if (this.cluster.elected !== this && task.agent.link?.master !== this) return;
    const [changedAt, isSilent] = [this.changedAt.get(id) ?? 0, !this.isConnected(task.agent)];
    this.cluster.witness.removes({ ...listed, task, changedAt, isSilent }, cause);
  }

  private giveUp(id: string, isGone: boolean): void {
    this.note(`gives up ${id}`);
    for (const task of this.cluster.tasks.values()) if (task.agent.id === id) task.isUntraceable = true;
    if (isGone) {
      this.cluster.registry.gone.add(id);
      this.toAgent(id, (agent) => agent.switchOff());
    }
    this.links.delete(id);
  }

  private isConnected({ id }: Agent): boolean {
    return this.state.agents.some((agent) => agent.id === id && model.isConnected(agent));
  }

  private toAgent(id: string, action: (agent: Agent) => void): void {
    const link = this.links.get(id);
    link?.down.send(() => link.agent.link === link && action(link.agent));
  }

  private note(what: string): void {
    this.world.note(this.id, what);
  }
}
