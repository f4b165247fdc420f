import type { Clock } from "../../runtime/system/ports";

/** The pauses of a loop that waits for changes, and that finishes its work when systemd stops it. */
export class Pauses {
  public isStopping = false;
  private hasNews = false;
  private check?: () => void;

  constructor(private readonly clock: Clock) {}

  /** Ends the current pause and all later ones. */
  public readonly stop = (): void => {
    this.isStopping = true;
    this.check?.();
  };

  /** Ends the current `untilNews`, or else the next one. */
  public readonly notify = (): void => {
    this.hasNews = true;
    this.check?.();
  };

  public sleep(seconds: number): Promise<void> {
    return this.until(() => false, seconds);
  }

  public async untilNews(mostSec: number): Promise<void> {
    await this.until(() => this.hasNews, mostSec);
    this.hasNews = false;
  }

  private until(isOver: () => boolean, mostSec: number): Promise<void> {
    return new Promise((done) => {
      const cancel = this.clock.after(mostSec, done);
      this.check = () => {
        if (!this.isStopping && !isOver()) return;
        cancel();
        done();
      };
      this.check();
    });
  }
}
