import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../../../lib/contracts/attempt";
import { MESSAGES } from "../../mesos/messages";
import { killedEarly, launchFailure, memoryExceeded, type StatusUpdate } from "../../mesos/status-update";
import { typeOf } from "../../mesos/task/health-check";
import type { CheckResult } from "../../mesos/task/health-log";
import { killGraceSec } from "../../mesos/task/task-command";
import { TaskRun } from "../../mesos/task/task-run";
import { type HealthCheck, networksOf, type TaskInfo } from "../../mesos/task-info";
import type { MachineCommand } from "../machine-command";
import { type Launch, launchTask, sandboxOf } from "./container";
import type { Fault } from "./faults";
import { OwnTask } from "./own-images";

/** Options for running a task on an agent. */
export interface ExecutorOptions extends Launch {
  /** Fault that is planned for the task. */
  readonly fault?: Fault;
  /** How often the task has been launched in its cluster, this time included. */
  readonly attempt: number;
  /** How long its container takes to start, in seconds. */
  readonly startDelaySec: number;
  /** Called with every status update. */
  update(update: StatusUpdate): void;
}

/** Time from a task's start to the result of its first health check, in seconds. */
const HEALTH_CHECK_SEC = 0.2;

/** Results of a health check for a healthy and for an unhealthy task, by type of check. */
const FINDINGS: Readonly<Record<string, { readonly healthy: CheckResult; readonly unhealthy: CheckResult }>> =
  {
    HTTP: { healthy: { returned: 200 }, unhealthy: { returned: 500 } },
    TCP: { healthy: {}, unhealthy: { error: "TCP connection failed" } },
    COMMAND: { healthy: { returned: 0 }, unhealthy: { returned: 1 } },
  };

/** Replaces a task's command and container for the fault `crash`. */
const CRASH = {
  command: { shell: true, value: "echo a crash that was planned >&2; exit 1" },
  container: undefined,
};

/** Runs one task on an agent, with the fault that is planned for it. */
export class Executor {
  /** Settles when nothing of the task is left. */
  public readonly finished: Promise<void>;
  /** The process that has started its command, once there is one. */
  public pid?: number;
  private run?: TaskRun;
  private readonly stopped = new AbortController();

  constructor(private readonly options: ExecutorOptions) {
    this.finished = this.start();
  }

  /** Its task. */
  public get task(): TaskInfo {
    return this.options.task;
  }

  /** Ends the task as a kill from its framework does. */
  public kill(): void {
    if (this.run !== undefined) return void this.run.kill();
    if (this.stopped.signal.aborted) return;
    this.stopped.abort();
    this.options.update(killedEarly());
  }

  /** Makes its health checks fail; after as many failures as are allowed, the task is killed. */
  public makeUnhealthy(): void {
    void this.run?.makeUnhealthy();
  }

  /** Ends the task without status updates, as when its framework is gone. */
  public async shutdown(): Promise<void> {
    this.stopped.abort();
    await this.run?.shutdown();
  }

  private async start(): Promise<void> {
    const { startDelaySec, task, fault, attempt } = this.options;
    const { signal } = this.stopped;
    const delay = startDelaySec > 0 ? sleep(startDelaySec * 1000, undefined, { signal }) : Promise.resolve();
    // without a delay too, the leader must have recorded the launch first
    await delay.catch(() => undefined);
    if (signal.aborted || (fault === "first-start-stalls" && attempt === 1)) return;
    const started = await this.launch();
    if (started === undefined) return;
    const command = started instanceof OwnTask ? started.command : started;
    // given up while its image was pulled
    if (signal.aborted) return command.end(0);
    this.pid = command.child.pid;
    this.run = this.runOf(started);
    const followed = this.run.follow();
    if (fault === "out-of-memory") await this.runOutOfMemory(this.run);
    await followed;
    // processes that the command left behind end with its container
    await command.end(killGraceSec(task) * 1000);
  }

  private async launch(): Promise<MachineCommand | OwnTask | undefined> {
    const { task, fault, attempt } = this.options;
    try {
      if (fault === "launch-failed") throw new Error(MESSAGES.plannedFault);
      if (fault === "image-missing") throw new Error(MESSAGES.notInRegistry);
      if (fault === "pull-fails-twice" && attempt <= 2) throw new Error(MESSAGES.tooManyPulls);
      if (fault === "layer-shared" && attempt === 1)
        throw new Error(MESSAGES.layerBroughtMeanwhile("0".repeat(64)));
      return await launchTask({ ...this.options, task: fault === "crash" ? { ...task, ...CRASH } : task });
    } catch (error) {
      this.options.update(launchFailure((error as Error).message));
      return undefined;
    }
  }

  private runOf(started: MachineCommand | OwnTask): TaskRun {
    const { task, address, fault, update } = this.options;
    const isReal = started instanceof OwnTask && started.isReal && fault !== "unhealthy";
    const command = started instanceof OwnTask ? started.command : started;
    const ready = started instanceof OwnTask && started.released.then(() => sleep(HEALTH_CHECK_SEC * 1000));
    const process = {
      ended: started instanceof OwnTask ? started.ended : command.drained,
      stop: (graceSec: number) =>
        started instanceof OwnTask ? started.stop(graceSec) : command.end(graceSec * 1000),
      probe: async (check: HealthCheck) => {
        await ready;
        return FINDINGS[typeOf(check)]?.[fault === "unhealthy" ? "unhealthy" : "healthy"] ?? {};
      },
    };
    return new TaskRun(isReal ? started : process, {
      task: isReal ? task : { ...task, health_check: this.healthCheck() },
      address,
      network: networksOf(task)[0],
      pid: command.child.pid ?? 0,
      log: (text) => this.log(text),
      update,
    });
  }

  /** The task's health check, with a result that comes soon. */
  private healthCheck(): HealthCheck | undefined {
    const { task, fault } = this.options;
    if (task.health_check === undefined || fault === "out-of-memory") return undefined;
    const soon = { delay_seconds: HEALTH_CHECK_SEC, grace_period_seconds: 0 };
    const often = fault === "unhealthy" ? { interval_seconds: HEALTH_CHECK_SEC } : {};
    return { ...task.health_check, ...soon, ...often };
  }

  /** Appends to the task's standard error. */
  private log(text: string): void {
    const { machine, framework, task } = this.options;
    // the folder is removed with the machine
    attempt(() => fs.appendFileSync(path.join(machine.root, sandboxOf(framework, task), "stderr"), text));
  }

  private async runOutOfMemory(run: TaskRun): Promise<void> {
    await sleep(HEALTH_CHECK_SEC * 1000);
    if (!this.stopped.signal.aborted) this.options.update(memoryExceeded(this.options.task));
    await run.shutdown();
  }
}
