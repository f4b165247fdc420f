import { isLive } from "../../runtime/model/mesos-json";
import { offersLock } from "../../runtime/model/paths";
import type { Host } from "../../runtime/system/ports";
import { Execution } from "./execution";
import type { Frameworks } from "./frameworks";
import type { Launcher, LaunchRequest, LaunchResult, RunResult, Update } from "./controller";

/** Time to wait for a manual command that looks for an offer, before the request is checked again. */
const LOCK_SEC = 60;

/** Interval at which a wait for the end of a task checks that the leader still knows it. */
const LOOK_SEC = 1;

type Process = Pick<Launcher, "view" | "leads" | "refresh"> & { publish(update: Update): void };

/**
 * Starts tasks. Only one `mesos-execute` at a time looks for an offer: in parallel, each would see only the part of an agent that the
 * others leave, find it too small, and wait forever. Manual commands take the same lock.
 */
export class Launches {
  private readonly running = new Set<Execution>();
  private queue: Promise<unknown> = Promise.resolve();
  /** Callbacks that wait for the end of a task, by its framework. */
  private readonly awaited = new Map<string, (update: Update) => void>();

  constructor(
    private readonly host: Host,
    private readonly launcher: Process,
    private readonly frameworks: Frameworks,
  ) {}

  public reconcile(): void {
    for (const execution of this.running) execution.reconcile(this.launcher.view);
  }

  public update(update: Update): void {
    if (!isLive(update.state)) this.awaited.get(update.framework)?.(update);
  }

  public launch(request: LaunchRequest): Promise<LaunchResult> {
    const result = this.queue.then(() => this.withOffersLock(request));
    this.queue = result.catch(() => undefined);
    return result;
  }

  public async runToEnd(request: LaunchRequest, limitSec: number): Promise<RunResult> {
    const { clock, periods } = this.host;
    const result = await this.launch(request);
    if (result.kind !== "submitted") return result;
    const { framework } = result;
    const began = clock.elapsed();
    const ended = new Promise<Update>((done) => this.awaited.set(framework, done));
    let [update, knownAt]: [Update | undefined, number] = [undefined, began];
    while (clock.elapsed() - began < limitSec && clock.elapsed() - knownAt < periods.UNLISTED_SEC) {
      update = await Promise.race([ended, clock.sleep(LOOK_SEC).then(() => undefined)]);
      if (update !== undefined || !this.hasSameLeader(request)) break;
      const { leader, tasks, frameworks } = this.launcher.view;
      if (tasks.some((task) => task.framework === framework)) knownAt = clock.elapsed();
      // No update follows when a command tears it down, as in a deploy.
      else if (knownAt > began && leader !== undefined && frameworks.every(({ id }) => id !== framework)) {
        this.awaited.delete(framework);
        return { kind: "cancelled" };
      }
    }
    this.awaited.delete(framework);
    if (update !== undefined) return { kind: "finished", update };
    // The end of the task can be lost when the leader changes.
    if (!this.hasSameLeader(request)) return { kind: "cancelled" };
    this.frameworks.end(framework, request.leader);
    return { kind: "late" };
  }

  private hasSameLeader({ leader }: LaunchRequest): boolean {
    return (this.launcher.view.leader ?? leader).id === leader.id;
  }

  private isWanted(request: LaunchRequest): boolean {
    return this.launcher.leads && this.hasSameLeader(request) && request.isStillWanted();
  }

  private async withOffersLock(request: LaunchRequest): Promise<LaunchResult> {
    const { files, paths } = this.host;
    while (this.isWanted(request)) {
      using lock = await files.lock(offersLock(paths), LOCK_SEC);
      if (lock === undefined) continue;
      if (this.isWanted(request)) return await this.execute(request);
    }
    return { kind: "cancelled" };
  }

  private execute(request: LaunchRequest): Promise<LaunchResult> {
    return new Promise((done) => {
      const execution: Execution = new Execution(this.host, request, {
        result: (result) => {
          done(result);
          void this.launcher.refresh();
        },
        update: (update) => {
          this.launcher.publish(update);
          // Before that, the master may not have the task yet, and would drop it in a takeover.
          if (isLive(update.state)) this.frameworks.take(update.framework, request.leader);
        },
        ended: () => {
          this.running.delete(execution);
          void this.launcher.refresh();
        },
      });
      this.running.add(execution);
    });
  }
}
