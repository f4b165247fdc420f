import { withTaskLock, type Context } from "../commands/command";
import { awaitedRoutesFile } from "../commands/services/service-files";
import type { Launcher, Controller } from "../daemon/controller";
import { inUse, readService, type Service } from "../model/declared";
import { areAllDone, stagesOf } from "../services/rolling-update";
import { awaitedRoutes, awaitingRoutes, takeRoutes } from "./versions";

/** Gives each version its routes once all its replicas have been healthy for a while, also if no deploy waits for that. */
export class AwaitedRoutesController implements Controller {
  private readonly waiting = new Set<string>();

  constructor(
    private readonly launcher: Launcher,
    private readonly context: Context,
  ) {}

  public reload(changed?: string): void {
    const { context, waiting } = this;
    for (const name of changed === undefined ? awaitingRoutes(context) : [changed])
      if (context.files.exists(awaitedRoutesFile(context, name))) waiting.add(name);
  }

  public reconcile(): undefined {
    const { context, launcher, waiting } = this;
    for (const name of waiting) {
      if (!this.isProven(launcher.services.get(name))) continue;
      waiting.delete(name);
      if (awaitedRoutes(context, name) === undefined) continue;
      // A command may change the service before the lock is free.
      withTaskLock(context, name, async () =>
        this.isProven(readService(context, name)) ? takeRoutes(context, name) : this.reload(name),
      ).catch(({ message }: Error) => {
        context.log(`${name}: its routes cannot be changed: ${message}`);
        context.clock.after(context.periods.TICK_SEC, () => this.reload(name));
      });
    }
  }

  private isProven(service: Service | undefined): boolean {
    if (service === undefined) return false;
    const { clock, periods } = this.context;
    const tasks = this.launcher.view.tasks.filter((task) => task.service === service.name);
    const stages = stagesOf(inUse(service), tasks, clock.now(), periods.STABLE_SEC);
    return stages.size > 0 && areAllDone(stages);
  }
}
