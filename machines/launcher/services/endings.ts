import type { Task } from "../../runtime/model/view";
import type { Launcher } from "../daemon/controller";
import type { Departures } from "../feed/departures";
import { leads as isLeader } from "../model/declared";
import { longerWait, returnToRoutes, secondsUntilLeft } from "../routes/leaving";
import type { Ending } from "./restart-and-update-rules";

/** Ends tasks once the routers and their services' addresses no longer lead to them. */
export class Endings {
  /** Tasks that must end whatever happens next, with the reason, by framework: the routers may already avoid them. */
  private readonly doomed = new Map<string, string>();
  /** When tasks that do not run yet were first seen, by `Clock.elapsed`. */
  private startingSince = new Map<string, number>();
  /** The frameworks that were to end at the last pass. */
  private chosen = new Set<string>();

  constructor(
    private readonly launcher: Launcher,
    private readonly departures: Departures,
  ) {}

  public doom(framework: string, why: string): void {
    if (!this.doomed.has(framework)) this.doomed.set(framework, why);
  }

  /** The tasks as the rules must see them: one that is about to end does not serve. */
  public withDoomed(tasks: readonly Task[]): readonly Task[] {
    if (this.doomed.size === 0) return tasks;
    return tasks.map((task) => (this.doomed.has(task.framework) ? { ...task, isHealthy: false } : task));
  }

  /**
   * Ends the tasks that the rules have chosen, in this pass or before.
   *
   * @param tasks all of this host's services
   * @returns the seconds until the next task can be ended
   */
  public reconcile(tasks: readonly Task[], decided: readonly Ending[]): number {
    const { host, view, leads } = this.launcher;
    if (!leads) {
      // Another host decides now, or it is briefly unknown which one does.
      if (this.doomed.size > 0 && view.leader !== undefined && !isLeader(host, view)) this.pardon();
      return Infinity;
    }
    this.doomStuck(tasks);
    const endings = decided.filter(({ task }) => !this.doomed.has(task.framework));
    // The routers prefer a successor by themselves. If that fails before they have stopped using this task, this one stays.
    for (const { task, why } of endings) if (!hasSuccessor(task, tasks)) this.doom(task.framework, why);
    const listed = new Map(this.doomed.size === 0 ? [] : view.tasks.map((task) => [task.framework, task]));
    for (const [framework, why] of this.doomed) {
      const task = listed.get(framework);
      if (task === undefined) this.doomed.delete(framework);
      else endings.push({ task, why });
    }
    const chosen = new Set(endings.map(({ task }) => task.framework));
    this.departures.cancel([...this.chosen].filter((framework) => !chosen.has(framework)));
    this.chosen = chosen;
    return endings.reduce((least, ending) => Math.min(least, this.endIfLeft(ending)), Infinity);
  }

  /** Ends a task if agents have stopped using it, or returns the seconds until they have. */
  public endIfLeft({ task, why }: Ending): number {
    const { host, view } = this.launcher;
    if (this.launcher.leads) this.departures.begin(task);
    const seconds = longerWait(this.departures.waitOf(task), secondsUntilLeft(host, view, task));
    if (seconds > 0) return seconds;
    if (this.launcher.leads) this.doom(task.framework, why);
    this.launcher.end(task, why);
    return Infinity;
  }

  /** The next leader may let these tasks run, so the routers must use them again. */
  private pardon(): void {
    const { host, view } = this.launcher;
    const tasks = view.tasks.filter(({ framework }) => this.doomed.has(framework));
    if (tasks.length > 0) returnToRoutes(host, tasks);
    this.doomed.clear();
  }

  /** An agent gives up a start after `PULL_SEC`, but may not get that far if its disk is full. */
  private doomStuck(tasks: readonly Task[]): void {
    const { clock, periods } = this.launcher.host;
    const now = clock.elapsed();
    const starting = tasks.filter(({ state }) => state === "TASK_STAGING" || state === "TASK_STARTING");
    this.startingSince = new Map(
      starting.map(({ framework }) => [framework, this.startingSince.get(framework) ?? now]),
    );
    for (const [framework, since] of this.startingSince) {
      if (now - since >= periods.PULL_SEC + periods.UNLISTED_SEC)
        this.doom(framework, `its agent has not started the task within ${periods.PULL_SEC}s`);
    }
  }
}

function hasSuccessor(task: Task, tasks: readonly Task[]): boolean {
  return tasks.some((one) => one.replica === task.replica && one.isHealthy && one.startedAt > task.startedAt);
}
