import type { Tables } from "../../runtime/feed/table";
import type { Follower, StartFollower } from "../follower";
import type { Machine } from "../machine";

/** The pause after a failure, which doubles with each further one, in seconds. */
const AGAIN = { leastSec: 0.25, mostSec: 10 };

/** Passes the newest tables to one follower at a time. Versions that come meanwhile are skipped, except the last. */
export class Applier {
  public readonly followers: readonly Follower[];
  private confirm?: () => void;
  private isDue = false;
  private isRunning = false;
  private failures = 0;
  private cancelRetry?: () => void;
  private readonly errors = new Map<Follower, string>();

  constructor(
    private readonly machine: Machine,
    starts: readonly StartFollower[],
    private tables: Tables,
  ) {
    this.followers = starts.map((start) => start(machine, () => this.wake()));
    this.wake();
  }

  /** @param confirm called once all followers have applied these tables */
  public take(tables: Tables, confirm?: () => void): void {
    this.tables = tables;
    this.confirm = confirm;
    this.wake();
  }

  private wake(): void {
    this.isDue = true;
    if (this.isRunning) return;
    this.isRunning = true;
    // Not at once: a follower may call this while it starts.
    void Promise.resolve().then(() => this.run());
  }

  private async run(): Promise<void> {
    this.cancelRetry?.();
    while (this.isDue) {
      this.isDue = false;
      const { tables, confirm } = this;
      for (const follower of this.followers) await this.apply(follower, tables);
      if (this.errors.size > 0) continue;
      if (this.confirm === confirm) this.confirm = undefined;
      confirm?.();
    }
    this.isRunning = false;
    this.failures = this.errors.size > 0 ? this.failures + 1 : 0;
    if (this.failures === 0) return;
    const pauseSec = Math.min(AGAIN.leastSec * 2 ** (this.failures - 1), AGAIN.mostSec);
    this.cancelRetry = this.machine.clock.after(pauseSec, () => this.wake());
  }

  private async apply(follower: Follower, tables: Tables): Promise<void> {
    try {
      await follower.apply(tables);
      this.errors.delete(follower);
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.errors.get(follower)) this.machine.log(message);
      this.errors.set(follower, message);
    }
  }
}
