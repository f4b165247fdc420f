import type { Choice } from "../../../lib/contracts/scale-format";
import { parseJson } from "../../runtime/model/definition";
import { serviceLock } from "../../runtime/model/paths";
import { fetchShared, otherLaunchers } from "../completions/shared-file";
import type { Launcher, Part } from "../daemon/part";
import { hasCompleted, inUse, readService, replicaCount, type Service } from "../model/declared";
import { applyScale } from "./apply";
import { withChoice } from "./choices";

/** Begins the line with the choices, in the file that masters share. */
const PREFIX = "scales ";

/** The pause between two questions to the other masters while this one has no scaled service, in seconds. */
const IDLE_SEC = 60;

type Choices = [service: string, choice: Choice][];

/**
 * Synchronizes the numbers of replicas between the masters, and records each change as an event.
 *
 * The leader only offers its own choice at first, and follows it once another master does. So the next leader knows of each change that
 * has started or ended a task.
 */
export class Scales implements Part {
  private scaled?: readonly Service[];
  private readonly proposals = new Map<string, Choice>();
  /** The time of each service's choice at the last step. */
  private lastTimes?: ReadonlyMap<string, number | undefined>;
  /** When the other masters have last answered, by `Clock.elapsed`, and under which leader. */
  private asked?: { readonly at: number; readonly leader?: string };
  private isAsking = false;

  constructor(private readonly launcher: Launcher) {}

  /** Whether this host has asked the others since the last election. */
  public get isCurrent(): boolean {
    return this.asked !== undefined && this.asked.leader === this.launcher.view.leader?.id;
  }

  /** The services that have a scale. */
  public get services(): readonly Service[] {
    return (this.scaled ??= [...this.launcher.services.values()].filter(({ scale }) => scale));
  }

  public reload(): void {
    this.scaled = undefined;
  }

  public step(): undefined {
    const { clock, periods } = this.launcher.host;
    const pauseSec = this.services.length > 0 ? periods.VIEW_SEC / 2 : IDLE_SEC;
    const isDue = !this.isCurrent || clock.elapsed() - (this.asked?.at ?? 0) >= pauseSec;
    if (isDue && !this.isAsking) void this.askOthers();
    this.noteChanges();
    return undefined;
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
    return `${PREFIX}${JSON.stringify(choices)}\n${metrics.join("")}`;
  }

  private async askOthers(): Promise<void> {
    const { host, view } = this.launcher;
    this.isAsking = true;
    const texts = await fetchShared(host, otherLaunchers(host));
    for (const [name, choice] of texts.flatMap(choicesIn).sort(([, a], [, b]) => b.at - a.at))
      await this.adopt(name, choice);
    if (!this.isCurrent && this.services.length > 0) this.launcher.wake();
    this.asked = { at: host.clock.elapsed(), leader: view.leader?.id };
    this.isAsking = false;
  }

  /** While a command changes the service, it does nothing. The choice comes again. */
  private async adopt(name: string, choice: Choice): Promise<void> {
    const { host, services } = this.launcher;
    const known = services.get(name);
    if (known === undefined || withChoice(known, choice) === undefined) return;
    let release: (() => void) | undefined;
    try {
      release = await host.files.lock(serviceLock(host.paths, name), 0);
      const service = readService(host, name);
      const scale = withChoice(service, choice);
      if (release === undefined || service.damaged.length > 0) return;
      if (scale !== undefined) await applyScale(host, service, scale);
      this.launcher.reload(name);
    } catch (error) {
      host.log(`${name}: cannot change its number of replicas: ${(error as Error).message}`);
    } finally {
      release?.();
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

function choicesIn(text = ""): Choices {
  const line = text.split("\n").find((one) => one.startsWith(PREFIX));
  return parseJson<Choices>(line?.slice(PREFIX.length)) ?? [];
}
