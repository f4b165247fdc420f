import { isLive } from "../../runtime/model/mesos-json";
import type { Periods } from "../../runtime/model/periods";
import { isSettled, type Task } from "../../runtime/model/view";
import type { CompletionController } from "../completions/controller";
import { mustServe } from "../completions/rules";
import type { Decision } from "../model/decision";
import type { Launcher, Controller, PollIntervals, Update } from "../daemon/controller";
import type { Departures } from "../feed/departures";
import { hasCompleted, type Installed, inUse, type Service } from "../model/declared";
import { recordFile, withoutFailures } from "../model/record";
import type { RemovalController } from "../removals/controller";
import type { ScaleController } from "../scaling/controller";
import { Endings } from "./endings";
import { nextRestarts } from "./followers";
import { isFixed, type PendingReplica, precedenceOf } from "./precedence";
import type { Recorder } from "./recorder";
import { type Plan, planService } from "./restart-and-update-rules";
import { retire } from "./retirement";
import { Rotations } from "./rotations";
import { markServed } from "./served";
import { Slot } from "./slot";
import type { VolumeCapacity } from "./volume-capacity";

/** A try that the view does not show yet. Each replica has at most one. */
interface Start {
  readonly slot: Slot;
  submitted?: { readonly framework: string; readonly leader?: string; readonly at: number };
}

/** Maximum age of the view on a standby host during an update, in seconds. The leading host is notified of each change. */
const CHANGING_VIEW_SEC = 1;

const SERVES_NOTHING =
  "the new version has exited with 0, so nothing would serve its routes or published ports; keep it in the foreground, or remove those";

/** The controller of services: it reconciles the wanted replicas with Mesos' tasks, by the rules of restart-and-update-rules.ts. */
export class ServiceController implements Controller {
  private readonly slots = new Map<string, Slot>();
  private readonly starts = new Map<string, Start>();
  private readonly endings: Endings;
  private readonly rotations: Rotations;
  /** The services whose files are being cleaned up, or were a moment ago. */
  private readonly retiring = new Set<string>();

  constructor(
    private readonly launcher: Launcher,
    departures: Departures,
    private readonly completions: CompletionController,
    private readonly scales: Pick<ScaleController, "isCurrent">,
    private readonly removals: Pick<RemovalController, "isCurrent">,
    private readonly capacity: VolumeCapacity,
  ) {
    this.endings = new Endings(launcher, departures);
    this.rotations = new Rotations(launcher, this.starts);
  }

  public owns(name: string): boolean {
    return this.launcher.services.has(name);
  }

  public reload(name?: string): void {
    const { host, services } = this.launcher;
    const changed = name === undefined ? [...services.values()] : [services.get(name)];
    const used = changed.flatMap((one) => (one === undefined ? [] : inUse(one).installed));
    const installed = new Map(used.map((one) => [one.id, one]));
    for (const [id, { definition }] of this.slots) {
      if (installed.has(id) || (name !== undefined && definition.service !== name)) continue;
      this.slots.delete(id);
      host.files.remove(recordFile(host, id));
    }
    for (const [id, definition] of installed) {
      const slot = this.slots.get(id) ?? new Slot(this.launcher, definition);
      slot.follow(definition);
      this.slots.set(id, slot);
    }
  }

  /** Lets tasks start without the delay for their last failures. */
  public forgetFailures(tasks: readonly string[]): void {
    for (const slot of tasks.map((task) => this.slots.get(task))) {
      if (slot?.definition.completion?.failure !== undefined) continue;
      slot?.recorder.set(withoutFailures(slot.recorder.record));
      slot?.recorder.save();
      slot?.pause(0);
    }
  }

  public update(update: Update): void {
    const { host, view } = this.launcher;
    const task = view.tasks.find(({ framework }) => framework === update.framework);
    // A master that was replaced has the same definition under another id.
    const definition = this.launcher.services
      .get(update.service)
      ?.installed.find(
        (one) =>
          one.replica === update.replica && (one.generation === update.generation || one.hash === task?.hash),
      );
    const recorder = definition && this.slots.get(definition.id)?.recorder;
    const isOver = !isLive(update.state);
    if (isOver && this.starts.get(update.replica)?.submitted?.framework === update.framework)
      this.starts.delete(update.replica);
    if (!definition || !recorder?.note(update) || !isOver || update.isFill) return;
    if (this.complete(definition, recorder, update) || task?.isMoving) return;
    const ranSec = task?.startedAt ? (task.isLive ? host.clock.now() : task.since) - task.startedAt : 0;
    this.fail(definition, recorder, update, ranSec);
    // Before the update is acknowledged, as it does not come again.
    recorder.save();
  }

  /** Applies the restart policy. If that gives the replica up, all masters learn of it. */
  private fail(definition: Installed, recorder: Recorder, update: Update, ranSec: number): void {
    const { host, services } = this.launcher;
    const { id, restartLimit: limit, restartsIfServed, mayComplete } = definition;
    const service = services.get(definition.service);
    if (limit === undefined || service === undefined) return recorder.fail({ ...update, ranSec });
    const isOnTrial = service.hasPrevious && service.wanted.some((one) => one.id === id);
    const mayBeOneOff = restartsIfServed && !service.hasServed && ranSec < host.periods.STEADY_SEC;
    recorder.fail({ ...update, ranSec, limit, isOnTrial, mayBeOneOff });
    const { isGivenUp, refusal = "" } = recorder.record;
    const { id: task, framework, agent = "", state } = update;
    if (mayComplete && isGivenUp && state === "TASK_FAILED")
      this.completions.giveUp(definition, { task, framework, agent }, refusal);
  }

  /** Records an exit with 0, and returns whether it has completed the replica. */
  private complete(definition: Installed, recorder: Recorder, update: Update): boolean {
    const { id: task, framework, agent = "", state } = update;
    const service = this.launcher.services.get(definition.service);
    if (service === undefined || !definition.mayComplete || state !== "TASK_FINISHED") return false;
    const isComplete = this.completions.finish(service, definition, { task, framework, agent });
    if (isComplete) recorder.set(withoutFailures(recorder.record));
    else if (mustServe(service, definition)) recorder.set({ refusal: SERVES_NOTHING });
    return isComplete;
  }

  public reconcile(): PollIntervals | undefined {
    const { host, view, leads, services } = this.launcher;
    const { periods } = host;
    const now = host.clock.now();
    this.followStarts();
    const tasks = this.endings.withDoomed(view.tasks.filter(({ service }) => services.has(service)));
    const tasksOf = Map.groupBy(tasks, ({ service }) => service);
    for (const service of [...services.values()])
      if (markServed(host, service, tasksOf.get(service.name) ?? [])) this.launcher.reload(service.name);
    const at = {
      leader: view.leader,
      stopping: view.stopping,
      leads,
      isSettled: isSettled(view, now, periods),
      mayLackCompletions: !this.completions.isCurrent,
      mayLackScales: !this.scales.isCurrent,
      blocked: new Set(
        [...this.slots.values()].filter((slot) => slot.isBlocked).map((slot) => slot.definition.service),
      ),
      now,
      periods,
    };
    const plans: Plan[] = [];
    for (const service of services.values()) {
      const plan = planService(service, tasksOf.get(service.name) ?? [], at);
      if (plan.retired.length > 0 || plan.isUpdated) this.retire(service, plan);
      plans.push(plan);
    }
    const lacking = leads ? this.lacking(tasks) : [];
    const startSec = this.startTasks(plans, lacking);
    const restartSec = at.isSettled ? this.restartFollowers(tasks) : Infinity;
    const rotated = at.isSettled ? this.rotations.endings(tasks) : [];
    const endSec = this.endings.reconcile(tasks, [...plans.flatMap(({ endings }) => endings), ...rotated]);
    for (const { recorder } of this.slots.values()) recorder.save();
    const isChanging = plans.some((plan) => plan.isChanging);
    const isAwaited = [...this.starts.values()].some(({ submitted }) => submitted !== undefined);
    const changeSec = isChanging
      ? Math.min(periods.UPDATE_TICK_SEC, untilSteady(tasks, now, periods))
      : Infinity;
    return {
      reconcileSec: Math.min(startSec, restartSec, endSec, changeSec),
      viewSec: isAwaited ? periods.UPDATE_TICK_SEC : isChanging ? CHANGING_VIEW_SEC : undefined,
    };
  }

  /** The wanted replicas that do not run, have not completed, and are not pausing after a failure. */
  private lacking(tasks: readonly Task[]): PendingReplica[] {
    const running = new Set(tasks.filter((task) => task.isLive && !task.isFill).map((task) => task.replica));
    const active = [...this.launcher.services.values()].map(inUse).filter(({ isStopped }) => !isStopped);
    return active
      .flatMap(({ wanted }) => wanted.filter(({ replica }) => !running.has(replica)))
      .flatMap(({ id }) => this.slots.get(id) ?? [])
      .filter((slot) => slot.rest === 0 && !hasCompleted(slot.definition))
      .map(({ definition, blocker }) => ({ definition, lacksVolumes: blocker !== undefined }));
  }

  /** Begins the tries that are due, and returns the seconds until the next one is. */
  private startTasks(plans: readonly Plan[], lacking: readonly PendingReplica[]): number {
    const goesFirst = precedenceOf(lacking);
    const queued = new Set(plans.flatMap((plan) => plan.queued));
    const cramped: Installed[] = [];
    this.capacity.survey();
    let least = Infinity;
    for (const slot of this.slots.values()) slot.mayStart = false;
    for (const [definition, planned] of plans.flatMap(({ decisions }) => [...decisions])) {
      const slot = this.slots.get(definition.id);
      if (slot === undefined) continue;
      const decision = planned === "start" ? this.startOrWait(definition) : planned;
      slot.recorder.setQueued(queued.has(definition));
      const seconds = slot.decide(decision, decision === "start" ? goesFirst(definition) : undefined);
      if (seconds > 0) least = Math.min(least, seconds);
      else if (this.starts.has(definition.replica)) continue;
      else if (slot.hasCapacity()) void this.start(slot);
      else cramped.push(definition);
    }
    this.capacity.preemptFor(cramped);
    return least;
  }

  private startOrWait(definition: Installed): Decision {
    if (!this.removals.isCurrent) return { wait: "another master may know that it was removed" };
    if (this.starts.has(definition.replica)) return "start";
    const pending = (): Installed[] => [...this.starts.values()].map(({ slot }) => slot.definition);
    const owner = this.capacity.reservedFor(definition, pending);
    return owner === undefined
      ? "start"
      : { wait: `the free capacity is reserved for ${owner}, which has its volumes there` };
  }

  private async start(slot: Slot): Promise<void> {
    const { launcher } = this;
    const { host } = launcher;
    const { replica } = slot.definition;
    const [start, leader]: [Start, string | undefined] = [{ slot }, launcher.view.leader?.id];
    this.starts.set(replica, start);
    try {
      const outcome = await slot.attempt(() => this.isActive(slot.definition));
      if (outcome.kind === "submitted")
        start.submitted = { framework: outcome.framework, leader, at: host.clock.elapsed() };
    } catch (error) {
      host.log(`unexpected error: ${(error as Error).stack}`);
      slot.pause(host.periods.BACKOFF_SEC);
    }
    if (start.submitted === undefined) this.starts.delete(replica);
    launcher.wake();
  }

  private isActive({ id, service }: Installed): boolean {
    return this.slots.has(id) && this.launcher.services.get(service)?.isStopped === false;
  }

  /** Leaves submitted tasks to the rules once the view has them. */
  private followStarts(): void {
    const { host, view } = this.launcher;
    if (this.starts.size === 0 || view.leader === undefined) return;
    const listed = new Set(view.tasks.map(({ framework }) => framework));
    for (const [replica, { slot, submitted }] of this.starts) {
      if (submitted === undefined) continue;
      const isLate = host.clock.elapsed() - submitted.at >= host.periods.UNLISTED_SEC;
      if (listed.has(submitted.framework)) {
        // The command that removed it has not seen the task.
        if (!this.isActive(slot.definition)) this.endings.doom(submitted.framework, "it is no longer wanted");
      } else if (isLate) {
        slot.recorder.say(
          `the leading master has not known the task for ${host.periods.UNLISTED_SEC}s; starting again`,
        );
      } else if (view.leader.id === submitted.leader) continue;
      this.starts.delete(replica);
    }
  }

  /** The host that has started a task restarts its followers, even if it no longer leads: no other one knows of that. */
  private restartFollowers(tasks: readonly Task[]): number {
    const { clock, periods } = this.launcher.host;
    let least = Infinity;
    for (const { definition, recorder } of this.slots.values()) {
      const before = recorder.record.restarts;
      if (before === undefined) continue;
      const lacksCapacity = this.lacking(tasks).some((one) => !isFixed(one.definition));
      const restarts = nextRestarts(definition, before, { tasks, lacksCapacity, now: clock.now(), periods });
      if (JSON.stringify(restarts) !== JSON.stringify(before)) recorder.set({ restarts });
      if (restarts?.stage !== "ending") continue;
      const why = `it restarts after ${definition.replica}`;
      for (const task of tasks.filter(({ framework }) => restarts.followers.includes(framework)))
        least = Math.min(least, this.endings.endIfLeft({ task, why }));
    }
    return least;
  }

  private retire(service: Service, plan: Plan): void {
    const { host } = this.launcher;
    if (this.retiring.has(service.name)) return;
    this.retiring.add(service.name);
    void retire(this.launcher, service, plan)
      .catch((error: Error) => host.log(`unexpected error: ${error.stack}`))
      .then(() => host.clock.sleep(host.periods.UPDATE_TICK_SEC))
      .then(() => this.retiring.delete(service.name));
  }
}

/** Seconds until just after the next task has been healthy for long enough, which lets an update go on. */
function untilSteady(tasks: readonly Task[], now: number, { STABLE_SEC }: Periods): number {
  const left = tasks.filter(({ isHealthy }) => isHealthy).map(({ since }) => since + STABLE_SEC - now);
  return Math.min(...left.filter((seconds) => seconds > 0)) + 0.01;
}
