import type { Drain } from "../../runtime/feed/messages";
import type { Machine } from "../machine";

/** Returns those of the tasks that are known to have no open connection. */
export type FindIdle = (drains: readonly Drain[]) => Promise<readonly Drain[]>;

/** The pause between two looks, in seconds. It grows while nothing changes. */
const PAUSE = { leastSec: 0.03, factor: 1.3, mostSec: 0.25 };

/** Reports when the last connection of each task that is about to end has closed. One look serves all tasks. */
export class Drains {
  /** The time limits are by `Clock.elapsed`. */
  private readonly watched = new Map<Drain, { readonly until: number; readonly report: () => void }>();
  private isRunning = false;
  private pauseSec = PAUSE.leastSec;

  constructor(
    private readonly clock: Machine["clock"],
    private readonly findIdle: FindIdle,
  ) {}

  public watch(drain: Drain, report: () => void): void {
    this.watched.set(drain, { until: this.clock.elapsed() + drain.seconds, report });
    this.pauseSec = PAUSE.leastSec;
    if (!this.isRunning) void this.run();
  }

  /** A task must be idle twice in a row: a connection may be on its way, and the kernel's list can skip one while others close. */
  private async run(): Promise<void> {
    const { clock, watched } = this;
    this.isRunning = true;
    for (let before = new Set<Drain>(); watched.size > 0;) {
      const idle = new Set<Drain>(await this.findIdle([...watched.keys()]).catch(() => []));
      for (const [drain, { until, report }] of watched) {
        const isDrained = idle.has(drain) && before.has(drain);
        if (isDrained) report();
        if (isDrained || clock.elapsed() >= until) watched.delete(drain);
      }
      before = idle;
      await clock.sleep(idle.size > 0 ? PAUSE.leastSec : this.pauseSec);
      this.pauseSec = Math.min(this.pauseSec * PAUSE.factor, PAUSE.mostSec);
    }
    this.isRunning = false;
  }
}
