import { labelOf } from "../../runtime/model/definition";
import { isSettled, isSteady, type Task } from "../../runtime/model/view";
import { blockingCanary, hasFailed } from "../canary/record";
import { CANARY_FAILED, outcomeText } from "../canary/text";
import { withTaskLock, type Context } from "../commands/command";
import { isHopeless } from "../commands/reports/crash-loop";
import { previousFile } from "../commands/services/service-files";
import type { Launcher, Controller } from "../daemon/controller";
import { inUse, readDefinition, readService, type Service } from "../model/declared";
import { readRecord } from "../model/record";
import { evaluateFailure } from "./failure";
import { isAwaited, readUpdate, type ServiceUpdate, updateFile, writeUpdate } from "./records";
import { DOES_NOT_START } from "./rollback";
import { currentUpdate, undoUpdate, writesToVolume } from "./service";
import { slowStarter, unhealthyWriter } from "./slow-start";

const FOLLOWED = "the leading master has rolled it back";

/** The clock of an update, by `Clock.elapsed`. It begins again with each further replica that is healthy. */
interface Progress {
  readonly healthy: number;
  readonly since: number;
}

/** The parts of a `ServiceUpdate` that the rules need. The rest, with its secrets, stays on disk. */
interface Watched extends Pick<ServiceUpdate, "generation" | "limitSec" | "givesUp"> {
  /** The hashes of the replaced definitions. */
  readonly replaced: ReadonlySet<string | undefined>;
  /** Whether one healthy replica rules out a return, because the old version might damage what that has written. */
  readonly guardsData: boolean;
  wasHealthy?: boolean;
  dueAt?: number;
  /** How its canary has failed, if it has. */
  canaryFailure?: string;
  /** Whether it has failed, and keeps its new version. */
  stays?: boolean;
  progress?: Progress;
  isBusy?: boolean;
}

/** Finds the failure of an update for which no deploy waits. The leader evaluates it, and the others follow when they see its tasks. */
export class UpdateController implements Controller {
  private readonly watched = new Map<string, Watched>();

  constructor(
    private readonly launcher: Launcher,
    private readonly context: Context,
  ) {}

  public reload(changed?: string): void {
    const { host, services } = this.launcher;
    for (const name of changed === undefined ? services.keys() : [changed]) {
      const service = services.get(name);
      const update = service && currentUpdate(host, service);
      const known = this.watched.get(name);
      if (update === undefined) {
        if (this.watched.delete(name)) this.noteRollback(name);
      } else if (known?.generation === update.generation) known.dueAt = update.dueAt;
      else {
        const { generation, limitSec, givesUp, wasHealthy, dueAt } = update;
        const replaced = new Set(update.before.map((one) => labelOf(one, "definition")));
        const definition = readDefinition(host, service?.wanted[0]?.id ?? "");
        const guardsData = update.application !== undefined && writesToVolume(definition);
        this.watched.set(name, { generation, limitSec, givesUp, wasHealthy, dueAt, replaced, guardsData });
      }
      const [watched, canary] = [this.watched.get(name), blockingCanary(host, service)];
      if (watched) watched.canaryFailure = canary && hasFailed(canary) ? outcomeText(canary) : undefined;
    }
  }

  public reconcile(): undefined {
    if (this.watched.size === 0) return;
    const { host, view, services } = this.launcher;
    const live = view.tasks.filter(({ isLive, isFill }) => isLive && !isFill);
    const tasksOf = Map.groupBy(live, ({ service }) => service);
    for (const [name, watched] of this.watched) {
      const service = services.get(name);
      const work = watched.isBusy
        ? undefined
        : service && this.reconcileUpdate(service, watched, tasksOf.get(name) ?? []);
      if (work === undefined) continue;
      watched.isBusy = true;
      void work
        .catch((error: Error) => host.log(`unexpected error: ${error.stack}`))
        .then(() => host.clock.sleep(host.periods.UPDATE_TICK_SEC))
        .then(() => (watched.isBusy = false));
    }
  }

  private reconcileUpdate(
    service: Service,
    watched: Watched,
    tasks: readonly Task[],
  ): Promise<unknown> | undefined {
    const { host, view, leads } = this.launcher;
    const now = host.clock.now();
    if (
      tasks.some(
        ({ generation, hash }) => generation === watched.generation + 1 && watched.replaced.has(hash),
      )
    )
      return this.change(service, (current, update) =>
        undoUpdate(this.context, current, { ...update, failure: FOLLOWED }, FOLLOWED),
      );
    if (watched.wasHealthy) return undefined;
    if (watched.dueAt !== undefined && !watched.stays && !service.isStopped)
      return now < watched.dueAt ? undefined : this.giveUp(service, watched);
    const used = inUse(service);
    // The old tasks never stop for a canary, so no task shows its rollback. Each master has copied the outcome, and acts on that.
    if (watched.canaryFailure !== undefined && !watched.stays && !used.isStopped)
      return isAwaited(host, service.name) ? undefined : this.giveUp(service, watched);
    const hashes = new Set(service.wanted.map(({ hash }) => hash));
    const updated = tasks.filter(({ hash, isHealthy }) => isHealthy && hashes.has(hash));
    const healthy = updated.filter((task) => isSteady(task, now, host.periods.STABLE_SEC)).length;
    if (healthy >= (watched.guardsData ? 1 : used.wanted.length)) return this.accept(service, watched);
    const isWaiting = used.isStopped || updated.some(({ canary }) => canary);
    if (!leads || !service.hasPrevious || isWaiting || !isSettled(view, now, host.periods))
      return (watched.progress = undefined);
    if (watched.progress === undefined || healthy > watched.progress.healthy)
      watched.progress = { healthy, since: host.clock.elapsed() };
    if (watched.stays || isAwaited(host, service.name)) return undefined;
    const isFailed = this.hasFailed(used, watched, watched.progress, tasks);
    if (!isFailed || slowStarter(tasks, used.wanted, now) || unhealthyWriter(tasks, used.wanted, now))
      return undefined;
    return updated.length === healthy ? this.giveUp(service, watched) : undefined;
  }

  private hasFailed(service: Service, update: Watched, progress: Progress, tasks: readonly Task[]): boolean {
    const { host } = this.launcher;
    const waitedSec = host.clock.elapsed() - progress.since;
    const running = new Set(tasks.map(({ replica, hash }) => `${replica} ${hash}`));
    const cannotStart = service.wanted.some((want) => {
      if (running.has(`${want.replica} ${want.hash}`)) return false;
      const record = readRecord(host, want.id);
      return record.refusal !== undefined || isHopeless(host, want, record, tasks, { ...update, waitedSec });
    });
    return cannotStart || waitedSec >= update.limitSec;
  }

  private async giveUp(service: Service, watched: Watched): Promise<void> {
    const [{ context }, { name }] = [this, service];
    const update = currentUpdate(context, service);
    if (!update?.hasServed || update.isConfirmed) return;
    const { generation, failure: reason = watched.canaryFailure ?? DOES_NOT_START } = update;
    const decision = await evaluateFailure(context, { name, generation, reason });
    if (decision.kind !== "stays" || readService(context, name).isStopped) return;
    watched.stays = true;
    this.note(name, `its update has failed, and it keeps the new version, because ${decision.obstacle}`);
  }

  private noteRollback(name: string): void {
    const { failure, cause } = (this.launcher.leads && readUpdate(this.context, name)) || {};
    if (failure === undefined) return;
    if (cause === CANARY_FAILED) this.note(name, `${failure}, so the masters return to the previous version`);
    else this.note(name, `${DOES_NOT_START}, so the masters return to the previous one`);
  }

  private note(name: string, reason: string): void {
    this.context.log(`${name}: ${reason}`);
    this.launcher.note({ time: this.context.clock.now(), kind: "failed", service: name, task: name, reason });
  }

  private async accept(service: Service, watched: Watched): Promise<void> {
    const [{ context }, { name }] = [this, service];
    await this.change(service, async (_, update) => {
      if (watched.guardsData) context.files.remove(previousFile(context, name));
      if (update.application === undefined) context.files.remove(updateFile(context, name));
      else writeUpdate(context, name, { ...update, wasHealthy: true });
    });
    watched.wasHealthy = true;
    this.launcher.reload(name);
  }

  /** Does nothing if a command has changed the service since the rules saw it. */
  private change<T>(
    { name, wanted }: Service,
    change: (current: Service, update: ServiceUpdate) => Promise<T>,
  ): Promise<T | undefined> {
    return withTaskLock(this.context, name, async () => {
      const current = readService(this.context, name);
      const update = currentUpdate(this.context, current);
      return update && update.generation === wanted[0]?.declaredAt ? change(current, update) : undefined;
    });
  }
}
