import type { WaitEvent } from "../../protocol/requests/waits";
import type { View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { Service } from "../model/declared";
import { WaitEnd } from "../updates/awaited";
import { currentCanary, hasFailed } from "./record";
import { outcomeText, progressText } from "./text";

/** Seconds between two reports of the figures. */
const TOLD_SEC = 10;

/** A canary may stand still for this long, as during a change of the leader, even if the service must start sooner. */
const STILL_SEC = 150;

/** Reports the canary of a service to a command that waits for it. */
export class AwaitedCanary {
  private seconds?: number;
  private isOver: boolean;

  /**
   * @param service as it was when the wait began
   * @param isOwn whether the wait is that of a deploy, which also reports an earlier outcome
   */
  constructor(
    private readonly host: Host,
    private readonly service: Service,
    isOwn: boolean,
    private readonly emit: (event: WaitEvent) => void,
  ) {
    const canary = currentCanary(host, service);
    this.isOver = canary === undefined || (canary.outcome === undefined ? !service.hasPrevious : !isOwn);
  }

  /**
   * Reports the news, and returns the deadline of the wait, by `Clock.elapsed`. The time of a canary does not count as that of a start.
   *
   * @throws WaitEnd if the canary has failed
   */
  public extended(deadline: number, { tasks }: View, limitSec: number): number {
    const { name, wanted } = this.service;
    const canary = this.isOver ? undefined : currentCanary(this.host, this.service);
    if (canary === undefined || canary.version !== wanted[0]?.hash) return deadline;
    if (hasFailed(canary)) throw new WaitEnd("failed", outcomeText(canary));
    if (canary.outcome !== undefined) {
      this.isOver = true;
      this.emit({ kind: "canary", text: `${name}: ${outcomeText(canary)}` });
      return this.host.clock.elapsed() + limitSec;
    }
    const [before, { seconds }] = [this.seconds, canary.figures];
    if (seconds === before || !tasks.some((task) => task.canary && task.isHealthy)) return deadline;
    this.seconds = seconds;
    const phase = progressText(canary);
    if (Math.floor(seconds / TOLD_SEC) > Math.floor((before ?? 0) / TOLD_SEC))
      this.emit({ kind: "canary", phase, text: `${name}: ${phase}` });
    return this.host.clock.elapsed() + Math.max(limitSec, STILL_SEC);
  }
}
