import { inUse, type Service, type Wanted } from "../model/declared";
import type { Task, View } from "../model/view";
import type { Host } from "../system/ports";

/** How long after a change of a service its new replicas are expected, in seconds. */
const EXPECTED_SEC = 60;

/** Knows whether an update is about to bring a replica that gets requests. */
export class ExpectedReplicas {
  /** When the files of each service changed, by `Clock.elapsed`. */
  private readonly changed = new Map<string, number>();

  constructor(private readonly clock: Host["clock"]) {}

  public noteChange(service: string): void {
    this.changed.set(service, this.clock.elapsed());
  }

  /** Whether a service that has just changed serves requests, but not yet with all the tasks that it wants. */
  public existIn({ tasks }: View, services: ReadonlyMap<string, Service>): boolean {
    for (const [name, at] of this.changed) {
      const serving = new Set(
        tasks.filter(({ service, route }) => service === name && route?.rank).map(keyOf),
      );
      const service = services.get(name);
      const lacksOne = service && inUse(service).wanted.some((one) => !serving.has(keyOf(one)));
      if (lacksOne && serving.size > 0 && this.clock.elapsed() - at < EXPECTED_SEC) return true;
      this.changed.delete(name);
    }
    return false;
  }
}

function keyOf({ replica, hash }: Task | Wanted): string {
  return `${replica} ${hash}`;
}
