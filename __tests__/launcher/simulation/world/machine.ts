import { EPOCH, type World } from "./world";

/** A machine on the network. */
export class Machine {
  public isOn = true;
  /** A frozen machine does nothing and answers nobody, and continues later as if no time had passed. */
  public isFrozen = false;
  /** Machines that are cut off reach only each other. */
  public isCutOff = false;
  /** By how many seconds its clock is wrong. */
  public skew = 0;
  public boots = 0;
  public readonly processes = new Set<Process>();

  constructor(
    public readonly world: World,
    public readonly name: string,
    public readonly address: string,
  ) {}

  public get isAwake(): boolean {
    return this.isOn && !this.isFrozen;
  }

  public now(): number {
    return EPOCH + this.world.time + this.skew;
  }

  public reaches(other: Machine): boolean {
    return this.isAwake && other.isAwake && this.isCutOff === other.isCutOff;
  }

  public thaw(): void {
    this.isFrozen = false;
    for (const process of this.processes) process.catchUp();
  }

  /** Its processes end, and nobody is notified. */
  public switchOff(): void {
    this.isOn = this.isFrozen = false;
    this.boots++;
    for (const process of this.processes) process.kill();
  }
}

/** A process. Whatever it does begins with `run`, so nothing of it happens while it is paused, or after it was killed. */
export class Process {
  public isAlive = true;
  /** Called when it ends, as the kernel closes its connections and releases its locks. */
  public readonly atExit = new Set<() => void>();
  private isPaused = false;
  private readonly missed: (() => void)[] = [];

  constructor(
    public readonly machine: Machine,
    public readonly args: readonly string[] = [],
    public readonly parent?: Process,
  ) {
    machine.processes.add(this);
  }

  public run(action: () => void): void {
    if (!this.isAlive) return;
    if (this.isPaused || this.machine.isFrozen || this.missed.length > 0) this.missed.push(action);
    else this.perform(action);
  }

  public after(seconds: number, action: () => void): () => void {
    let isWanted = true;
    const cancel = this.machine.world.after(seconds, () => this.run(() => isWanted && action()));
    return () => {
      isWanted = false;
      cancel();
    };
  }

  public pause(): void {
    this.isPaused = true;
  }

  public resume(): void {
    this.isPaused = false;
    this.catchUp();
  }

  /** Does what it has missed, each in a step of its own. */
  public catchUp(): void {
    if (this.missed.length === 0) return;
    this.machine.world.after(0.0001, () => {
      if (!this.isAlive || this.isPaused || this.machine.isFrozen) return;
      const action = this.missed.shift();
      if (action !== undefined) this.perform(action);
      this.catchUp();
    });
  }

  public kill(): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.machine.processes.delete(this);
    for (const action of this.atExit) action();
  }

  protected perform(action: () => void): void {
    action();
  }
}
