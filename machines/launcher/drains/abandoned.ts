import type { AgentJson } from "../../runtime/model/mesos-json";
import { reuse } from "../commands/agents/drains";
import type { Context } from "../commands/command";
import type { Launcher, Controller } from "../daemon/controller";
import { requestDrain } from "./drain";

/** An agent that gets no tasks. Times are by `Clock.elapsed`. */
interface Closed {
  readonly since: number;
  readonly isDraining: boolean;
  /** The last time at which a command may have waited for successors of its tasks. */
  busyAt: number;
}

/**
 * Undoes the drains that no command finishes. The command may have run on any master, and gone with it. But each of its phases has a time
 * limit, so the leader's state shows when it is overdue.
 */
export class AbandonedDrainController implements Controller {
  private closed = new Map<string, Closed>();

  constructor(
    private readonly launcher: Launcher,
    private readonly context: Context,
  ) {}

  public reconcile(): undefined {
    const { host, state, view, leads } = this.launcher;
    const { clock, periods, files, paths } = host;
    const [now, before] = [clock.elapsed(), this.closed];
    this.closed = new Map();
    for (const agent of (leads && state?.slaves) || []) {
      // On a cluster that we have not set up, its operators may close agents for as long as they like.
      if (!agent.deactivated || !files.exists(paths.facts)) continue;
      const [known, isDraining] = [before.get(agent.id), agent.drain_info !== undefined];
      const closed = known?.isDraining === isDraining ? known : { since: now, busyAt: now, isDraining };
      this.closed.set(agent.id, closed);
      const tasks = view.tasks.filter((task) => task.isLive && task.agent === agent.id);
      if (tasks.some(({ isMoving }) => isMoving) && now - closed.since < periods.MOVE_SEC)
        closed.busyAt = now;
      const requestsSec = Math.max(0, ...tasks.map(({ route }) => route?.drainSec ?? 0));
      if (now - closed.busyAt < periods.ABANDONED_SEC + requestsSec) continue;
      closed.busyAt = now;
      this.undo(agent).catch((error: Error) => host.log(`cannot undo the drain: ${error.message}`));
    }
  }

  private async undo({ id, hostname, drain_info: drain }: AgentJson): Promise<void> {
    const { context } = this;
    context.log(`no command finishes the drain of ${hostname}, so it gets tasks again`);
    // Mesos cannot cancel a drain, but it can end one without forgetting the agent.
    if (drain?.state === "DRAINING") {
      await requestDrain(context, id, false);
      await context.clock.sleep(context.periods.VIEW_SEC);
    }
    await reuse(context, id);
  }
}
