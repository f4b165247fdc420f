import type { ClusterEvent } from "../../protocol/requests/logs";
import type { TaskId } from "../../runtime/model/ids";
import type { MasterState } from "../../runtime/model/mesos-json";
import type { Task, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { leads, readService, readServices, type Service } from "../model/declared";
import { readRemovals, type Removals } from "../model/removals";
import { Frameworks } from "./frameworks";
import { Launches } from "./launches";
import { Leftovers } from "./leftovers";
import type {
  Launcher,
  LaunchRequest,
  LaunchResult,
  Controller,
  PollIntervals,
  RunResult,
  Update,
} from "./controller";
import { isStray, type StrayFacts } from "./strays";
import { VolumeClaims } from "./volume-claims";
import { Watcher } from "./watcher";

/** Time limit for the leader's response. After it, the view is too old to act on. */
const RESPONSE_SEC = 5;

/** While the leader is missing or lacks agents, it is polled at least this often, in seconds. */
const UNSETTLED_VIEW_SEC = 1;

/** After each pass, the loop pauses for this multiple of the pass's duration, so that a burst of events costs few passes. */
const REST = { factor: 3, mostSec: 0.2 };

/** The launcher's loop: it watches the leading master, takes over frameworks, and makes a pass over its controllers after each event. */
export class ReconcileLoop implements Launcher {
  public services = new Map<string, Service>();
  public readonly watcher: Watcher;
  public readonly claims: VolumeClaims = new VolumeClaims(this);
  private readonly frameworks: Frameworks;
  private readonly launches: Launches;
  private readonly leftovers: Leftovers;
  private controllers: readonly Controller[] = [];
  private removals: Removals = new Map();
  /** Whether this host leads, according to the view. */
  private isLeader = false;
  private next?: { readonly at: number; readonly cancel: () => void };
  private restsUntil = 0;

  constructor(public readonly host: Host) {
    host.files.makeFolder(host.paths.run, 0o755);
    this.watcher = new Watcher(host, () => {
      this.isLeader = leads(host, this.view);
      this.reconcile();
    });
    this.frameworks = new Frameworks(host, this.watcher, {
      update: (one) => this.publish(one),
      wake: () => this.wake(),
    });
    this.launches = new Launches(host, this, this.frameworks);
    this.leftovers = new Leftovers(host, this.watcher);
  }

  public start(controllers: readonly Controller[]): void {
    this.controllers = controllers;
    // Commands can reach the process only a moment later, so one that changes a file before then cannot notify it.
    this.host.clock.after(0, () => {
      this.reload();
      void this.refresh();
    });
  }

  public get view(): View {
    return this.watcher.view;
  }

  public get state(): MasterState | undefined {
    return this.watcher.state;
  }

  public get leads(): boolean {
    return this.isLeader && this.isRecent && !this.leftovers.exist;
  }

  public refresh(): Promise<View> {
    return this.watcher.refresh();
  }

  public wake(): void {
    this.reconcileWithin(0);
  }

  public reload(name?: string): void {
    if (name === undefined) this.services = readServices(this.host);
    else {
      const service = readService(this.host, name);
      if (service.installed.length > 0) this.services.set(name, service);
      else this.services.delete(name);
    }
    for (const one of name === undefined ? this.services.keys() : [name])
      for (const marks of [this.watcher.imageChecks, this.watcher.canaries])
        marks.reload(one, this.services.get(one));
    if (name === undefined || !this.services.has(name)) this.removals = readRemovals(this.host);
    this.notify((controller) => controller.reload?.(name));
    this.launches.reconcile();
    this.wake();
  }

  public launch(request: LaunchRequest): Promise<LaunchResult> {
    return this.launches.launch(request);
  }

  public runToEnd(request: LaunchRequest, limitSec: number): Promise<RunResult> {
    return this.launches.runToEnd(request, limitSec);
  }

  public end(task: Task, why: string): void {
    const { leader } = this.view;
    if (leader !== undefined && this.frameworks.end(task.framework, leader)) this.announceEnd(task, why);
  }

  /** Logs why this process or a command ends a task, and tells all controllers. */
  public announceEnd(task: Task, why: string): void {
    this.host.log(`${task.id}: ending framework ${task.framework}: ${why}`);
    this.notify((controller) => controller.ending?.(task, why));
  }

  public hinder(task: TaskId, why: string): void {
    this.notify((controller) => controller.hindered?.(task, why));
  }

  public note(event: ClusterEvent): void {
    this.notify((controller) => controller.noted?.(event));
  }

  /** Passes an update on to all listeners. */
  public publish(update: Update): void {
    // The last controller records events, and a failure comes before the wait that it causes.
    this.notify((controller) => controller.update?.(update), this.controllers.toReversed());
    this.launches.update(update);
    this.wake();
  }

  /** This process, or its machine, may have been paused since the leader was asked. */
  private get isRecent(): boolean {
    return this.watcher.age <= this.host.periods.VIEW_SEC + RESPONSE_SEC;
  }

  private reconcileWithin(seconds: number): void {
    const { clock } = this.host;
    const at = Math.max(clock.elapsed() + seconds, this.restsUntil);
    if (this.next !== undefined && this.next.at <= at) return;
    this.next?.cancel();
    this.next = { at, cancel: clock.after(at - clock.elapsed(), () => this.reconcile()) };
  }

  private reconcile(): void {
    const { clock, periods } = this.host;
    const began = clock.elapsed();
    this.next?.cancel();
    this.next = undefined;
    // Until the first response, which triggers a pass, the leader only seems to be missing.
    if (this.watcher.requestedAt === -Infinity) return;
    const owns = (name: string): boolean => this.controllers.some((controller) => controller.owns?.(name));
    if (this.isRecent) {
      this.frameworks.reconcile(this.isLeader, this.leftovers.exist, owns);
      this.endStrays(owns);
    }
    this.leftovers.reconcile(owns);
    this.claims.prune();
    const isUnsettled = this.view.leader?.lacking !== 0 || this.leftovers.exist;
    const intervals: PollIntervals[] = [{ viewSec: isUnsettled ? UNSETTLED_VIEW_SEC : undefined }];
    this.notify((controller) => intervals.push(controller.reconcile() ?? {}));
    this.launches.reconcile();
    this.restsUntil = clock.elapsed() + Math.min(REST.factor * (clock.elapsed() - began), REST.mostSec);
    const least = (key: keyof PollIntervals, usual: number): number =>
      Math.min(usual, ...intervals.map((one) => one[key] ?? usual));
    this.watcher.refreshAtAge(least("viewSec", periods.VIEW_SEC));
    // Each view triggers a pass, so an idle launcher needs no others.
    const reconcileSec = least("reconcileSec", periods.TICK_SEC);
    this.reconcileWithin(reconcileSec < periods.VIEW_SEC ? reconcileSec : 2 * reconcileSec);
  }

  private endStrays(owns: (name: string) => boolean): void {
    const facts: StrayFacts = {
      removals: this.removals,
      kindOf: (name) => (this.services.has(name) ? "service" : owns(name) ? "job" : undefined),
      aloneSec: (framework) => this.frameworks.aloneSec(framework),
      leads: this.leads,
      periods: this.host.periods,
    };
    for (const task of this.view.tasks)
      if (isStray(task, facts)) this.end(task, "it was removed, and has come back with its agent");
  }

  /** A controller that fails, as on a full disk, does not stop the others. */
  private notify(message: (controller: Controller) => unknown, controllers = this.controllers): void {
    for (const controller of controllers) {
      try {
        message(controller);
      } catch (error) {
        this.host.log(`unexpected error: ${(error as Error).stack}`);
      }
    }
  }
}
