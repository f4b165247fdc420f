import { nextLookSec } from "../../runtime/model/periods";
import type { Launcher } from "../daemon/controller";
import { type Decision, isStandby } from "../model/decision";
import type { Installed } from "../model/declared";
import { withoutFailures } from "../model/record";
import { Attempt, fits, type Outcome } from "./attempt";
import { restOf } from "./backoff";
import { Recorder } from "./recorder";

const NO_CAPACITY = "no sufficient offer: no agent has capacity for it";

/** The most seconds until an agent is asked again whether the volumes are free. */
const VOLUMES_SEC = 1;

/** The state of one installed definition that lasts from one pass to the next. Times are by `Clock.elapsed`. */
export class Slot {
  public readonly recorder: Recorder;
  /** Whether the rules want its task started, whatever the last try has shown. */
  public mayStart = false;
  /** Why its volumes were not free at the last try. */
  public blocker?: string;
  /** When it first let another replica go first. */
  private yieldedAt?: number;
  /** Since when its volumes have not been free. */
  private blockedAt = 0;
  private pausedUntil = 0;
  private lacksCapacity = false;

  constructor(
    private readonly launcher: Launcher,
    public definition: Installed,
  ) {
    this.recorder = new Recorder(launcher, definition);
  }

  /** Takes the definition as it was read again. Another master may have given it up, or have let it start again. */
  public follow(definition: Installed): void {
    const { recorder } = this;
    const failure = definition.completion?.failure;
    if (failure !== undefined) recorder.set({ refusal: failure, isGivenUp: true });
    else if (this.definition.completion?.failure !== undefined)
      recorder.set(withoutFailures(recorder.record));
    this.definition = definition;
  }

  /** The seconds until its last failures allow another try. */
  public get rest(): number {
    const { clock, periods } = this.launcher.host;
    return restOf(this.recorder.record, clock.now(), periods);
  }

  /** Whether only a lack of capacity, or another user of its volumes, keeps it from starting. */
  public get isBlocked(): boolean {
    return this.mayStart && (this.blocker !== undefined || this.lacksCapacity);
  }

  /**
   * Applies the decision of a pass.
   *
   * @param first a replica that lacks capacity and goes before this one
   * @returns in how many seconds a try may begin
   */
  public decide(decision: Decision, first: string | undefined): number {
    const { clock, periods } = this.launcher.host;
    const now = clock.elapsed();
    if (decision === "go" || decision === "completed" || isStandby(decision))
      [this.blocker, this.yieldedAt, this.lacksCapacity] = [undefined, undefined, false];
    const yields =
      decision === "start" && first !== undefined && now - (this.yieldedAt ??= now) < periods.CAPACITY_SEC;
    this.mayStart = decision === "start" && !yields;
    if (yields) this.recorder.decide({ wait: `${first} must start first` });
    else this.recorder.decide(this.mayStart && this.blocker ? { wait: this.blocker } : decision);
    return this.mayStart ? Math.max(this.rest, this.pausedUntil - now, 0) : Infinity;
  }

  /** Whether a try makes sense. A try with volumes finds out why it cannot run on their agent. */
  public hasCapacity(): boolean {
    const { launcher, definition, recorder } = this;
    const isAtHome = launcher.view.agents.some(
      ({ isActive, resources }) => isActive && definition.resources.every(({ name }) => name in resources),
    );
    const hadCapacity = !this.lacksCapacity;
    this.lacksCapacity = !fits(launcher, definition) && (!definition.hasVolumes || isAtHome);
    if (!this.lacksCapacity) return true;
    this.blocker = undefined;
    if (hadCapacity) {
      recorder.say(NO_CAPACITY);
      launcher.hinder(definition, "no agent has capacity for it");
    }
    return false;
  }

  public async attempt(isInstalled: () => boolean): Promise<Outcome> {
    const { launcher, definition, recorder } = this;
    const { leader } = launcher.view;
    if (leader === undefined) return { kind: "over", pauseSec: 0 };
    const isStillWanted = (): boolean => this.mayStart && this.rest === 0 && isInstalled();
    const outcome = await new Attempt(launcher, definition, recorder, leader, isStillWanted).run();
    const blocker = outcome.kind === "blocked" ? outcome.why : undefined;
    if (blocker !== undefined && blocker !== this.blocker) launcher.hinder(definition, blocker);
    const now = launcher.host.clock.elapsed();
    if (this.blocker === undefined) this.blockedAt = now;
    this.blocker = blocker;
    const lookSec = blocker === undefined ? 0 : nextLookSec(now - this.blockedAt, VOLUMES_SEC);
    const pauseSec = outcome.kind === "over" ? outcome.pauseSec : lookSec;
    this.pause(pauseSec);
    if (pauseSec > 0) this.yieldedAt = undefined;
    return outcome;
  }

  public pause(seconds: number): void {
    this.pausedUntil = this.launcher.host.clock.elapsed() + seconds;
  }
}
