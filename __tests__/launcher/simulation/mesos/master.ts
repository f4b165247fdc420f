import type { TaskInfo } from "../../../../launcher/model/definition";
import { isLive, type StatusV1 } from "../../../../launcher/model/mesos-json";
import { type Machine, Process } from "../world/machine";
import { type Agent, type Link, REMEMBERED } from "./agent";
import type { Cluster } from "./cluster";
import { fits } from "./resources";
import type { Stream } from "./stream";
import { type FrameworkInfo, type Known, type Listed, type Task, withStatus } from "./task";

const HEARTBEAT_SEC = 15;
/** After how long a silent agent is inactive, and after how long it is given up. One that has never registered with this master gets longer. */
const [INACTIVE_SEC, UNREACHABLE_SEC, REREGISTER_SEC] = [50, 75, 600];

/** Each framework of the launcher has at most one task. */
export interface Framework {
  readonly id: string;
  info: FrameworkInfo;
  stream?: Stream;
  listed?: Listed;
}

export interface Registration {
  readonly link: Link;
  isConnected: boolean;
  heardAt: number;
}

/** A process of the master, from its election to its end. It knows only the agents' ids at first. */
export class Master {
  public readonly process: Process;
  public readonly electedAt: number;
  public readonly frameworks = new Map<string, Framework>();
  public readonly completed: Framework[] = [];
  public readonly agents = new Map<Agent, Registration>();
  public readonly awaited = new Set<Agent>();
  private count = 0;
  private age = 0;

  constructor(
    public readonly id: string,
    public readonly machine: Machine,
    public readonly cluster: Cluster,
  ) {
    this.process = new Process(machine);
    this.electedAt = machine.now();
    for (const agent of cluster.registry.admitted) this.awaited.add(agent);
  }

  public get isAlive(): boolean {
    return this.process.isAlive;
  }

  private get time(): number {
    return this.machine.world.time;
  }

  /** Called each second. */
  public tick(): void {
    if (++this.age % HEARTBEAT_SEC === 0)
      for (const { stream } of this.frameworks.values()) stream?.send({ type: "HEARTBEAT" });
    for (const [agent, registration] of this.agents) {
      if (agent.link === registration.link && this.machine.reaches(agent.machine))
        registration.heardAt = this.age;
      const silentSec = this.age - registration.heardAt;
      if (silentSec >= INACTIVE_SEC) this.loseLink(registration.link);
      if (silentSec >= UNREACHABLE_SEC) this.giveUp(agent, "unreachable_tasks");
    }
    if (this.age >= REREGISTER_SEC) for (const agent of this.awaited) this.giveUp(agent, "unreachable_tasks");
  }

  /** The later subscriber wins. Any id is accepted, unless this very master remembers that it has removed it. */
  public subscribe(
    stream: Stream,
    info: FrameworkInfo,
    id = `${this.id}-${String(this.count++).padStart(4, "0")}`,
  ) {
    const refuse = (loser: Stream | undefined, message: string): void => {
      loser?.send({ type: "ERROR", error: { message } });
      loser?.end();
    };
    if (this.completed.some((one) => one.id === id)) return void refuse(stream, "Framework has been removed");
    const framework = this.frameworks.get(id) ?? { id, info };
    refuse(framework.stream, "Framework failed over");
    this.frameworks.set(id, Object.assign(framework, { info, stream }));
    stream.onClosed = () => this.disconnect(framework, stream);
    const subscribed = { type: "SUBSCRIBED", subscribed: { framework_id: { value: id } } };
    stream.send(subscribed);
    const agent = framework.listed?.task.agent;
    if (agent !== undefined) this.toAgent(agent, () => agent.updateFramework(id, info));
    return framework;
  }

  public isActive(agent: Agent): boolean {
    return this.agents.get(agent)?.isConnected === true && !this.cluster.registry.deactivated.has(agent);
  }

  /** The tasks whose resources it counts as used. */
  public liveOn(agent: Agent): Task[] {
    return this.listedOn(agent).flatMap(({ task, state }) => (isLive(state) ? [task] : []));
  }

  public hasRoom(agent: Agent, info: TaskInfo): boolean {
    return this.isActive(agent) && fits(info, agent, this.liveOn(agent));
  }

  public accept(stream: Stream, task: Task): void {
    const framework = this.frameworks.get(task.framework);
    if (framework?.stream !== stream) return;
    if (!this.hasRoom(task.agent, task.info))
      return this.notify(task, this.statusOf(task, "TASK_LOST", "REASON_INVALID_OFFERS"));
    this.note(`launches ${task}`);
    this.cluster.witness.launched(task, this.awaited.size > 0 ? this.machine.now() - this.electedAt : 0);
    framework.listed = { task, state: "TASK_STAGING", statuses: [], list: "tasks", changedAt: this.time };
    const { info } = framework;
    task.agent.expected.add(task);
    this.toAgent(task.agent, () => task.agent.launch(task, info));
  }

  public update(task: Task, status: StatusV1, latestState: string): void {
    if (!this.agents.has(task.agent)) return;
    const listed = this.frameworks.get(task.framework)?.listed;
    if (listed?.list === "tasks") {
      if (isLive(listed.state)) listed.state = latestState;
      if (listed.statuses.at(-1) !== status) listed.changedAt = this.time;
      listed.statuses = withStatus(listed.statuses, status);
    }
    if (this.frameworks.get(task.framework)?.stream !== undefined) task.wasReported = true;
    this.notify(task, status);
  }

  public acknowledge(id: string, uuid: string): void {
    const listed = this.frameworks.get(id)?.listed;
    if (listed === undefined) return;
    const { agent } = listed.task;
    if (this.agents.get(agent)?.isConnected !== true) return;
    this.toAgent(agent, () => agent.executors.get(id)?.acknowledge(uuid));
    const last = listed.statuses.at(-1);
    if (last?.uuid !== uuid || isLive(last.state)) return;
    listed.list = "completed_tasks";
    this.finishDrain(agent);
  }

  public reconcile(id: string): void {
    const listed = this.frameworks.get(id)?.listed;
    if (listed === undefined || listed.list === "completed_tasks") return;
    const { state = listed.state, healthy } = listed.statuses.at(-1) ?? {};
    this.notify(listed.task, { ...this.statusOf(listed.task, state, "REASON_RECONCILIATION"), healthy });
  }

  /** Frees the resources of its task at once, while the processes still run. */
  public remove(id: string, cause: "teardown" | "disconnection"): boolean {
    const framework = this.frameworks.get(id);
    if (framework === undefined) return false;
    const { listed } = framework;
    this.note(
      `removes ${id} after a ${cause}${listed ? `, with ${listed.task.id.id} in ${listed.state}` : ""}`,
    );
    if (listed !== undefined) {
      if (isLive(listed.state)) {
        // No agent listens to a deposed master for long.
        const isHeard = this.cluster.elected === this || listed.task.agent.link?.master === this;
        if (isHeard) this.cluster.witness.removes(listed, cause);
        this.conclude(listed, "TASK_KILLED", "REASON_FRAMEWORK_REMOVED");
      }
      listed.list = "completed_tasks";
    }
    this.shutDown(id);
    framework.stream?.end();
    framework.stream = undefined;
    this.frameworks.delete(id);
    if (this.completed.push(framework) > REMEMBERED) this.completed.shift();
    return true;
  }

  public register(link: Link, reports: readonly (Known & { framework: FrameworkInfo })[]): void {
    const { agent } = link;
    const { registry } = this.cluster;
    if (agent.link !== link) return;
    if (registry.gone.has(agent)) return link.down.send(() => agent.switchOff());
    if (!registry.admitted.has(agent) && !this.cluster.canWrite(this)) return void (agent.link = undefined);
    this.note(`registers ${agent.id}`);
    const isKnown = this.agents.has(agent);
    registry.admitted.add(agent);
    this.awaited.delete(agent);
    this.agents.set(agent, { link, isConnected: true, heardAt: this.age });
    for (const listed of this.listedOn(agent)) {
      if (reports.some(({ task }) => task === listed.task)) continue;
      if (isLive(listed.state))
        this.notify(listed.task, this.conclude(listed, "TASK_LOST", "REASON_RECONCILIATION"));
      listed.list = "completed_tasks";
    }
    for (const { framework: info, ...known } of reports) this.recover(known, info, isKnown);
    if (registry.draining.has(agent)) this.toAgent(agent, () => agent.drain());
  }

  public loseLink(link: Link): void {
    const registration = this.agents.get(link.agent);
    if (registration?.link !== link || !registration.isConnected) return;
    this.note(`has lost its connection to ${link.agent.id}`);
    registration.isConnected = false;
    for (const listed of this.listedOn(link.agent)) listed.isSilent = true;
    if (link.agent.link === link) link.agent.link = undefined;
  }

  public changeAgent(type: string, id: string): boolean {
    const { admitted, deactivated, draining } = this.cluster.registry;
    const agent = [...admitted].find((one) => one.id === id);
    if (agent === undefined || !this.cluster.canWrite(this)) return false;
    this.note(`${type} ${id}`);
    if (type === "REACTIVATE_AGENT") return !draining.has(agent) && deactivated.delete(agent);
    deactivated.add(agent);
    if (type === "MARK_AGENT_GONE") this.markGone(agent);
    if (type === "DRAIN_AGENT") {
      draining.add(agent);
      this.toAgent(agent, () => agent.drain());
      this.finishDrain(agent);
    }
    return true;
  }

  /**
   * @param isKnown whether the agent was only disconnected. Mesos then takes its frameworks, but no tasks that it has dropped itself.
   * @see https://github.com/apache/mesos/blob/1.11.0/src/master/master.cpp `Master::___reregisterSlave`
   */
  private recover(known: Known, info: FrameworkInfo, isKnown: boolean): void {
    const { task } = known;
    const id = task.framework;
    if (this.completed.some((one) => one.id === id)) return this.shutDown(id);
    const framework = this.frameworks.get(id) ?? { id, info };
    this.frameworks.set(id, framework);
    if (isKnown && framework.listed === undefined) return;
    if (framework.listed?.list !== "tasks")
      framework.listed = { ...known, list: "tasks", changedAt: this.time };
    if (framework.listed.isSilent) Object.assign(framework.listed, { isSilent: false, changedAt: this.time });
    // An earlier leader may have removed it, without reaching its agent.
    if (task.serves) this.cluster.witness.serves(task);
    if (framework.stream) this.toAgent(task.agent, () => task.agent.updateFramework(id, framework.info));
  }

  private disconnect(framework: Framework, stream: Stream): void {
    stream.end();
    framework.stream = undefined;
    if (!framework.info.failover_timeout) this.remove(framework.id, "disconnection");
  }

  /** Mesos checks this only at an acknowledgement and at a request to drain, not when it removes a framework. */
  private finishDrain(agent: Agent): void {
    const isDraining = this.cluster.registry.draining.has(agent) && this.agents.has(agent);
    if (isDraining && this.listedOn(agent).length === 0) this.markGone(agent);
  }

  private markGone(agent: Agent): void {
    if (!this.cluster.canWrite(this)) return;
    this.cluster.registry.gone.add(agent);
    this.toAgent(agent, () => agent.switchOff());
    this.giveUp(agent, "completed_tasks");
  }

  private giveUp(agent: Agent, list: Listed["list"]): void {
    if (!this.cluster.canWrite(this)) return;
    this.note(`gives up ${agent.id}`);
    for (const { task } of [...agent.executors.values(), ...agent.completed]) task.isUntraceable = true;
    for (const task of agent.expected) task.isUntraceable = true;
    for (const listed of this.listedOn(agent)) {
      listed.task.isUntraceable = true;
      this.notify(listed.task, this.conclude(listed, "TASK_LOST", "REASON_AGENT_REMOVED"));
      listed.list = list;
    }
    this.cluster.registry.admitted.delete(agent);
    this.agents.delete(agent);
    this.awaited.delete(agent);
  }

  private listedOn(agent: Agent): Listed[] {
    const all: Listed[] = [];
    for (const { listed } of this.frameworks.values())
      if (listed?.list === "tasks" && listed.task.agent === agent) all.push(listed);
    return all;
  }

  private conclude(listed: Listed, state: string, reason: string): StatusV1 {
    const status = this.statusOf(listed.task, state, reason);
    if (isLive(listed.state)) Object.assign(listed, { state, statuses: withStatus(listed.statuses, status) });
    return status;
  }

  private statusOf({ info, agent }: Task, state: string, reason: string): StatusV1 {
    const ids = { task_id: info.task_id, agent_id: { value: agent.id } };
    return { ...ids, state, reason, source: "SOURCE_MASTER", timestamp: this.machine.now() };
  }

  /** An update of the master itself is never repeated. */
  private notify(task: Task, status: StatusV1): void {
    this.frameworks.get(task.framework)?.stream?.send({ type: "UPDATE", update: { status } });
  }

  private shutDown(framework: string): void {
    for (const agent of this.agents.keys())
      if (agent.executors.has(framework) || this.frameworks.get(framework)?.listed?.task.agent === agent)
        this.toAgent(agent, () => agent.executors.get(framework)?.shutDown());
  }

  private toAgent(agent: Agent, action: () => void): void {
    const link = this.agents.get(agent)?.link;
    link?.down.send(() => agent.link === link && action());
  }

  private note(what: string): void {
    this.machine.world.note(this.id, what);
  }
}
