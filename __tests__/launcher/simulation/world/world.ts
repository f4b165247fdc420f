import type { Web } from "../../../../machines/runtime/system/ports";
import { Random } from "./random";

/** The true time at the start of each simulation, in seconds since 1970. */
export const EPOCH = Date.UTC(2026, 11, 24, 3) / 1000;

interface Timer {
  readonly at: number;
  readonly order: number;
  action?: () => void;
}

const isBefore = (a: Timer, b: Timer): boolean => a.at < b.at || (a.at === b.at && a.order < b.order);

/** Time, chance and the trace of one simulation. */
export class World {
  public time = 0;
  public readonly random: Random;
  public readonly trace: string[] = [];
  /** The first rule that was broken. It ends the simulation. */
  public violation?: string;
  /** Whether the last step may have resolved a promise. */
  public hasPromises = false;
  /** Whether it may have written to one of Node's streams, in which ticks and promises alternate. */
  public hasStreams = false;
  /** Whether messages are often late, and status updates and answers get lost. */
  public isCongested = false;
  /** Answers the requests of masters to the internet and to AWS. */
  public web: Web = async () => ({ ok: false, text: "no network" });
  /** Time from the reading of secrets in AWS until their task can be launched. */
  public secretsSec = 0.01;
  /** The number of addresses that tasks have got. */
  public addresses = 0;
  /** A binary heap. */
  private readonly timers: Timer[] = [];
  private count = 0;
  private lurker?: () => void;

  constructor(seed: number) {
    this.random = new Random(Math.imul(seed, 0x9e3779b1));
  }

  public note(who: string, what: string): void {
    this.trace.push(`${this.time.toFixed(3).padStart(9)} ${who.padEnd(9)} ${what}`);
  }

  public fail(violation: string): void {
    this.note("VIOLATION", violation);
    this.violation ??= violation;
  }

  /** Calls a function later, and returns one that cancels this. */
  public after(seconds: number, action: () => void): () => void {
    const timer: Timer = { at: this.time + (seconds > 0 ? seconds : 0), order: this.count++, action };
    let index = this.timers.length;
    while (index > 0) {
      const parent = this.timers[(index - 1) >> 1] as Timer;
      if (isBefore(parent, timer)) break;
      this.timers[index] = parent;
      index = (index - 1) >> 1;
    }
    this.timers[index] = timer;
    return () => (timer.action = undefined);
  }

  public sleep(seconds: number): Promise<void> {
    return new Promise((done) =>
      this.after(seconds, () => {
        this.hasPromises = true;
        done();
      }),
    );
  }

  /** Sleeps until something delicate is under way, for at most these seconds. */
  public lurk(seconds: number): Promise<void> {
    return Promise.race([this.sleep(seconds), new Promise<void>((done) => (this.lurker = done))]);
  }

  /** Marks the beginning of something delicate, such as a start or an election. */
  public stir(): void {
    this.lurker?.();
    this.lurker = undefined;
    this.hasPromises = true;
  }

  /** Takes steps until a story has ended, or a rule is broken. */
  public async run(story: Promise<void>): Promise<void> {
    let isOver = false;
    void story
      .catch((error: Error) => this.fail(`the simulation has thrown ${error.stack}`))
      .then(() => (isOver = true));
    this.hasPromises = true;
    for (let stepsAtOnce = 0; !isOver && this.violation === undefined;) {
      if (this.hasStreams) {
        this.hasStreams = this.hasPromises = false;
        await new Promise((done) => setImmediate(done));
        continue;
      }
      if (this.hasPromises) {
        this.hasPromises = false;
        // A tick that is asked for within a promise comes after all other promises, and needs no system call.
        await new Promise((done) => queueMicrotask(() => process.nextTick(done)));
        continue;
      }
      const { at, action } = this.takeFirst();
      if (action === undefined) continue;
      stepsAtOnce = at === this.time ? stepsAtOnce + 1 : 0;
      if (stepsAtOnce > 10_000) this.fail("busy loop: time does not pass");
      this.time = at;
      action();
    }
  }

  private takeFirst(): Timer {
    const { timers } = this;
    const first = timers[0];
    const last = timers.pop();
    if (first === undefined || last === undefined) throw new Error("nothing is left to happen");
    if (first === last) return first;
    let index = 0;
    for (let child = 1; child < timers.length; child = 2 * index + 1) {
      if (child + 1 < timers.length && isBefore(timers[child + 1] as Timer, timers[child] as Timer)) child++;
      if (isBefore(last, timers[child] as Timer)) break;
      timers[index] = timers[child] as Timer;
      index = child;
    }
    timers[index] = last;
    return first;
  }
}
