import type { Launcher } from "../daemon/part";
import type { Task } from "../model/view";
import type { Broadcast } from "./broadcast";
import type { Topic, Wait } from "./messages";

/** Takes tasks that are about to end out of the feed, and knows from the agents' confirmations when they may end. */
export class Departures {
  /** The time for which each framework is left out, by `Clock.elapsed`. */
  private readonly leaving = new Map<string, { readonly since: number; readonly until: number }>();

  constructor(
    private readonly launcher: Pick<Launcher, "host" | "view" | "wake">,
    private readonly topics: Readonly<Record<Topic, Broadcast>>,
  ) {}

  /** Has agents send no new connections to a task for some seconds. */
  public begin({ framework }: Task, seconds: number): void {
    const before = this.leaving.get(framework);
    if (before === undefined && !Object.values(this.topics).some(({ served }) => served.has(framework)))
      return;
    const now = this.launcher.host.clock.elapsed();
    const { since = now, until = now } = before ?? {};
    this.leaving.set(framework, { since, until: Math.max(until, now + seconds) });
    if (before === undefined) this.announce();
  }

  public cancel(frameworks: readonly string[]): void {
    if (frameworks.filter((one) => this.leaving.delete(one)).length > 0) this.announce();
  }

  /** A launcher that no longer leads forgets all, as the next one may let these tasks run. */
  public expire(isStandby: boolean): void {
    const now = this.launcher.host.clock.elapsed();
    this.cancel([...this.leaving].filter(([, { until }]) => isStandby || until <= now).map(([one]) => one));
  }

  public waitOf(task: Task): Wait {
    const { network, routes } = this.topics;
    const { framework, route } = task;
    const drainSec = route?.drainSec ?? this.launcher.host.periods.REQUESTS_SEC;
    const left = routes.left.get(framework);
    // The time limit is for routers that follow the feed. The others have their own.
    const isFollowed = (one: string): boolean => routes.subscribers.has(one);
    const countsRouters =
      left === undefined
        ? routes.subscribers.size > 0
        : left.awaited.size === 0 || [...left.awaited].some(isFollowed);
    const forRouters = countsRouters ? this.secondsIn(routes, framework, drainSec) : 0;
    const forAddress = this.secondsIn(network, framework, drainSec);
    return {
      seconds: Math.max(forRouters, forAddress > 0 && this.hasSubstitute(task) ? forAddress : 0),
      coversRouters: left?.completedAt !== undefined,
    };
  }

  /** Without another replica behind the service's address, a wait would only make the outage longer. */
  private hasSubstitute({ service, framework: own }: Task): boolean {
    const serves = ({ framework }: Task): boolean =>
      framework !== own && this.topics.network.served.has(framework) && !this.leaving.has(framework);
    return this.launcher.view.tasks.some((one) => one.service === service && serves(one));
  }

  private secondsIn({ served, left }: Broadcast, framework: string, drainSec: number): number {
    const { clock, periods } = this.launcher.host;
    const confirmation = left.get(framework);
    const since = served.has(framework) ? this.leaving.get(framework)?.since : confirmation?.sentAt;
    if (since === undefined) return 0;
    const unusedAt = confirmation?.completedAt ?? since + periods.CONFIRM_SEC;
    return Math.max(unusedAt + drainSec - clock.elapsed(), 0);
  }

  private announce(): void {
    const leaving = new Set(this.leaving.keys());
    for (const topic of Object.values(this.topics)) topic.leaving = leaving;
    this.launcher.wake();
  }
}
