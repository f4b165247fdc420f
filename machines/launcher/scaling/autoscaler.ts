import { isSettled, type Task } from "../../runtime/model/view";
import type { Launcher, Controller } from "../daemon/controller";
import type { Broadcast } from "../feed/broadcast";
import { isUpdating, replicaCount, type Service } from "../model/declared";
import { choiceOf } from "./choices";
import type { ScaleController } from "./controller";
import { type Load, loadOf, readCounters, type Reading } from "./load";
import { nextNumber } from "./rule";

/** After this many samples in a row without a measurement, the user is told. */
const TOLD_LACKS = 4;

/** The samples of a service since its number or its policy has changed. */
interface History {
  readonly key: string;
  samples: Load[];
  lacks: number;
}

/** Measures the services with `autoscaling` while this host leads, and proposes the numbers that rule.ts decides. */
export class Autoscaler implements Controller {
  private histories = new Map<string, History>();
  /** When each healthy task was first seen so, by framework. Times are by `Clock.elapsed`. */
  private healthySince = new Map<string, number>();
  private last?: Reading;
  private nextAt = 0;

  constructor(
    private readonly launcher: Launcher,
    private readonly routers: Broadcast,
    private readonly scales: ScaleController,
  ) {}

  public reconcile(): undefined {
    const { host } = this.launcher;
    const now = host.clock.elapsed();
    if (now < this.nextAt) return;
    const services = this.scalable();
    if (services.length === 0) return (this.last = undefined);
    this.nextAt = Infinity;
    void readCounters(this.launcher, this.routers, services)
      .then((reading) => this.take(reading))
      .catch((error: Error) => host.log(`unexpected error: ${error.stack}`))
      .then(() => (this.nextAt = now + host.periods.SAMPLE_SEC));
  }

  /** During an update, the load says little about either version. */
  private scalable(): Service[] {
    const { host, view, leads } = this.launcher;
    if (!leads || !this.scales.isCurrent || !isSettled(view, host.clock.now(), host.periods)) return [];
    return this.scales.services.filter(
      (one) => one.scale?.policy && !one.isStopped && one.damaged.length === 0 && !isUpdating(one),
    );
  }

  private take(reading: Reading): void {
    const { host, view } = this.launcher;
    const { last, histories, healthySince } = this;
    const live = view.tasks.filter(({ isLive, isFill }) => isLive && !isFill);
    const healthy = live.filter(({ isHealthy }) => isHealthy).map(({ framework }) => framework);
    this.healthySince = new Map(healthy.map((one) => [one, healthySince.get(one) ?? reading.at]));
    [this.last, this.histories] = [reading, new Map<string, History>()];
    // After a pause of this process, one average would stand for a whole period.
    if (last === undefined || reading.at - last.at > 3 * (host.periods.SAMPLE_SEC + host.periods.TICK_SEC))
      return;
    const isWarm = ({ framework }: Task): boolean =>
      last.at - (this.healthySince.get(framework) ?? Infinity) >= host.periods.WARM_UP_SEC;
    const tasksOf = Map.groupBy(live, ({ service }) => service);
    for (const service of this.scalable()) {
      const [key, history] = [JSON.stringify(service.scale), histories.get(service.name)];
      const tasks = tasksOf.get(service.name) ?? [];
      this.histories.set(service.name, history?.key === key ? history : { key, samples: [], lacks: 0 });
      if (history?.key !== key) continue;
      this.record(service, history, loadOf(service, tasks, isWarm, [last, reading]));
      this.decide(service, history, tasks);
    }
  }

  private record({ name, scale }: Service, history: History, load: Load): void {
    const { upSec = 0, downSec = 0 } = scale?.policy ?? {};
    history.samples = [...history.samples.filter(({ to }) => to > load.to - Math.max(upSec, downSec)), load];
    history.lacks = load.lack === undefined ? 0 : history.lacks + 1;
    if (history.lacks !== TOLD_LACKS) return;
    const time = Math.round(this.launcher.host.clock.now());
    this.launcher.note({ time, kind: "unmeasured", service: name, task: name, reason: load.lack });
  }

  private decide(service: Service, { samples }: History, tasks: readonly Task[]): void {
    const { policy, declared = 0 } = service.scale ?? {};
    const numbers = new Set(tasks.filter(({ isHealthy }) => isHealthy).map(({ number }) => number));
    let healthy = 0;
    while (numbers.has(healthy + 1)) healthy++;
    // After a failed update, the previous version may have fewer definitions.
    const maxReplicas = Math.min(declared, service.wanted.length);
    const decision =
      policy && nextNumber({ policy, maxReplicas, replicas: replicaCount(service), healthy, samples });
    if (decision === undefined) return;
    const now = this.launcher.host.clock.now();
    this.scales.propose(service.name, choiceOf(service, decision.replicas, now, decision.why));
  }
}
