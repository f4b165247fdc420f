import { NO_SAMPLE, type Sample, sumOf } from "../../runtime/feed/canary-samples";
import { encode } from "../../runtime/feed/messages";
import { serviceLock } from "../../runtime/model/paths";
import { isSettled } from "../../runtime/model/view";
import { queryOthers, sharedLine } from "../completions/shared-file";
import type { Controller, Launcher, Update } from "../daemon/controller";
import type { Broadcast } from "../feed/broadcast";
import { blockingCanary, type Canary, readCanary, writeCanary } from "./record";
import { advanced, type Crashes, outcomeOf } from "./rule";
import { outcomeText } from "./text";

/** The time that routers get to respond, and the most that one look counts for, as this process may have been paused. In seconds. */
const LOOK = { seconds: 2, mostSec: 15 };

/** The leader collects the routers' counts for each canary, and decides. The other masters copy its record, so any can go on. */
export class CanaryController implements Controller {
  /** The last canary of each service. */
  private readonly records = new Map<string, Canary>();
  /** The services whose canary has no outcome yet. */
  private readonly running = new Set<string>();
  /** Since the last look, by their frameworks. */
  private readonly crashed = new Map<string, { readonly service: string; readonly side: keyof Crashes }>();
  private isLooking = false;

  constructor(
    private readonly launcher: Launcher,
    private readonly routers: Pick<Broadcast, "subscribers">,
  ) {}

  public reload(changed?: string): void {
    const { host, services } = this.launcher;
    for (const name of changed === undefined ? services.keys() : [changed]) {
      const canary = readCanary(host, name);
      if (canary === undefined) this.records.delete(name);
      else this.records.set(name, canary);
      if (canary?.outcome === undefined && blockingCanary(host, services.get(name))) this.running.add(name);
      else this.running.delete(name);
    }
  }

  /** A line for the file that the other masters read. */
  public sharedText(): string {
    return sharedLine("canaries", [...this.records.values()]);
  }

  /** Routers retry at another replica, so a crash may cause no errors. */
  public update({ service, framework, state }: Update): void {
    if (!this.running.has(service) || state !== "TASK_FAILED") return;
    const task = this.launcher.view.tasks.find((one) => one.framework === framework);
    if (task && (!task.canary || task.checkPassed))
      this.crashed.set(framework, { service, side: task.canary ? "new" : "old" });
  }

  public reconcile(): undefined {
    if (this.running.size === 0 || this.isLooking) return;
    this.isLooking = true;
    void this.look()
      .catch((error: Error) => this.launcher.host.log(`unexpected error: ${error.stack}`))
      .then(() => {
        this.isLooking = false;
        this.launcher.wake();
      });
  }

  private async look(): Promise<void> {
    const { host } = this.launcher;
    const began = host.clock.elapsed();
    const routers = [...this.routers.subscribers.values()];
    for (const { channel } of routers) channel.send(encode({ asksSamples: true }));
    const [shared] = await Promise.all([
      queryOthers<Canary>(host, "canaries"),
      host.clock.sleep(LOOK.seconds),
    ]);
    const samples = routers.flatMap((router) => router.samples?.splice(0) ?? []);
    const seconds = Math.min(host.clock.elapsed() - began, LOOK.mostSec);
    for (const own of [...this.running].flatMap((name) => this.records.get(name) ?? [])) {
      const known = furthest(own, shared);
      const sample = samples
        .filter(({ version }) => version === own.version)
        .reduce<Sample>(sumOf, NO_SAMPLE);
      const next = known.outcome === undefined ? this.judged(known, sample, seconds) : known;
      if (next !== own) await this.save(own, next);
    }
  }

  /** Its time runs only while it is healthy. Otherwise the time limit of the start decides, as in any update. */
  private judged(canary: Canary, sample: Sample, seconds: number): Canary {
    const { host, view, leads } = this.launcher;
    if (!leads || !isSettled(view, host.clock.now(), host.periods)) return canary;
    const crashes = { ...canary.figures.crashes };
    for (const [framework, { service, side }] of this.crashed)
      if (service === canary.name && this.crashed.delete(framework)) crashes[side]++;
    const serves = view.tasks.some((task) => task.service === canary.name && task.canary && task.isHealthy);
    const figures = { ...advanced(canary.figures, sample, serves ? seconds : 0), crashes };
    if (JSON.stringify(figures) === JSON.stringify(canary.figures)) return canary;
    return { ...canary, figures, outcome: outcomeOf(figures, canary.policy) };
  }

  /** Does nothing while a command changes the service, or if one has done so. */
  private async save(before: Canary, next: Canary): Promise<void> {
    const { launcher } = this;
    const { host } = launcher;
    using lock = await host.files.lock(serviceLock(host.paths, next.name), 0);
    if (lock === undefined || readCanary(host, next.name)?.generation !== before.generation) return;
    writeCanary(host, next);
    this.records.set(next.name, next);
    if (next.outcome === undefined) return;
    host.log(`${next.name}: ${outcomeText(next)}`);
    const [time, { name }] = [Math.round(host.clock.now()), next];
    if (launcher.leads)
      launcher.note({ time, kind: "canary", service: name, task: name, reason: outcomeText(next) });
    launcher.reload(name);
    void launcher.refresh();
  }
}

/** The record of this canary that has come furthest on any master. One that has skipped it has only lacked the old version. */
function furthest(own: Canary, shared: readonly Canary[]): Canary {
  const same = shared.filter(
    ({ version, generation, outcome }) =>
      version === own.version && generation === own.generation && outcome !== "skipped",
  );
  return (
    same.find(({ outcome }) => outcome !== undefined) ??
    same.reduce((best, one) => (one.figures.seconds > best.figures.seconds ? one : best), own)
  );
}
