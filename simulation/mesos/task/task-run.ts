import { healthUpdate, type Outcome, type StatusUpdate, terminalUpdate } from "../status-update";
import type { HealthCheck, TaskInfo } from "../task-info";
import { checkHealth, typeOf } from "./health-check";
import { type CheckResult, healthLog } from "./health-log";
import { killGraceSec } from "./task-command";

/** The most failures in a row that a task may ask for, unless it is never to be killed for them. */
const MOST_FAILURES = 86_400;

/** The command of a task, with everything it has started. */
export interface TaskProcess {
  /** Settles when the command has ended. */
  readonly ended: Promise<Outcome>;
  /** Sends SIGTERM to its tree of processes, and kills all after the grace period. Settles when the command has ended. */
  stop(graceSec: number): Promise<unknown>;
  /** Makes one health check. */
  probe(check: HealthCheck, task: TaskInfo): Promise<CheckResult>;
}

/** Options for running a task. */
export interface TaskRunOptions {
  readonly task: TaskInfo;
  /** Address of its container. */
  readonly address: string;
  /** CNI network of its container, if it has one of its own. */
  readonly network?: string;
  /** Process id of its executor. */
  readonly pid: number;
  /** Appends to the task's standard error. */
  log(text: string): void;
  /** Called with every status update. */
  update(update: StatusUpdate): void;
}

/** The life of one task as Mesos' command executor leads it, for a rehearsal and for the lab. */
export class TaskRun {
  private readonly over = new AbortController();
  private killed?: Promise<void>;
  private silent = false;

  constructor(
    private readonly process: TaskProcess,
    private readonly options: TaskRunOptions,
  ) {}

  /** Reports the task from its start to its end; settles when it has reported the end. */
  public async follow(): Promise<void> {
    this.tell({ state: "TASK_STARTING" });
    this.tell({ state: "TASK_RUNNING" });
    const { health_check: check } = this.options.task;
    if (check !== undefined) void this.watchHealth(check);
    const { max_completion_time: limit } = this.options.task;
    const timer =
      limit && setTimeout(() => void (this.killed ??= this.runOut()), Number(limit.nanoseconds) / 1e6);
    const outcome = await this.process.ended;
    clearTimeout(timer);
    this.over.abort();
    if (this.killed !== undefined) return this.killed;
    this.tell(terminalUpdate(outcome, false));
  }

  /**
   * Ends the task as a kill from its framework does.
   *
   * @param health set if it is killed because of its health
   */
  public kill(health: Pick<StatusUpdate, "healthy"> = {}): Promise<void> {
    return (this.killed ??= this.end(health));
  }

  /** Reports as many failed health checks as are allowed, and kills the task. If nearly any number is, it reports one. */
  public async makeUnhealthy(): Promise<void> {
    const allowed = Number(this.options.task.health_check?.consecutive_failures ?? 3);
    if (allowed > MOST_FAILURES) return this.tell(healthUpdate(false));
    for (let check = 0; check < allowed; check++) this.tell(healthUpdate(false));
    await this.kill({ healthy: false });
  }

  /** Ends the task without status updates, as when its framework is gone. */
  public async shutdown(): Promise<void> {
    this.silent = true;
    this.over.abort();
    await this.process.stop(killGraceSec(this.options.task));
  }

  private async end(health: Pick<StatusUpdate, "healthy">): Promise<void> {
    this.over.abort();
    this.tell({ state: "TASK_KILLING" });
    await this.process.stop(killGraceSec(this.options.task));
    this.tell({ ...terminalUpdate(await this.process.ended, true), ...health });
  }

  /**
   * Kills the task at its time limit, without a grace period.
   *
   * @see https://github.com/apache/mesos/blob/1.11.0/src/launcher/executor.cpp `taskCompletionTimeout`
   */
  private async runOut(): Promise<void> {
    await this.process.stop(0);
    const { message } = terminalUpdate(await this.process.ended, true);
    this.tell({ state: "TASK_FAILED", message, reason: "REASON_MAX_COMPLETION_TIME_REACHED" });
  }

  private async watchHealth(check: HealthCheck): Promise<void> {
    const { task, pid, log } = this.options;
    const common = { type: typeOf(check), task: task.task_id.value, pid };
    await checkHealth(check, {
      probe: (one) => this.process.probe(one, task),
      ended: this.over.signal,
      checked: (result, failures) => log(healthLog({ ...common, failures, ...result })),
      found: (healthy) => this.tell(healthUpdate(healthy)),
      gaveUp: () => {
        this.tell(healthUpdate(false));
        void this.kill({ healthy: false });
      },
    });
  }

  private tell(update: Omit<StatusUpdate, "source">): void {
    if (this.silent) return;
    const { address, network, pid } = this.options;
    this.options.update({ ...update, source: "SOURCE_EXECUTOR", container: { address, network, pid } });
  }
}
