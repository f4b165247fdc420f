import * as path from "node:path";
import { isRunning, signalProcess } from "../../../../aws/account/process-family";
import { isTerminal, Status, type Task } from "../../../../mesos/cluster-state";
import type { AgentView } from "../../../../mesos/http/agent-api";
import { REMEMBERED } from "../../../../mesos/framework";
import { executorJson } from "../../../../mesos/http/executor-json";
import type { JsonObject } from "../../../../mesos/http/json";
import { MESSAGES } from "../../../../mesos/messages";
import { parseResources, resourcesOf } from "../../../../mesos/resources";
import { killedEarly, launchFailure, memoryExceeded, StatusUpdate } from "../../../../mesos/status-update";
import { killGraceSec } from "../../../../mesos/task/task-command";
import { imageNameOf } from "../../../../mesos/task-info";
import { allowed, May } from "../acls";
import type { ExecutorHello, ToExecutor } from "../executor/settings";
import type { Registration, ReportedTask, ToAgent } from "../messages";
import { log, now } from "../program";
import { userOf } from "../visible-state";
import { AgentFlags, isolatorsOf } from "./agent-flags";
import { parseAttributes } from "./attributes";
import { Cgroup } from "./cgroup";
import { AgentIdentity, Checkpoint, StoredTask } from "./checkpoint";
import { callExecutor, destroyContainer, startContainer } from "./container";
import { ImageStore } from "./image-store";
import type { MasterLink } from "./master-link";
import { Networks } from "./network/container-network";
import { processUsage } from "../../../../aws/account/process-usage";

/** Interval at which it checks that its executors still run, in milliseconds. */
const WATCH_MS = 1000;

/** Interval at which it checks whether its last tasks have ended, in milliseconds. */
const LEAVING_MS = 200;

interface Running extends StoredTask {
  readonly launchedAt: number;
  send?: (message: ToExecutor) => void;
  /** Whether its executor has to kill it, also if that connects only later, as after a restart of the agent. */
  isKilled?: boolean;
  isOver: boolean;
}

export interface AgentAddress {
  readonly ip: string;
  readonly port: number;
  readonly hostname: string;
}

/** An agent: its identity, and the tasks that run on it. */
export class Agent {
  /** Its id, once it has one. */
  public id?: string;
  public link?: MasterLink;
  private readonly checkpoint: Checkpoint;
  private readonly networks: Networks;
  private readonly store: ImageStore;
  private readonly tasks = new Map<string, Running>();
  private readonly ending = new Set<string>();
  /** Tasks that have ended. Their executors count as running until the end is acknowledged, or the framework is gone. */
  private ended: readonly StoredTask[] = [];
  /** Its last tasks whose frameworks are gone. */
  private completed: readonly StoredTask[] = [];
  private readonly identity: AgentIdentity;

  constructor(
    public readonly flags: AgentFlags,
    public readonly address: AgentAddress,
    private readonly socketPath?: string,
  ) {
    const { resources = "", attributes = "" } = flags;
    this.checkpoint = new Checkpoint(flags.work_dir);
    this.networks = new Networks(flags);
    this.store = new ImageStore(flags);
    this.identity = { hostname: address.hostname, port: address.port, resources, attributes };
    this.id = this.checkpoint.agentId(this.identity, flags.reconfiguration_policy);
    setInterval(() => this.watch(), WATCH_MS);
    const { image_gc_config: gc } = flags;
    if (gc !== undefined) {
      const used = () => [...this.tasks.values()].flatMap(({ task }) => imageNameOf(task) ?? []);
      setInterval(() => this.store.prune(gc, used()), gc.image_disk_watch_interval.nanoseconds / 1e6);
    }
  }

  /** Takes over the tasks that ran when it last stopped. After a reboot there are none. */
  public async recover(): Promise<void> {
    const stored = this.checkpoint.tasks();
    const alive = this.checkpoint.hasRebooted ? [] : stored.filter(({ pid }) => isRunning(pid));
    await this.networks.clean(alive.map(({ container }) => container));
    for (const task of alive) this.tasks.set(task.container, { ...task, launchedAt: now(), isOver: false });
    for (const { container } of alive) callExecutor(this.checkpoint.containerDirectory(container));
    const gone = stored.filter((task) => !alive.includes(task));
    for (const { container } of gone) await this.destroy(container);
    log("I", "slave.cpp:7500", `Recovered ${alive.length} executors`);
  }

  /** The data with which it registers. */
  public registration(): Omit<Registration, "proof"> {
    const { ip, port, hostname } = this.address;
    return {
      id: this.id,
      address: ip,
      port,
      hostname,
      resources: this.flags.resources ?? "",
      attributes: parseAttributes(this.flags.attributes),
      tasks: [...this.running, ...this.ended].map(
        ({ framework, info, task, container, state, statuses }) => ({
          framework,
          info,
          task,
          container,
          state,
          statuses,
        }),
      ),
    };
  }

  /** Handles a message from the leader. */
  public hear(message: ToAgent): void {
    if (message.kind === "registered") this.registered(message.id);
    else if (message.kind === "launch") void this.launch(message);
    else if (message.kind === "framework") this.updateFramework(message);
    else if (message.kind === "kill") this.kill(message.framework, message.task);
    else if (message.kind === "shutdown") this.shutdown(message.framework);
  }

  /** Unregisters, ends all tasks, and returns once they have ended. */
  public async leave(): Promise<void> {
    log("I", "slave.cpp:1047", "Received SIGUSR1 signal; unregistering and shutting down");
    await this.link?.leave();
    for (const { framework } of this.tasks.values()) this.shutdown(framework);
    while (this.tasks.size > 0) await new Promise((resolve) => setTimeout(resolve, LEAVING_MS));
  }

  /** Connects an executor. Returns false if its container is unknown. */
  public connect({ container }: ExecutorHello, send: (message: ToExecutor) => void): boolean {
    const running = this.tasks.get(container);
    if (running === undefined) return false;
    running.send = send;
    if (running.isKilled) send({ kind: "kill" });
    return true;
  }

  /** Handles an executor's update on its task. */
  public update(container: string, update: StatusUpdate): void {
    const running = this.tasks.get(container);
    if (running === undefined || running.isOver) return;
    this.report(running, this.withLimits(running, update));
  }

  /** Its description of itself for the HTTP API. */
  public get view(): AgentView {
    const { resources = "", attributes } = this.flags;
    return {
      id: this.id ?? "",
      address: this.address.hostname,
      total: parseResources(resources),
      attributes: parseAttributes(attributes),
      master: this.link?.master,
      hasMaster: this.link?.master !== undefined,
      running: this.running.map(({ task }) => resourcesOf(task)),
    };
  }

  /** Its frameworks and their executors, limited to those that a principal may see. An executor is listed until its last process has ended. */
  public frameworks(may: May): Pick<AgentView, "frameworks" | "completedFrameworks" | "tasks"> {
    const destroyed = (tasks: readonly StoredTask[]) =>
      tasks.filter(({ container }) => !this.tasks.has(container));
    const [current, completed] = [
      [...this.tasks.values(), ...destroyed(this.ended)],
      destroyed(this.completed),
    ];
    const visible = (tasks: readonly StoredTask[]) =>
      tasks
        .filter(({ task, info }) => may("view_tasks", userOf(task, info)))
        .map((task) => this.placed(task));
    return {
      frameworks: this.frameworksOf(current, "executors", may),
      completedFrameworks: this.frameworksOf(completed, "completed_executors", may),
      tasks: { current: visible(current), completed: visible(completed) },
    };
  }

  private frameworksOf(tasks: readonly StoredTask[], key: string, may: May): readonly JsonObject[] {
    const all = tasks.filter(({ info }) => may("view_frameworks", info.user));
    return [...new Set(all.map(({ framework }) => framework))].map((id) => {
      const own = all.filter(({ framework }) => framework === id);
      const executors = own.filter(({ task, info }) => may("view_executors", userOf(task, info)));
      return { id, [key]: executors.map((one) => executorJson(this.placed(one), one.info.role)) };
    });
  }

  private placed({ framework, task, container, state, statuses }: StoredTask): Task {
    const place = { agent: this.id ?? "", machine: this.address.hostname, resources: resourcesOf(task) };
    return { info: task, framework, container, state, statuses, ...place };
  }

  /** The CPU time and the memory that each task has used, as in `/monitor/statistics`. */
  public get statistics(): JsonObject[] {
    return this.running
      .filter(({ pid }) => pid > 0)
      .map(({ framework, task, container, pid }) => ({
        framework_id: framework,
        executor_id: task.task_id.value,
        statistics: { timestamp: now(), ...processUsage(this.checkpoint.commandOf(container) || pid) },
      }));
  }

  /** The user of a framework; undefined once the framework has ended. */
  public userOf(framework: string): string | undefined {
    return [...this.tasks.values()].find((running) => running.framework === framework)?.info.user;
  }

  /** Directory of the sandboxes. */
  public get sandboxes(): string {
    return path.join(this.flags.work_dir, "slaves", this.id ?? "");
  }

  /** Its tasks that have not ended. */
  private get running(): readonly Running[] {
    return [...this.tasks.values()].filter(({ isOver, state }) => !isOver && !isTerminal(state));
  }

  private registered(id: string): void {
    this.id = id;
    this.checkpoint.storeAgent(id, this.identity);
  }

  private async launch({
    framework,
    info,
    task,
    container,
  }: Extract<ToAgent, { kind: "launch" }>): Promise<void> {
    const reported: ReportedTask = { framework, info, task, container, state: "TASK_STAGING", statuses: [] };
    const running: Running = { ...reported, pid: 0, launchedAt: now(), isOver: false };
    this.tasks.set(container, running);
    if (!allowed(this.flags.acls, info.principal)("run_tasks", userOf(task, info)))
      return this.report(running, unauthorized(task.task_id.value, framework));
    const { flags, networks, store, address } = this;
    const sandbox = this.checkpoint.sandbox(this.id ?? "", framework, task.task_id.value, container);
    const directory = this.checkpoint.containerDirectory(container);
    // its framework's description may change while the container starts
    const current = () => this.tasks.get(container) ?? running;
    const isWanted = () => this.tasks.get(container)?.isOver === false;
    try {
      const place = { agent: address, socketPath: this.socketPath, sandbox, directory };
      const plan = { flags, networks, store, framework, container, task, ...place };
      const pid = await startContainer({ ...plan, checkpoint: info.checkpoint });
      if (isWanted()) return this.storeTask({ ...current(), pid });
      // the task was given up meanwhile
      signalProcess(pid, "SIGKILL");
      await destroyContainer(flags, networks, container);
    } catch (error) {
      if (isWanted()) this.report(current(), launchFailure((error as Error).message));
    }
  }

  private updateFramework({ framework, info }: Extract<ToAgent, { kind: "framework" }>): void {
    for (const running of this.running.filter((one) => one.framework === framework)) {
      if (running.pid > 0) this.storeTask({ ...running, info });
      else this.tasks.set(running.container, { ...running, info });
    }
    this.ended = this.ended.map((task) => (task.framework === framework ? { ...task, info } : task));
  }

  private storeTask(running: Running): void {
    this.tasks.set(running.container, running);
    const { framework, info, task, container, state, statuses, pid } = running;
    this.checkpoint.storeTask({ framework, info, task, container, state, statuses, pid });
  }

  private report(running: Running, update: StatusUpdate): void {
    const status: Status = { ...update, at: now() };
    const last = isTerminal(update.state);
    const after: Running = {
      ...running,
      state: update.state,
      statuses: [...running.statuses, status],
      isOver: last,
    };
    this.storeTask(after);
    const { framework, task } = running;
    this.link?.update({ framework, task: task.task_id.value, update, madeAt: status.at });
    if (!last) return;
    this.ended = [...this.ended, after];
    void this.destroy(running.container);
  }

  /** Replaces the update if the kernel killed the task because it ran out of memory. */
  private withLimits({ container, task }: Running, update: StatusUpdate): StatusUpdate {
    const { flags } = this;
    const cgroup = new Cgroup(container, isolatorsOf(flags), flags.cgroups_root);
    if (update.state !== "TASK_FAILED" || !cgroup.ranOutOfMemory) return update;
    return memoryExceeded(task);
  }

  private kill(framework: string, task: string): void {
    const running = this.find(framework, task);
    if (running === undefined) return;
    if (running.send === undefined && running.state === "TASK_STAGING")
      return this.report(running, killedEarly());
    running.isKilled = true;
    running.send?.({ kind: "kill" });
  }

  private shutdown(framework: string): void {
    const isOwn = (task: StoredTask) => task.framework === framework;
    const cut = this.running.filter(isOwn);
    this.completed = [...this.completed, ...this.ended.filter(isOwn), ...cut].slice(-REMEMBERED);
    this.ended = this.ended.filter((task) => !isOwn(task));
    for (const running of this.tasks.values()) {
      if (running.framework !== framework) continue;
      running.isOver = true;
      running.send?.({ kind: "shutdown" });
      setTimeout(() => void this.destroy(running.container), (killGraceSec(running.task) + 2) * 1000);
    }
  }

  private find(framework: string, task: string): Running | undefined {
    return [...this.tasks.values()].find(
      (running) => running.framework === framework && running.task.task_id.value === task && !running.isOver,
    );
  }

  /** Reports tasks whose executor has died or has not registered in time. */
  private watch(): void {
    const limit = this.flags.executor_registration_timeout ?? 60;
    for (const running of this.tasks.values()) {
      const gone = running.pid > 0 && !isRunning(running.pid);
      if (running.isOver && gone) void this.destroy(running.container);
      if (running.isOver) continue;
      const late = running.send === undefined && now() - running.launchedAt > limit;
      if (gone) this.report(running, executorFailure("Executor terminated", "REASON_EXECUTOR_TERMINATED"));
      else if (late) {
        const message = `Executor did not register within ${limit}secs`;
        this.report(running, executorFailure(message, "REASON_EXECUTOR_REGISTRATION_TIMEOUT"));
      }
    }
  }

  private async destroy(container: string): Promise<void> {
    if (this.ending.has(container)) return;
    this.ending.add(container);
    const executor = this.tasks.get(container)?.pid ?? 0;
    const command = this.checkpoint.commandOf(container);
    if (executor > 0) signalProcess(executor, "SIGKILL");
    if (command > 0) signalProcess(-command, "SIGKILL");
    await destroyContainer(this.flags, this.networks, container);
    this.tasks.delete(container);
    this.checkpoint.forget(container);
    this.ending.delete(container);
  }
}

function executorFailure(message: string, reason: string): StatusUpdate {
  return { state: "TASK_FAILED", message, source: "SOURCE_AGENT", reason };
}

function unauthorized(task: string, framework: string): StatusUpdate {
  const message = MESSAGES.unauthorizedOnAgent(task, framework);
  return { state: "TASK_ERROR", message, source: "SOURCE_AGENT", reason: "REASON_TASK_UNAUTHORIZED" };
}
