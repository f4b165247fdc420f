import type { ClusterEvent } from "../../protocol/requests/logs";
import { parseTaskId, type TaskId } from "../../runtime/model/ids";
import { isLive } from "../../runtime/model/mesos-json";
import { isSettled, type Task, type View } from "../../runtime/model/view";
import type { Launcher, Controller, Update } from "../daemon/controller";
import { attemptsIn } from "../model/attempts";
import { AGENT_OUT_OF_MEMORY, isKilledByAgent, parseLimitation } from "../model/memory";
import {
  agentEvents,
  changesOf,
  type End,
  endEvent,
  leaderEvents,
  plainLine,
  rounded,
  taskEvent,
} from "./changes";
import { EventWriter } from "./event-files";
import type { Known } from "./known";

/** Records starts, ends, moves and failures. Every master does, so that the history survives the loss of one. */
export class EventRecorder implements Controller {
  private readonly writer: EventWriter;
  private readonly known: Known;
  private compared?: View;
  /** The addresses of the agents that took tasks in the last view. */
  private activeAgents: readonly string[] = [];
  /** Why this launcher ends tasks, by framework. */
  private readonly endings = new Map<string, string>();
  /** Tasks that an update reports as running, but no view yet, by framework. Only a view names the agent. */
  private readonly starts = new Map<string, { readonly task: string; readonly time: number }>();
  /** The frameworks that have run a service of this launcher. */
  private readonly ofServices = new Set<string>();
  private isFetching = false;

  constructor(private readonly launcher: Launcher) {
    this.writer = new EventWriter(launcher.host);
    this.known = this.writer.known;
  }

  public reconcile(): undefined {
    const { view, host } = this.launcher;
    if (view === this.compared || view.leader === undefined) return;
    this.compared = view;
    this.writer.write(leaderEvents(this.known, view.leader));
    // The tasks of agents that a new leader lacks would seem to have ended.
    if (isSettled(view, host.clock.now(), host.periods)) this.compare(view, rounded(host.clock.now()));
  }

  /** Views miss a task that runs only for a moment. Health comes from views alone, because they may be older than an update. */
  public update(update: Update): void {
    const { id, framework, state } = update;
    if (this.known.ended.has(framework)) return;
    const now = this.launcher.host.clock.now();
    const run = this.known.runs.get(framework) ?? { task: id };
    if (!isLive(state)) {
      const why = state === "TASK_KILLED" ? this.endings.get(framework) : this.lackOfMemory(update);
      this.end(
        framework,
        endEvent(now, framework, run, { ...update, limitation: parseLimitation(update.limitation), why }),
      );
    } else if (state === "TASK_RUNNING" && run.hasStarted !== true && !this.starts.has(framework)) {
      this.starts.set(framework, { task: id, time: now });
    }
  }

  private lackOfMemory(update: Update): string | undefined {
    const { framework } = update;
    const hasRun = this.known.runs.get(framework)?.hasStarted === true || this.starts.has(framework);
    const mayGrow = this.launcher.view.tasks.some((task) => task.framework === framework && task.mayGrow);
    return hasRun && mayGrow && isKilledByAgent(update) ? AGENT_OUT_OF_MEMORY : undefined;
  }

  public ending({ framework, isLive: runs }: Task, why: string): void {
    if (runs && !this.known.ended.has(framework)) this.endings.set(framework, why);
  }

  public hindered({ id, service }: TaskId, why: string): void {
    const reason = plainLine(why);
    if (this.known.waiting.get(id) === reason) return;
    this.writer.write([
      { time: rounded(this.launcher.host.clock.now()), kind: "waiting", service, task: id, reason },
    ]);
  }

  public noted(event: ClusterEvent): void {
    this.writer.write([event]);
  }

  private compare(view: View, now: number): void {
    const { runs, ended } = this.known;
    const events = agentEvents(this.known, this.activeAgents, view.agents, now);
    this.activeAgents = view.agents.filter(({ isActive }) => isActive).map(({ hostname }) => hostname);
    const addresses = new Map(view.agents.map(({ id, hostname }) => [id, hostname]));
    const live = new Set<string>();
    for (const task of view.tasks) {
      const { framework } = task;
      if (ended.has(framework)) continue;
      let run = runs.get(framework);
      // A task that is staging has no event yet, but may fail.
      if (run?.machine === undefined)
        runs.set(framework, (run = { ...run, task: task.id, machine: addresses.get(task.agent) }));
      if (task.isLive) live.add(framework);
      if (this.launcher.services.has(task.service)) this.ofServices.add(framework);
      for (const [kind, time] of changesOf(run, task, now))
        events.push(taskEvent(kind, time, framework, run));
    }
    this.writer.write(events);
    for (const [framework, { task, time }] of this.starts) {
      const run = runs.get(framework);
      if (run?.hasStarted) this.starts.delete(framework);
      // If a later view does not list it, it has ended.
      else if (run === undefined && time < view.askedAt) runs.set(framework, { task });
    }
    if (runs.size > live.size) this.endVanished(view, live, now);
  }

  private endVanished(view: View, live: ReadonlySet<string>, now: number): void {
    const awaited = new Set(view.awaited.map(({ hostname }) => hostname));
    const unexplained: string[] = [];
    for (const [framework, run] of this.known.runs) {
      // A task may come back with its agent.
      if (live.has(framework) || awaited.has(run.machine ?? "")) continue;
      const why = this.endings.get(framework);
      if (why === undefined) unexplained.push(framework);
      else this.end(framework, endEvent(now, framework, run, { state: "TASK_KILLED", why }));
    }
    // While a request is pending, leave them to the next view.
    if (unexplained.length > 0 && !this.isFetching) void this.fetchReasons(unexplained, now);
  }

  /** Only the launcher that subscribes to a framework gets its updates. */
  private async fetchReasons(frameworks: readonly string[], noticedAt: number): Promise<void> {
    this.isFetching = true;
    const attempts = new Map(
      attemptsIn(await this.launcher.host.mesos.tasks()).map((one) => [one.framework, one]),
    );
    this.isFetching = false;
    for (const framework of frameworks) {
      const run = this.known.runs.get(framework);
      if (run === undefined) continue;
      const { state, status, changedAt } = attempts.get(framework) ?? {};
      const hasEnded = state !== undefined && !isLive(state);
      // After a teardown, the last status is one from when it ran.
      const end: End =
        hasEnded && status?.state === state
          ? status
          : { state: hasEnded ? state : undefined, why: this.declaredReason(framework, run.task) };
      this.end(framework, endEvent((hasEnded && changedAt) || noticedAt, framework, run, end));
    }
  }

  /** Most commands end tasks without telling the launcher why. */
  private declaredReason(framework: string, task: string): string | undefined {
    const id = parseTaskId(task);
    const service = this.launcher.services.get(id?.service ?? "");
    if (service === undefined) return this.ofServices.has(framework) ? "the service was removed" : undefined;
    if (service.isStopped) return "the service was stopped";
    return service.wanted.slice(0, service.scale?.replicas).some(({ replica }) => replica === id?.replica)
      ? undefined
      : "the service has fewer replicas now";
  }

  private end(framework: string, event: ClusterEvent): void {
    const start = this.starts.get(framework);
    this.endings.delete(framework);
    this.starts.delete(framework);
    this.ofServices.delete(framework);
    const run = { task: start?.task ?? "", machine: event.machine };
    const time = Math.min(start?.time ?? 0, event.time);
    this.writer.write(start === undefined ? [event] : [taskEvent("started", time, framework, run), event]);
  }
}
