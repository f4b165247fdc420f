import { isLive, type StatusV1 } from "../../../../launcher/model/mesos-json";
import type { Agent } from "./agent";
import { type FrameworkInfo, type Known, type Task, withStatus } from "./task";

const [FIRST_RETRY_SEC, LAST_RETRY_SEC] = [10, 600];

/** Runs one task on an agent, and sends its status updates: one at a time, each until it is acknowledged. */
export class Executor implements Known {
  public state = "TASK_STAGING";
  public statuses: readonly StatusV1[] = [];
  public readonly unacknowledged: StatusV1[] = [];
  /** Its framework was removed. The agent then drops its updates. */
  public isShutDown = false;
  private isEnding = false;
  private cancelNext?: () => void;
  private cancelRetry?: () => void;

  constructor(
    private readonly agent: Agent,
    public readonly task: Task,
    public framework: FrameworkInfo,
  ) {
    const { random } = agent.world;
    this.next(random.chance(0.15) ? random.period(1, 40) : random.between(0.1, 0.6), () => this.start());
  }

  public crash(): void {
    if (this.task.hasProcesses) this.end(0, "TASK_FAILED", { message: "Command exited with status 1" });
  }

  /** Exits with 0 by itself. */
  public finish(): void {
    if (!this.task.hasProcesses || this.isEnding) return;
    this.task.hasFinished = true;
    this.end(0, "TASK_FINISHED", { message: "Command exited with status 0" });
  }

  /** Runs until it is ended. */
  public hang(): void {
    this.cancelNext?.();
  }

  /** Fails its health check for a while. */
  public falter(seconds: number): void {
    if (!this.task.serves || this.task.info.health_check === undefined) return;
    this.task.serves = false;
    this.report("TASK_RUNNING", { healthy: false });
    this.next(seconds, () => this.serve());
  }

  public kill(reason: string): void {
    this.end(this.graceSec(), "TASK_KILLED", {
      reason,
      message: "Command terminated with signal Terminated",
    });
  }

  public shutDown(): void {
    this.isShutDown = true;
    this.unacknowledged.length = 0;
    this.cancelRetry?.();
    if (isLive(this.state)) this.end(this.graceSec(), "TASK_KILLED");
    else this.completeIfOver();
  }

  /** Its machine has lost power. */
  public vanish(): void {
    this.cancelNext?.();
    this.cancelRetry?.();
    this.task.hasProcesses = this.task.serves = false;
  }

  public acknowledge(uuid: string): void {
    if (this.unacknowledged[0]?.uuid !== uuid) return;
    this.unacknowledged.shift();
    this.sendUpdate();
    this.completeIfOver();
  }

  public sendUpdate(retrySec = FIRST_RETRY_SEC): void {
    this.cancelRetry?.();
    const [status] = this.unacknowledged;
    if (status === undefined) return;
    this.agent.forward(this, status);
    const again = (): void => this.sendUpdate(Math.min(2 * retrySec, LAST_RETRY_SEC));
    this.cancelRetry = this.agent.world.after(retrySec, again);
  }

  private start(): void {
    if (this.task.version.startsWith("missing")) {
      const message = "Failed to launch container: Unexpected HTTP response '404 Not Found'";
      return this.end(0, "TASK_FAILED", {
        source: "SOURCE_AGENT",
        reason: "REASON_CONTAINER_LAUNCH_FAILED",
        message,
      });
    }
    this.report("TASK_STARTING");
    this.next(this.agent.world.random.between(0.005, 0.1), () => this.begin());
  }

  private begin(): void {
    const { task } = this;
    const { random } = this.agent.world;
    this.agent.witness.begins(task);
    task.hasBegun = task.hasProcesses = true;
    this.report("TASK_RUNNING");
    const finish = (): void => this.finish();
    if (task.id.isFill) this.next(random.period(0.05, 5), finish);
    else if (task.isRun) this.next(random.period(0.05, 40), finish);
    else if (task.version.startsWith("ending")) this.next(random.period(0.001, 8), finish);
    else if (task.version.startsWith("crashing")) this.next(random.period(0.05, 8), () => this.crash());
    else if (task.version.startsWith("unhealthy")) this.failChecks(3);
    else this.next(task.info.health_check === undefined ? 0 : random.period(2, 10), () => this.serve());
  }

  private serve(): void {
    this.task.serves = true;
    this.agent.witness.serves(this.task);
    if (this.task.info.health_check !== undefined) this.report("TASK_RUNNING", { healthy: true });
  }

  private failChecks(left: number): void {
    if (left === 0) return this.end(this.graceSec(), "TASK_KILLED", { healthy: false });
    this.next(5, () => {
      this.report("TASK_RUNNING", { healthy: false });
      this.failChecks(left - 1);
    });
  }

  /** A process that waits for its disk outlasts any signal. */
  private graceSec(): number {
    return this.task.hasProcesses ? this.agent.world.random.period(0.05, 25) : 0;
  }

  private end(seconds: number, state: string, more?: Partial<StatusV1>): void {
    if (this.isEnding) return;
    this.isEnding = true;
    this.task.serves = false;
    this.next(seconds, () => {
      this.task.hasProcesses = false;
      if (this.isShutDown) this.agent.world.note(this.agent.id, `${this.task} is shut down`);
      else this.report(state, more);
      this.completeIfOver();
    });
  }

  private completeIfOver(): void {
    if (this.isEnding && !this.task.hasProcesses && this.unacknowledged.length === 0)
      this.agent.complete(this);
  }

  private next(seconds: number, action: () => void): void {
    this.cancelNext?.();
    this.cancelNext = this.agent.world.after(seconds, action);
  }

  private report(state: string, more?: Partial<StatusV1>): void {
    const { agent, task } = this;
    const status: StatusV1 = {
      task_id: task.info.task_id,
      agent_id: { value: agent.id },
      state,
      source: "SOURCE_EXECUTOR",
      timestamp: agent.machine.now(),
      uuid: `${task.framework}/${agent.world.trace.length}`,
      container_status: { network_infos: [{ ip_addresses: [{ ip_address: "10.32.0.2" }] }] },
      ...more,
    };
    const health = status.healthy === undefined ? "" : status.healthy ? ", healthy" : ", unhealthy";
    agent.world.note(agent.id, `${task} is ${state}${health}`);
    this.state = state;
    this.statuses = withStatus(this.statuses, status);
    if (this.unacknowledged.push(status) === 1) this.sendUpdate();
  }
}
