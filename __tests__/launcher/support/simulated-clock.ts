import type { Clock } from "../../../machines/runtime/system/ports";

interface Timer {
  readonly at: number;
  action?: () => void;
}

/** Lets all promises settle that wait for nothing else. */
export const settle = (): Promise<void> => new Promise((done) => setImmediate(done));

/** A clock that moves only when a test says so. Timers of the same time run in the order in which they were set. */
export class SimulatedClock implements Clock {
  private time = 0;
  private readonly timers: Timer[] = [];

  /** @param offset the time since 1970 at its start; change it to make the clock jump */
  constructor(public offset = Date.UTC(2026, 11, 24, 3) / 1000) {}

  public now = (): number => this.offset + this.time;
  public elapsed = (): number => this.time;
  public sleep = (seconds: number): Promise<void> => new Promise((done) => this.after(seconds, done));

  public after = (seconds: number, action: () => void): (() => void) => {
    const timer: Timer = { at: this.time + Math.max(seconds, 0), action };
    let index = this.timers.length;
    while (index > 0 && (this.timers[index - 1]?.at ?? 0) > timer.at) index--;
    this.timers.splice(index, 0, timer);
    return () => (timer.action = undefined);
  };

  /** Lets time pass, or less of it if a condition comes true. */
  public async pass(seconds: number, isOver: () => boolean = () => false): Promise<void> {
    const end = this.time + seconds;
    await settle();
    for (let timer = this.timers[0]; timer && timer.at <= end && !isOver(); timer = this.timers[0]) {
      this.timers.shift();
      if (timer.action === undefined) continue;
      this.time = timer.at;
      timer.action();
      await settle();
    }
    if (!isOver()) this.time = end;
  }

  /** Lets time pass until a promise has settled, by default for at most a day. */
  public async until<T>(promise: Promise<T>, limitSec = 86_400): Promise<T> {
    let isOver = false;
    const mark = () => (isOver = true);
    promise.then(mark, mark);
    await this.pass(limitSec, () => isOver);
    if (!isOver) throw new Error(`it has not ended within ${limitSec} simulated seconds`);
    return promise;
  }
}
