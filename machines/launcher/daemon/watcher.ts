import type { MasterState } from "../../runtime/model/mesos-json";
import { type View, viewOf } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { CanaryMarks } from "../canary/marks";
import { ImageChecks } from "../updates/image-checks";
import { Shutdowns } from "./shutdowns";

/** The pause after each response, as a multiple of its duration, and its limits in seconds. It leaves the leader time for other work. */
const REST = { factor: 4, least: 0.02, most: 1 };

/** Polls the leading master's state, and shares each response among all callers. */
export class Watcher {
  public view: View;
  public state?: MasterState;
  /** When that view was requested, by `Clock.elapsed`. */
  public requestedAt = -Infinity;
  public readonly imageChecks: ImageChecks;
  public readonly canaries: CanaryMarks;
  private readonly shutdowns: Shutdowns;
  /** The view of `state` alone. Its lists stay the same objects while Mesos' state does, so controllers can skip their work. */
  private listed: View;
  private waiting: ((view: View) => void)[] = [];
  private isFetching = false;
  private restsUntil = 0;
  private next?: { readonly at: number; readonly cancel: () => void };

  constructor(
    private readonly host: Host,
    private readonly onView: () => void,
  ) {
    this.view = this.listed = viewOf(undefined, host.clock.now());
    this.shutdowns = new Shutdowns(host, () => void this.refresh());
    this.canaries = new CanaryMarks(host, () => void this.refresh());
    this.imageChecks = new ImageChecks(host, () => void this.refresh());
  }

  /** Seconds since the view was requested. */
  public get age(): number {
    return this.host.clock.elapsed() - this.requestedAt;
  }

  /** A view that is requested from the leader after this call. */
  public refresh(): Promise<View> {
    return new Promise((done) => {
      this.waiting.push(done);
      this.refreshAtAge(0);
    });
  }

  /** Refreshes when the view has this age, or earlier if that is planned already. */
  public refreshAtAge(seconds: number): void {
    const { clock } = this.host;
    const at = Math.max(this.requestedAt + seconds, this.restsUntil);
    if (this.isFetching || (this.next !== undefined && this.next.at <= at)) return;
    this.next?.cancel();
    this.next = { at, cancel: clock.after(Math.max(at - clock.elapsed(), 0), () => void this.fetchState()) };
  }

  private async fetchState(): Promise<void> {
    const { clock, mesos, periods } = this.host;
    const [began, now, waiting] = [clock.elapsed(), clock.now(), this.waiting.splice(0)];
    this.next = undefined;
    this.isFetching = true;
    const state = await mesos.state(this.state);
    // A task without a status takes its time from the request.
    const isSame = state === this.state && this.listed.tasks.every(({ startedAt }) => startedAt > 0);
    this.listed = isSame ? { ...this.listed, askedAt: now } : viewOf(state, now);
    this.state = state;
    this.view = this.shutdowns.addTo(this.canaries.addTo(this.imageChecks.addTo(this.listed)));
    this.requestedAt = began;
    this.isFetching = false;
    const rest = Math.min(Math.max(REST.factor * (clock.elapsed() - began), REST.least), REST.most);
    this.restsUntil = clock.elapsed() + rest;
    this.refreshAtAge(this.waiting.length > 0 ? 0 : periods.VIEW_SEC);
    this.onView();
    for (const done of waiting) done(this.view);
  }
}
