import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stretchTimeLimits } from "../../../simulation/lab/within";
import type { ClusterDefinition, Drill, OpenMachines, Outcome, RunOptions, Step } from "./drill";

const LIMIT_MINUTES = 25;

/** The longest wait before a cluster is closed. An interrupted stage is killed after a minute. */
const PATIENCE_MS = 15_000;

/** One boot of a cluster. On a kept cluster, it outlives the run of Jest. */
interface Booted<Place, Subject> {
  readonly machines: Promise<OpenMachines<Place>>;
  readonly subject: Promise<Subject>;
  /** Names of the drills that were begun on it, and whether each has passed. */
  readonly played: Map<string, boolean>;
  /** A cluster is spoiled if a drill hangs, because that drill may still change it. */
  state: "empty" | "healthy" | "suspect" | "spoiled";
  stop?: () => unknown;
  closed?: Promise<void>;
}

/** Gives each drill a healthy cluster: it starts one on demand, and another if a failed drill has broken it. */
export class SharedCluster<Place, Subject> {
  private booted?: Booted<Place, Subject>;
  /** A set-up that has failed is not tried again for each drill. */
  private setUpFailure?: string;
  private readonly failed = new Set<string>();
  private readonly running = new Set<string>();
  private readonly lanes = new Map<string, Promise<unknown>>();
  private lanesReady?: Promise<void>;
  private isClosed = false;

  /** @param kept the cluster of an earlier run, whose machines this one takes over */
  constructor(
    private readonly definition: ClusterDefinition<Place, Subject>,
    private readonly drills: readonly Drill<Subject>[],
    private readonly options: RunOptions & { readonly onOutcome: (outcome: Outcome) => void },
    kept?: SharedCluster<Place, Subject>,
  ) {
    this.booted = kept?.booted;
  }

  /** Makes sure that a healthy cluster runs, or with `isEmpty`, that its machines do. */
  public async setUp(isEmpty = false): Promise<void> {
    if (this.setUpFailure !== undefined)
      throw new Error(`not played, because the set-up has failed: ${this.setUpFailure}`);
    if (this.booted !== undefined && !(await this.recovers(this.booted)))
      await this.replace("has not recovered");
    try {
      const booted = this.boot();
      await booted.machines;
      await withLimit(booted, LIMIT_MINUTES, () => booted.subject).catch(async (error: unknown) => {
        if (!this.isClosed) await this.saveLogs(booted, "start");
        throw error;
      });
      if (isEmpty || booted.state !== "empty") return;
      if (this.definition.deploy) await this.run("deploy", this.definition.deploy, true);
      booted.state = "healthy";
    } catch (error) {
      this.setUpFailure = firstLine(error);
      throw error;
    }
  }

  /** Plays a drill, after those that it builds on. */
  public async play(drill: Drill<Subject>): Promise<void> {
    if (drill.lane === undefined) {
      await this.prepareFor(drill);
      return this.playWithEarlier(drill);
    }
    // Once for all lanes, because a cluster cannot be replaced under those that still run.
    const ready = (this.lanesReady ??= this.prepareFor(drill));
    const turn = Promise.all([ready, this.lanes.get(drill.lane)]).then(() => this.playWithEarlier(drill));
    this.lanes.set(
      drill.lane,
      turn.catch(() => undefined),
    );
    return turn;
  }

  public async destroy(step: Step<Subject>): Promise<void> {
    await this.setUp();
    await this.run("destroy", step, false);
  }

  /** Instructions for logging in. */
  public async howToReach(): Promise<readonly string[]> {
    return (await this.boot().machines).howToReach();
  }

  /** @throws Error if anything is left behind */
  public async close(): Promise<void> {
    this.isClosed = true;
    const {
      booted,
      running: [interrupted],
    } = this;
    if (booted === undefined) return;
    if (interrupted !== undefined)
      await Promise.race([this.saveLogs(booted, interrupted), sleep(PATIENCE_MS, undefined, { ref: false })]);
    await shutDown(booted);
  }

  private async prepareFor(drill: Drill<Subject>): Promise<void> {
    this.requireEarlier(drill);
    const { played, state = "empty" } = this.booted ?? {};
    const change = this.drills
      .slice(this.drills.indexOf(drill))
      .find(({ name, lasting }) => lasting && played?.has(name));
    if (change !== undefined) await this.replace(`was changed by ${change.name}`);
    else if (drill.beforeDeploy && state !== "empty") await this.replace("is deployed already");
    await this.setUp(drill.beforeDeploy);
  }

  private requireEarlier({ name, after }: Drill<Subject>): void {
    const failed = after?.find((earlier) => this.failed.has(earlier));
    if (failed === undefined) return;
    this.failed.add(name);
    throw new Error(`not played, because it builds on ${failed}, which has failed`);
  }

  private async playWithEarlier(drill: Drill<Subject>): Promise<void> {
    this.requireEarlier(drill);
    const { played } = this.boot();
    for (const earlier of this.drills)
      if (drill.after?.includes(earlier.name) && !played.get(earlier.name))
        await this.playWithEarlier(earlier);
    played.set(drill.name, false);
    await this.run(drill.name, drill, drill.lane === undefined && !drill.beforeDeploy);
    played.set(drill.name, true);
  }

  private async run(name: string, step: Step<Subject>, isChecked: boolean): Promise<void> {
    const booted = this.boot();
    const subject = await booted.subject;
    const words = [step.title];
    const began = Date.now();
    const record = (failure?: string): void =>
      this.options.onOutcome({
        cluster: this.definition.name,
        name,
        title: words.join(": "),
        seconds: (Date.now() - began) / 1000,
        failure,
      });
    this.running.add(name);
    try {
      await withLimit(booted, step.limitMinutes ?? LIMIT_MINUTES, async () => {
        await step.play(subject, (figure) => void words.push(figure));
        if (isChecked) await this.definition.check?.(subject);
      });
      record();
    } catch (error) {
      this.failed.add(name);
      if (booted.state === "healthy") booted.state = "suspect";
      if (!this.isClosed) {
        record((error as Error).message);
        await this.saveLogs(booted, name);
      }
      throw error;
    } finally {
      this.running.delete(name);
    }
  }

  private async saveLogs(booted: Booted<Place, Subject>, drill: string): Promise<void> {
    const { source, print } = this.options;
    const folder = join(source, ".lab/logs", this.definition.name, drill);
    await withLimit(booted, 3, async () => (await booted.machines).saveLogs(folder)).then(
      () => print(`the logs of all machines are in ${folder}`),
      (error: unknown) => print(`cannot save the logs of the machines: ${firstLine(error)}`),
    );
  }

  private async recovers(booted: Booted<Place, Subject>): Promise<boolean> {
    if (booted.state !== "suspect") return booted.state !== "spoiled";
    const { check, recover = check } = this.definition;
    try {
      await withLimit(booted, LIMIT_MINUTES, async () => {
        await (await booted.machines).switchOn();
        await recover?.(await booted.subject);
      });
      booted.state = "healthy";
      return true;
    } catch (error) {
      this.options.print(firstLine(error));
      return false;
    }
  }

  private async replace(reason: string): Promise<void> {
    const booted = this.boot();
    this.options.print(`starting another cluster, because this one ${reason}`);
    await shutDown(booted).finally(() => (this.booted = undefined));
  }

  private boot(): Booted<Place, Subject> {
    if (this.isClosed) throw new Error("the cluster is closed");
    if (this.booted !== undefined) return this.booted;
    const { start, stop } = this.definition;
    const machines = this.definition.machines.open(this.options);
    const subject = machines.then(({ place }) => start(place, this.options));
    const booted: Booted<Place, Subject> = { machines, subject, played: new Map(), state: "empty" };
    subject.then(
      (started) => (booted.stop = () => stop?.(started)),
      () => (booted.state = "spoiled"),
    );
    return (this.booted = booted);
  }
}

function shutDown(booted: Booted<unknown, unknown>): Promise<void> {
  const close = async (): Promise<void> => {
    const [machines] = await Promise.allSettled([booted.machines]);
    // Machines that are just being created could be left behind.
    await Promise.race([
      booted.subject.catch(() => undefined),
      sleep(PATIENCE_MS, undefined, { ref: false }),
    ]);
    try {
      await booted.stop?.();
    } finally {
      if (machines.status === "fulfilled") await machines.value.close();
    }
  };
  return (booted.closed ??= close());
}

async function withLimit(
  booted: Booted<unknown, unknown>,
  minutes: number,
  act: () => Promise<unknown>,
): Promise<void> {
  const { slowdown } = await booted.machines;
  // A run on a kept cluster has loaded that module again.
  stretchTimeLimits(slowdown);
  let timer: NodeJS.Timeout | undefined;
  const hangs = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => {
        booted.state = "spoiled";
        reject(new Error(`still running after ${minutes * slowdown} minutes`));
      },
      minutes * slowdown * 60_000,
    );
  });
  await Promise.race([act(), hangs]).finally(() => clearTimeout(timer));
}

function firstLine(error: unknown): string {
  return String((error as Error).message)
    .split("\n", 1)
    .join();
}
