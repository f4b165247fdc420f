import type { Choice } from "../../../lib/contracts/scale-format";
import { serviceLock } from "../../runtime/model/paths";
import { queryOthers, otherLaunchers, sharedLine } from "../completions/shared-file";
import type { Launcher, Controller } from "../daemon/controller";
import { Poll } from "../daemon/poll";
import { hasCompleted, inUse, readService, replicaCount, type Service } from "../model/declared";
import { applyScale } from "./apply";
import { withChoice } from "./choices";

/** The pause between two queries to the other masters while this one has no scaled service, in seconds. */
const IDLE_SEC = 60;

/**
 * Synchronizes the numbers of replicas between the masters, and records each change as an event.
 *
 * The leader only offers its own choice at first, and follows it once another master does. So the next leader knows of each change that
 * has started or ended a task.
 */
export class ScaleController implements Controller {
  private scaled?: readonly Service[];
  private readonly proposals = new Map<string, Choice>();
  /** The time of each service's choice at the last pass. */
  private lastTimes?: ReadonlyMap<string, number | undefined>;
  private readonly poll: Poll;

  constructor(private readonly launcher: Launcher) {
    this.poll = new Poll(launcher);
  }

  /** Whether this host has asked the others since the last election. */
  public get isCurrent(): boolean {
    return this.poll.isCurrent;
  }

  public get services(): readonly Service[] {
    return (this.scaled ??= [...this.launcher.services.values()].filter(({ scale }) => scale));
  }

  public reload(): void {
    this.scaled = undefined;
  }

  public reconcile(): undefined {
    const pauseSec = this.services.length > 0 ? this.launcher.host.periods.VIEW_SEC / 2 : IDLE_SEC;
    this.poll.repeat(pauseSec, () => this.follow());
    this.noteChanges();
  }

  /** If no other launcher takes the choice in time, this one follows it alone. */
  public propose(name: string, choice: Choice): void {
    const { clock, periods } = this.launcher.host;
    if (this.proposals.has(name)) return;
    this.proposals.set(name, choice);
    clock.after(otherLaunchers(this.launcher.host).length === 0 ? 0 : periods.ANSWER_SEC, () => {
      this.proposals.delete(name);
      if (this.launcher.leads) void this.adopt(name, choice);
    });
    this.launcher.wake();
  }

  /** The lines for the other masters and for monitoring; none if nothing is scaled. */
  public sharedText(): string {
    if (this.services.length === 0) return "";
    const choices = [...this.services.map(({ name, scale }) => [name, scale]), ...this.proposals];
    const metrics = this.services.map((service) => {
      const count = Math.max(0, replicaCount(service) - inUse(service).installed.filter(hasCompleted).length);
      return `mesos_service_scaled_replicas{master="${this.launcher.host.address}",name="${service.name}"} ${count}\n`;
    });
    return sharedLine("scales", choices) + metrics.join("");
  }

  private async follow(): Promise<void> {
    const choices = await queryOthers<[string, Choice]>(this.launcher.host, "scales");
    for (const [name, choice] of choices.sort(([, a], [, b]) => b.at - a.at)) await this.adopt(name, choice);
    if (!this.isCurrent && this.services.length > 0) this.launcher.wake();
  }

  /** While a command changes the service, it does nothing. The choice comes again. */
  private async adopt(name: string, choice: Choice): Promise<void> {
    const { host, services } = this.launcher;
    const known = services.get(name);
    if (known === undefined || withChoice(known, choice) === undefined) return;
    try {
      using lock = await host.files.lock(serviceLock(host.paths, name), 0);
      const service = readService(host, name);
      const scale = withChoice(service, choice);
      if (lock === undefined || service.damaged.length > 0) return;
      if (scale !== undefined) await applyScale(host, service, scale);
      this.launcher.reload(name);
    } catch (error) {
      host.log(`${name}: cannot change its number of replicas: ${(error as Error).message}`);
    }
  }

  private noteChanges(): void {
    const { lastTimes, launcher } = this;
    this.lastTimes = new Map(this.services.map(({ name, scale }) => [name, scale?.at]));
    for (const { name, scale } of this.services) {
      if (lastTimes === undefined || scale?.reason === undefined || lastTimes.get(name) === scale.at)
        continue;
      const time = Math.min(scale.at, Math.floor(launcher.host.clock.now()));
      launcher.host.log(`${name}: scaled ${scale.reason}`);
      launcher.note({ time, kind: "scaled", service: name, task: name, reason: scale.reason });
    }
  }
}
