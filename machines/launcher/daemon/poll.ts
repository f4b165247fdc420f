import { hostOf } from "../../runtime/model/mesos-json";
import type { Host } from "../../runtime/system/ports";
import type { Launcher } from "./part";

/** A query that a master sends to the others regularly, and after each election. */
export class Poll {
  /** When they have last responded, by `Clock.elapsed`, and under which leader. */
  private answered?: { readonly at: number; readonly leader?: string };
  private isAsking = false;

  constructor(private readonly launcher: Pick<Launcher, "host" | "view">) {}

  /** Whether they have responded since the last election. */
  public get isCurrent(): boolean {
    return this.answered !== undefined && this.answered.leader === this.launcher.view.leader?.id;
  }

  public get hasAnswers(): boolean {
    return this.answered !== undefined;
  }

  /** Queries in the background, if that is due. The callback returns nothing if it has no peers. */
  public repeat(pauseSec: number, ask: () => Promise<unknown> | undefined): void {
    const { host, view } = this.launcher;
    if (this.isAsking || (this.isCurrent && host.clock.elapsed() - (this.answered?.at ?? 0) < pauseSec))
      return;
    const done = (): void => {
      this.answered = { at: host.clock.elapsed(), leader: view.leader?.id };
      this.isAsking = false;
    };
    this.isAsking = true;
    if (ask()?.then(done) === undefined) done();
  }
}

/** Their endpoints. */
export function otherMasters({ mesos, address }: Host): string[] {
  return mesos.masters().filter((endpoint) => hostOf(endpoint) !== address);
}
