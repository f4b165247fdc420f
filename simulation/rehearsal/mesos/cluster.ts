import { randomUUID } from "node:crypto";
import { type ClusterRules, type ClusterState, runningAnywhere } from "../../mesos/cluster-state";
import type { JsonObject } from "../../mesos/http/json";
import type { Resources } from "../../mesos/resources";
import { type AgentOrder, RunningCluster } from "../../mesos/running-cluster";
import { networksOf } from "../../mesos/task-info";
import { unknownToAgent } from "../../mesos/task-status";
import type { Machine } from "../machine";
import type { Router } from "../router/router";
import { MesosDns } from "../task-network/mesos-dns";
import { type NetworkOptions, TaskNetwork } from "../task-network/task-network";
import { AgentMemory } from "./agent-memory";
import { Executor } from "./executor";
import { faultOf } from "./faults";
import { OwnImages } from "./own-images";
import { endingFrameworkJson } from "./volumes";
import { processUsage } from "../../aws/account/process-usage";

/** Options for a cluster that may differ from run to run. */
export interface ClusterOptions extends Pick<NetworkOptions, "filterFolders"> {
  /**
   * Seed of the generator that shuffles agents, to get the same order again.
   *
   * @default - a random one
   */
  readonly seed?: number;
  /**
   * Time that every container takes to start, in seconds, as if it pulled an image.
   *
   * @default 0
   */
  readonly startDelaySec?: number;
  /**
   * Delay of the leader's messages, in seconds. The cluster handles other requests meanwhile.
   *
   * @default 0
   */
  readonly messageDelaySec?: number;
  /**
   * Timeouts for agents and masters that stop answering.
   *
   * @default - those of a real cluster
   */
  readonly timeouts?: ClusterTimeouts;
  /**
   * Whether tasks listen and can reach each other. Otherwise their programs only check how they are started.
   *
   * @default false
   */
  readonly connected?: boolean;
  /**
   * The images in which tasks run as they are. Those tasks can reach others only if they are connected.
   *
   * @default - all are simulated
   */
  readonly images?: OwnImages;
  /**
   * Called after every event with everything that the masters know.
   *
   * @default - not called
   */
  readonly watch?: (state: ClusterState) => void;
}

/** Timeouts for agents and masters that stop answering. */
export type ClusterTimeouts = Pick<ClusterRules, "agentTimeoutSec" | "failOver">;

/** A Mesos cluster simulated in this process. Its agents' tasks run on the machines of the rehearsal. */
export class Cluster extends RunningCluster {
  /** The network of its tasks, if they are connected. */
  public readonly network?: TaskNetwork;
  /** Its machines that have power, by their addresses. */
  public readonly nodes = new Map<string, { readonly machine: Machine; readonly router?: Router }>();
  private readonly agents = new Map<string, Machine>();
  private readonly executors = new Map<string, Executor>();
  private readonly memories = new Map<string, AgentMemory>();
  private readonly runs = new Map<string, number>();
  private readonly launches = new Map<string, number>();
  private readonly images: OwnImages;
  private containers = 0;

  constructor(
    rules: ClusterRules,
    private readonly options: ClusterOptions = {},
    network?: NetworkOptions,
  ) {
    const { seed, messageDelaySec } = options;
    super(rules, { state: seed === undefined ? {} : { seed }, messageDelaySec });
    this.images = options.images ?? new OwnImages();
    if (network) this.network = new TaskNetwork(network, new MesosDns());
  }

  /** Starts the master at this address. */
  public masterUp(address: string): void {
    this.happen({ kind: "masterUp", address, id: randomUUID() });
  }

  /** Ends the master at this address. */
  public masterDown(address: string): void {
    this.happen({ kind: "masterDown", address, nextId: randomUUID() });
  }

  /** Starts an agent on a machine. Its earlier tasks keep running if both the agent and the leader still know them. */
  public agentUp(machine: Machine, total: Resources): void {
    const { name, address } = machine;
    this.agents.set(name, machine);
    this.happen({ kind: "agentUp", machine: name, address, total });
    const known = runningAnywhere(this.state).filter((task) => task.machine === name);
    for (const { framework, info } of known.filter(
      (task) => !this.executors.has(`${name}/${task.framework}`),
    ))
      this.happen({ kind: "status", framework, task: info.task_id.value, update: unknownToAgent() });
    this.endExecutors(name, (framework) => !known.some((task) => task.framework === framework));
  }

  /** Stops an agent or makes it unreachable; its tasks keep running. */
  public agentSilent(machine: Machine): void {
    this.agents.delete(machine.name);
    this.happen({ kind: "agentDown", machine: machine.name });
  }

  /** Removes an agent whose machine is gone, with everything that ran there. */
  public agentDown(machine: Machine): void {
    this.endExecutors(machine.name, () => true);
    this.agentSilent(machine);
  }

  /** The machine of the agent that answers at an address. */
  public agentAt(address: string): Machine | undefined {
    return [...this.agents.values()].find((machine) => machine.address === address);
  }

  /** The record of tasks that the agent on a machine keeps. */
  public memoryOf({ name }: Machine): AgentMemory {
    const memory = this.memories.get(name) ?? new AgentMemory();
    this.memories.set(name, memory);
    return memory;
  }

  /** Frameworks whose tasks with volumes still have processes on a machine, although the leader has forgotten them. */
  public endingOn({ name }: Machine): JsonObject[] {
    const known = new Set(this.state.frameworks.filter(({ tasks }) => tasks.length > 0).map(({ id }) => id));
    return [...this.executors].flatMap(([key, { task }]) => {
      const [on, framework = ""] = key.split("/");
      const isEnding = on === name && !known.has(framework) && task.container?.volumes !== undefined;
      return isEnding ? [endingFrameworkJson(framework, task)] : [];
    });
  }

  /** The processor time and the memory that each task on a machine has used, as in `/monitor/statistics`. */
  public statisticsOn({ name }: Machine): JsonObject[] {
    return [...this.executors].flatMap(([key, { task, pid }]) => {
      const [on, framework = ""] = key.split("/");
      if (on !== name || pid === undefined) return [];
      const statistics = { timestamp: Date.now() / 1000, ...processUsage(pid) };
      return [{ framework_id: framework, executor_id: task.task_id.value, statistics }];
    });
  }

  /** Makes a running task unhealthy. */
  public makeUnhealthy(task: string): void {
    const running = runningAnywhere(this.state).filter(({ info }) => info.task_id.value === task);
    for (const { machine, framework } of running)
      this.executors.get(`${machine}/${framework}`)?.makeUnhealthy();
  }

  /** Addresses of its masters. */
  public get masters(): readonly string[] {
    return this.rules.masters;
  }

  /** Counts a run of mesos-execute for a task of this name, and returns the number of runs so far. */
  public countRun(task: string): number {
    return count(this.runs, task);
  }

  /** Disconnects a mesos-execute, and settles when nothing of its tasks is left. */
  public async release(process: number): Promise<void> {
    const own = this.state.frameworks.find((framework) => framework.process === process);
    const running = (own?.tasks ?? []).map(({ machine }) => this.executors.get(`${machine}/${own?.id}`));
    this.disconnect(process);
    await Promise.all(running.map((executor) => executor?.finished));
  }

  protected override changed(): void {
    this.options.watch?.(this.state);
    this.network?.mesosDns.update(this.state);
  }

  protected override order(order: AgentOrder): void {
    const executor = this.executors.get(`${order.machine}/${order.framework}`);
    if (order.kind === "launch") this.launch(order);
    else if (order.kind === "kill") executor?.kill();
    else void executor?.shutdown();
  }

  private endExecutors(machine: string, which: (framework: string) => boolean): void {
    for (const [key, executor] of this.executors) {
      const [on, framework = ""] = key.split("/");
      if (on !== machine || !which(framework)) continue;
      void executor.shutdown().catch(() => undefined);
      this.executors.delete(key);
    }
  }

  private launch({ machine, framework, task }: Extract<AgentOrder, { kind: "launch" }>): void {
    const agent = this.agents.get(machine);
    if (agent === undefined) return;
    const id = task.task_id.value;
    const memory = this.memoryOf(agent);
    const tasks = this.state.frameworks.find((other) => other.id === framework)?.tasks ?? [];
    for (const one of tasks) memory.launched(one);
    const address = networksOf(task).length === 0 ? agent.address : this.takeAddress();
    const executor = new Executor({
      machine: agent,
      task,
      framework,
      address,
      container: tasks.find(({ info }) => info.task_id.value === id)?.container ?? randomUUID(),
      fault: faultOf(agent.root, task.name),
      attempt: count(this.launches, task.name),
      startDelaySec: this.options.startDelaySec ?? 0,
      network: this.network,
      images: this.images,
      update: (update) => {
        memory.updated(framework, update);
        this.happen({ kind: "status", framework, task: id, update });
      },
    });
    const key = `${machine}/${framework}`;
    this.executors.set(key, executor);
    void executor.finished
      .catch(() => undefined)
      .then(() => {
        this.executors.delete(key);
        memory.ended(framework);
        this.network?.releaseAddress(address);
      });
  }

  /** The address for a new container; empty if all are taken. */
  private takeAddress(): string {
    return this.network ? (this.network.takeAddress() ?? "") : containerAddress(++this.containers);
  }
}

/** An address of the overlay for the n-th container. */
function containerAddress(n: number): string {
  return `10.32.${(n >> 8) % 256}.${n % 256}`;
}

function count(counts: Map<string, number>, key: string): number {
  const next = (counts.get(key) ?? 0) + 1;
  counts.set(key, next);
  return next;
}
