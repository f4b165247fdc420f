import type { ClusterEvent } from "../../../../mesos/cluster-event";
import { isTerminal } from "../../../../mesos/cluster-state";
import { parseResources } from "../../../../mesos/resources";
import {
  type AgentOrder,
  agentTimeoutSec,
  REFUSE_SEC,
  REREGISTER_TIMEOUT_SEC,
  RunningCluster,
} from "../../../../mesos/running-cluster";
import { AgentUpdate, Registration, ToAgent } from "../messages";
import { log, now } from "../program";
import { machineOf, reregister } from "./registration";
import { awaitedAgent, RegisteredAgent, registeredAgents } from "./registry";

/** How often agents are pinged, in milliseconds. */
const PING_MS = 5000;

/** Number of pings an agent may leave unanswered before it counts as silent. */
const SILENT_PINGS = 2;

interface AgentLink {
  send(message: ToAgent): void;
  close(): void;
  unanswered: number;
}

/** Options of a leading master. */
export interface LeaderOptions {
  /** Name of its cluster. */
  readonly name?: string;
  readonly address: string;
  readonly id: string;
  /**
   * How long it waits for a silent or disconnected agent, in seconds.
   *
   * @default - as long as a real master without flags
   */
  readonly agentTimeoutSec?: number;
  /**
   * How long it waits for the agents of the registry, in seconds.
   *
   * @default - as long as a real master without flags
   */
  readonly reregisterSec?: number;
  /** The agents of the registry. */
  readonly agents: readonly RegisteredAgent[];
  /** Called with the current agents whenever the registry must change. */
  store(agents: readonly RegisteredAgent[]): void;
}

/** The leading master: runs the model of a cluster for the agents and frameworks that are connected to it. */
export class Leader extends RunningCluster {
  private readonly agents = new Map<string, AgentLink>();
  /** Machines that keep the executor of an ended task, by its framework. They are notified when its end is acknowledged, or the framework is gone. */
  private readonly ended = new Map<string, string>();
  /** Content last written to the registry, as JSON. */
  private registered: string;

  constructor(private readonly options: LeaderOptions) {
    const { name, address, id, agents, reregisterSec = REREGISTER_TIMEOUT_SEC } = options;
    const rules = {
      name,
      masters: [address],
      quorum: 1,
      agentTimeoutSec: options.agentTimeoutSec ?? agentTimeoutSec(),
      refuseSec: REFUSE_SEC,
      // agents come back by themselves
      failOver: { electionSec: 0, reregisterSec: 0, reregisterTimeoutSec: reregisterSec },
    };
    const recovered = agents.map((agent) => awaitedAgent(agent, now()));
    super(rules, { state: { recovered } });
    this.registered = JSON.stringify(agents);
    this.happen({ kind: "masterUp", address, id });
    setInterval(() => this.ping(), PING_MS).unref();
  }

  /** Registers an agent that has connected. Returns a function to call when the connection ends. */
  public register(registration: Registration, link: Pick<AgentLink, "send" | "close">): () => void {
    const machine = machineOf(registration);
    const own: AgentLink = { ...link, unanswered: 0 };
    this.agents.get(machine)?.close();
    this.agents.set(machine, own);
    for (const { framework, state } of registration.tasks)
      if (isTerminal(state)) this.ended.set(framework, machine);
    const id =
      registration.id === undefined ? this.admit(registration) : this.readmit(registration, registration.id);
    link.send({ kind: "registered", id });
    for (const { framework } of registration.tasks) this.describe(framework);
    log("I", "master.cpp:7240", `Registered agent ${id} at slave(1)@${machine} (${registration.hostname})`);
    return () => {
      if (this.agents.get(machine) !== own) return;
      this.agents.delete(machine);
      this.happen({ kind: "agentDown", machine, silently: own.unanswered > SILENT_PINGS });
    };
  }

  /** Handles an agent's answer to a ping. */
  public pong(machine: string): void {
    const link = this.agents.get(machine);
    if (link) link.unanswered = 0;
  }

  /** Handles an agent's update on a task. */
  public update({ agent, framework, task, update, madeAt }: AgentUpdate): void {
    const machine = this.state.agents.find(({ id }) => id === agent)?.machine;
    if (machine !== undefined && isTerminal(update.state)) this.ended.set(framework, machine);
    this.happen({ kind: "status", framework, task, update, madeAt });
  }

  /** Also sends agents the description of a framework that has subscribed again. */
  public override happen(event: ClusterEvent): void {
    super.happen(event);
    if (event.kind === "subscribe" && event.framework !== undefined) this.describe(event.framework);
  }

  /** Sends agents the ended tasks that they can forget, and writes the agents to the registry if they have changed. */
  protected override changed(): void {
    for (const [framework, machine] of this.ended) {
      if (this.state.frameworks.some(({ id, tasks }) => id === framework && tasks.length > 0)) continue;
      this.agents.get(machine)?.send({ kind: "shutdown", framework });
      this.ended.delete(framework);
    }
    const agents = registeredAgents(this.state);
    const text = JSON.stringify(agents);
    if (text === this.registered) return;
    this.registered = text;
    this.options.store(agents);
  }

  protected override order(order: AgentOrder): void {
    const link = this.agents.get(order.machine);
    const { kind, framework } = order;
    if (kind === "launch") this.launch(order);
    else if (kind === "kill") link?.send({ kind, framework, task: order.task });
    else link?.send({ kind, framework });
  }

  /** Sends a framework's description to the agents of its tasks, which report it to the next leader. */
  private describe(framework: string): void {
    const known = this.state.frameworks.find(({ id }) => id === framework);
    if (known === undefined) return;
    for (const { machine } of known.tasks)
      this.agents.get(machine)?.send({ kind: "framework", framework, info: known.info });
  }

  /** Admits a new agent. An earlier agent at the same address is removed. */
  private admit(registration: Registration): string {
    const machine = machineOf(registration);
    const former = this.state.agents.find((agent) => agent.machine === machine);
    if (former) {
      this.happen({ kind: "agentDown", machine });
      const downSince = this.state.agents.find(({ id }) => id === former.id)?.downSince ?? 0;
      this.happen({ kind: "agentLost", agent: former.id, downSince });
    }
    const total = parseResources(registration.resources);
    const { hostname: address, attributes } = registration;
    this.happen({ kind: "agentUp", machine, address, total, attributes });
    return this.state.agents.find((agent) => agent.machine === machine)?.id ?? "";
  }

  private readmit(registration: Registration, id: string): string {
    this.applyTransition(reregister(this.state, registration, id, now()));
    this.happen({ kind: "allocate" });
    return id;
  }

  private ping(): void {
    for (const link of this.agents.values()) {
      if (++link.unanswered > SILENT_PINGS) link.close();
      else link.send({ kind: "ping" });
    }
  }

  private launch({ machine, framework: id, task: info }: Extract<AgentOrder, { kind: "launch" }>): void {
    const framework = this.state.frameworks.find((other) => other.id === id);
    const task = framework?.tasks.find((other) => other.info === info);
    if (framework === undefined || task === undefined) return;
    const { container } = task;
    this.agents
      .get(machine)
      ?.send({ kind: "launch", framework: id, info: framework.info, task: info, container });
  }
}
