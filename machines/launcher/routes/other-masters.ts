import type { Launcher } from "../daemon/controller";
import { otherMasters } from "../daemon/poll";
import { writeShared } from "./router";

/** Stores the other masters' marks in the file `others`. Each is polled separately, because one that is switched off takes seconds. */
export class OtherMasters {
  private readonly responses = new Map<string, string>();
  private readonly pending = new Set<string>();
  private requestedAt = -Infinity;

  constructor(private readonly launcher: Launcher) {}

  /** Polls in the background, unless it has just done so, and writes what has come since the last call. */
  public follow(tickSec: number): void {
    const { host } = this.launcher;
    const others = otherMasters(host);
    const responses = others.map((endpoint) => this.responses.get(endpoint));
    // Until all have been asked once, the file of an earlier process is more complete.
    if (!responses.includes(undefined)) writeShared(host, "others", responses.join(""));
    if (host.clock.elapsed() - this.requestedAt < tickSec / 2) return;
    this.requestedAt = host.clock.elapsed();
    for (const endpoint of others) if (!this.pending.has(endpoint)) void this.fetchMarks(endpoint);
  }

  private async fetchMarks(endpoint: string): Promise<void> {
    const { host } = this.launcher;
    this.pending.add(endpoint);
    const marks = (await host.mesos.read(endpoint, "/assets/cdktf-mesos/leaving"))?.trim() ?? "";
    this.pending.delete(endpoint);
    const response = marks === "" ? "" : `${marks}\n`;
    const isNews = response !== (this.responses.get(endpoint) ?? "");
    this.responses.set(endpoint, response);
    if (isNews) this.launcher.wake();
  }
}
