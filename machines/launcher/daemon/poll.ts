import { hostOf } from "../../runtime/model/mesos-json";
import type { Host } from "../../runtime/system/ports";
import type { Launcher } from "./controller";

/** A query that a master sends to the others regularly, and after each election. */
export class Poll {
  /** When they have last responded, by `Clock.elapsed`, and under which leader. */
  private responded?: { readonly at: number; readonly leader?: string };
  private isQuerying = false;

  constructor(private readonly launcher: Pick<Launcher, "host" | "view">) {}

  /** Whether they have responded since the last election. */
  public get isCurrent(): boolean {
    return this.responded !== undefined && this.responded.leader === this.launcher.view.leader?.id;
  }

  public get hasResponses(): boolean {
    return this.responded !== undefined;
  }

  /** Queries in the background, if that is due. The callback returns nothing if it has no peers. */
  public repeat(pauseSec: number, query: () => Promise<unknown> | undefined): void {
    const { host, view } = this.launcher;
    if (this.isQuerying || (this.isCurrent && host.clock.elapsed() - (this.responded?.at ?? 0) < pauseSec))
      return;
    const done = (): void => {
      this.responded = { at: host.clock.elapsed(), leader: view.leader?.id };
      this.isQuerying = false;
    };
    this.isQuerying = true;
    if (query()?.then(done) === undefined) done();
  }
}

/** Their endpoints. */
export function otherMasters({ mesos, address }: Host): string[] {
  return mesos.masters().filter((endpoint) => hostOf(endpoint) !== address);
}
