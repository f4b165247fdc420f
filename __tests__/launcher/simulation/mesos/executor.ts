import { CHANGED_DATA, type FillRequest } from "../../../../lib/contracts/fill-request";
import * as model from "../../../../simulation/mesos/cluster-state";
import {
  healthUpdate,
  killedEarly,
  launchFailure,
  memoryExceeded,
  type StatusUpdate,
  terminalUpdate,
} from "../../../../simulation/mesos/status-update";
import { networksOf } from "../../../../simulation/mesos/task-info";
import { updated, uuidOf } from "../../../../simulation/mesos/task-status";
import { REPEAT_SEC } from "../../../../simulation/mesos/update-stream";
import type { Agent } from "./agent";
import type { Task } from "./task";

const KILLED = terminalUpdate({ signal: "SIGTERM" }, true);

/** Runs one task on an agent, and sends its status updates: one at a time, each until it is acknowledged. */
export class Executor {
  public readonly unacknowledged: model.Status[] = [];
  /** Its framework was removed. The agent then drops its updates. */
  public isShutDown = false;
  private isEnding = false;
  private cancelNext?: () => void;
  private cancelRetry?: () => void;

  constructor(
    private readonly agent: Agent,
    public readonly task: Task,
    /** The task as its agent knows it. */
    public known: model.Task,
    public framework: model.FrameworkInfo,
  ) {
    const { random } = agent.world;
    this.next(random.chance(0.15) ? random.period(1, 40) : random.between(0.1, 0.6), () => this.start());
  }

  public crash(code = 1): void {
    if (this.task.hasProcesses) this.end(0, terminalUpdate({ code }, false));
  }

  public exceedMemory(): void {
    if (this.task.hasProcesses) this.end(0, memoryExceeded(this.known.info));
  }

  /** Exits with 0 by itself. */
  public finish(): void {
    if (!this.task.hasProcesses || this.isEnding) return;
    this.task.hasFinished = true;
    this.end(0, terminalUpdate({ code: 0 }, false));
  }

  /** Runs until it is ended. */
  public hang(): void {
    this.cancelNext?.();
  }

  /** Fails its health check for a while. */
  public falter(seconds: number): void {
    if (!this.task.serves || this.task.info.health_check === undefined) return;
    this.task.serves = false;
    this.report(healthUpdate(false));
    this.next(seconds, () => this.serve());
  }

  /** Fails its health check until it is killed. */
  public failChecks(left = Number(this.known.info.health_check?.consecutive_failures ?? 3)): void {
    if (left === 0) return this.kill({ healthy: false });
    this.next(5, () => {
      this.report(healthUpdate(false));
      this.failChecks(left - 1);
    });
  }

  public kill(why: Pick<StatusUpdate, "reason" | "healthy">): void {
    if (this.isEnding) return;
    if (this.known.state === "TASK_STAGING") return this.end(0, { ...killedEarly(), ...why });
    this.report({ state: "TASK_KILLING", reason: why.reason });
    this.end(this.graceSec(), { ...KILLED, ...why });
  }

  public shutDown(): void {
    this.isShutDown = true;
    this.unacknowledged.length = 0;
    this.cancelRetry?.();
    if (model.isLive(this.known)) this.end(this.graceSec(), KILLED);
    else this.completeIfOver();
  }

  /** Its machine has lost power. */
  public vanish(): void {
    this.cancelNext?.();
    this.cancelRetry?.();
    this.task.hasProcesses = this.task.serves = false;
  }

  public acknowledge(uuid: string): void {
    const [first] = this.unacknowledged;
    if (first === undefined || uuidOf(this.known, first) !== uuid) return;
    this.unacknowledged.shift();
    this.sendUpdate();
    this.completeIfOver();
  }

  public sendUpdate(retrySec = REPEAT_SEC.first): void {
    this.cancelRetry?.();
    const [status] = this.unacknowledged;
    if (status === undefined) return;
    this.agent.forward(this, status);
    const again = (): void => this.sendUpdate(Math.min(2 * retrySec, REPEAT_SEC.most));
    this.cancelRetry = this.agent.world.after(retrySec, again);
  }

  private start(): void {
    if (this.task.obstacle !== undefined) return this.end(0, launchFailure(this.task.obstacle));
    this.report({ state: "TASK_STARTING" });
    this.next(this.agent.world.random.between(0.005, 0.1), () => this.begin());
  }

  private begin(): void {
    const { task } = this;
    const { random } = this.agent.world;
    this.agent.witness.begins(task);
    task.hasBegun = task.hasProcesses = true;
    this.report({ state: "TASK_RUNNING" });
    const finish = (): void => this.finish();
    if (task.version.endsWith("-migrates"))
      Object.assign(this.agent.marks.get(task.id.service) ?? {}, { isChanged: true });
    if (task.id.isFill) this.next(random.period(0.05, 5), () => this.fill());
    else if (task.isRun) this.next(random.period(0.05, 40), finish);
    else if (task.version.startsWith("ending")) this.next(random.period(0.001, 8), finish);
    else if (task.version.startsWith("crashing")) this.next(random.period(0.05, 8), () => this.crash());
    else if (task.version.startsWith("unhealthy")) this.failChecks();
    else if (task.version.startsWith("slow")) this.next(300, () => this.serve());
    else this.next(task.info.health_check === undefined ? 0 : random.period(2, 10), () => this.serve());
  }

  private fill(): void {
    const [{ id, info }, { marks }] = [this.task, this.agent];
    const { guard } = JSON.parse(info.command.arguments?.at(-1) ?? "{}") as Partial<FillRequest>;
    const mark = marks.get(id.service);
    const isMarked = mark !== undefined && mark.version === guard?.version;
    if (guard?.action === "check" && isMarked && mark.isChanged) return this.crash(CHANGED_DATA);
    if (guard?.action === "mark" && !isMarked) marks.set(id.service, { version: guard.version });
    else if (isMarked && guard.action !== "mark") marks.delete(id.service);
    this.finish();
  }

  private serve(): void {
    this.task.serves = true;
    this.agent.witness.serves(this.task);
    if (this.task.info.health_check !== undefined) this.report(healthUpdate(true));
  }

  /** A process that waits for its disk outlasts any signal. */
  public graceSec(): number {
    return this.task.hasProcesses ? this.agent.world.random.period(0.05, 25) : 0;
  }

  private end(seconds: number, update: StatusUpdate): void {
    if (this.isEnding) return;
    this.isEnding = true;
    this.task.serves = false;
    this.next(seconds, () => {
      this.task.hasProcesses = false;
      if (this.isShutDown) this.agent.world.note(this.agent.id, `${this.task} is shut down`);
      else this.report(update);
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

  private report(update: Pick<StatusUpdate, "state"> & Partial<StatusUpdate>): void {
    const { agent, task, known } = this;
    const { state, source = "SOURCE_EXECUTOR" } = update;
    const container =
      source === "SOURCE_EXECUTOR"
        ? { address: task.address, network: networksOf(known.info)[0], pid: 1 }
        : undefined;
    const status = { ...update, source, container, at: agent.machine.now() };
    const health = status.healthy === undefined ? "" : status.healthy ? ", healthy" : ", unhealthy";
    agent.world.note(agent.id, `${task} is ${state}${health}`);
    this.known = updated(known, status, status.at);
    if (this.unacknowledged.push(status) === 1) this.sendUpdate();
  }
}
