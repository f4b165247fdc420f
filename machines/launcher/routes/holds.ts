import { HOLD_SEC } from "../../protocol/lifecycle-format";
import type { Hold } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import { isLive } from "../../runtime/model/mesos-json";
import type { Task } from "../../runtime/model/view";
import type { Launcher, Update } from "../daemon/controller";
import { inUse } from "../model/declared";

/**
 * Decides for which services the routers hold requests: those whose last task leaves on purpose, while its replica is still wanted.
 *
 * A hold outlasts the start of the next task, because one without a health check does not listen yet. The routers find out when it does.
 */
export class Holds {
  /** By service: the task that has left, and when, by `Clock.elapsed`. */
  private readonly current = new Map<string, { readonly task: Task; readonly at: number }>();
  /** The frameworks that are about to end, and were evaluated. Each gets one hold at most. */
  private evaluated: ReadonlySet<string> = new Set();

  constructor(private readonly launcher: Pick<Launcher, "host" | "view" | "services">) {}

  /** Nobody waits for a service whose next task has crashed. */
  public note({ service, framework, state, healthy, isFill }: Update): void {
    const isExpected =
      (state === "TASK_KILLED" && healthy !== false) || (isFill && state === "TASK_FINISHED");
    if (!isLive(state) && !isExpected && framework !== this.current.get(service)?.task.framework)
      this.current.delete(service);
  }

  /**
   * @param lines those of `REPLICAS`, where a service that cannot serve has only its name
   * @param leaving the frameworks that are about to end
   */
  public rows(lines: readonly string[], leaving: ReadonlySet<string>): Rows<Hold> {
    const { host, view } = this.launcher;
    const now = host.clock.elapsed();
    const last = view.tasks.filter(
      ({ framework, route, service }) => leaving.has(framework) && route?.rank && lines.includes(service),
    );
    for (const task of last)
      if (!this.evaluated.has(task.framework) && this.isWanted(task) && this.canReturn(task))
        this.current.set(task.service, { task, at: now });
    if (view.leader !== undefined) this.evaluated = new Set(last.map(({ framework }) => framework));
    for (const [service, { task, at }] of this.current)
      if (now - at >= HOLD_SEC || !this.isWanted(task)) this.current.delete(service);
    return new Map(
      [...this.current].map(([service, { task }]) => [service, { id: task.framework, seconds: HOLD_SEC }]),
    );
  }

  private isWanted({ service: name, replica }: Task): boolean {
    const service = this.launcher.services.get(name);
    if (service === undefined) return false;
    const { isStopped, wanted } = inUse(service);
    return !isStopped && wanted.some((one) => one.replica === replica);
  }

  /** A task with volumes must wait for its agent if that is being drained. */
  private canReturn({ volumes, agent }: Task): boolean {
    return !volumes || this.launcher.view.agents.some(({ id, isActive }) => id === agent && isActive);
  }
}
