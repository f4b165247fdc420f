import type { Launcher } from "../daemon/part";
import { otherMasters } from "../daemon/poll";
import { writeShared } from "./router";

/** Stores the other masters' marks in the file `others`. Each is polled separately, because one that is switched off takes seconds. */
export class OtherMasters {
  private readonly answers = new Map<string, string>();
  private readonly asking = new Set<string>();
  private askedAt = -Infinity;

  constructor(private readonly launcher: Launcher) {}

  /** Polls in the background, unless it has just done so, and writes what has come since the last call. */
  public follow(tickSec: number): void {
    const { host } = this.launcher;
    const others = otherMasters(host);
    const answers = others.map((endpoint) => this.answers.get(endpoint));
    // Until all have been asked once, the file of an earlier process is more complete.
    if (!answers.includes(undefined)) writeShared(host, "others", answers.join(""));
    if (host.clock.elapsed() - this.askedAt < tickSec / 2) return;
    this.askedAt = host.clock.elapsed();
    for (const endpoint of others) if (!this.asking.has(endpoint)) void this.ask(endpoint);
  }

  private async ask(endpoint: string): Promise<void> {
    const { host } = this.launcher;
    this.asking.add(endpoint);
    const marks = (await host.mesos.read(endpoint, "/assets/cdktf-mesos/leaving"))?.trim() ?? "";
    this.asking.delete(endpoint);
    const answer = marks === "" ? "" : `${marks}\n`;
    const isNews = answer !== (this.answers.get(endpoint) ?? "");
    this.answers.set(endpoint, answer);
    if (isNews) this.launcher.wake();
  }
}
