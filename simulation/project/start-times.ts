import { applyLine } from "../../client/terraform/apply-line";

/** Measures how long the replicas of a deploy take to start. */
export class StartTimes {
  /** Seconds from the start of each service's resource to the first TASK_RUNNING of a replica, by the replica's name. */
  public readonly seconds = new Map<string, number>();
  private readonly begun = new Map<string, number>();

  /**
   * Takes a line of Terraform's output.
   *
   * @param now in milliseconds
   */
  public hear(text: string, now = performance.now()): void {
    const line = applyLine(text);
    if (line?.kind === "begun") this.begun.set(line.address, now);
    if (line?.kind !== "event") return;
    const replica = line.event.running;
    if (replica === undefined || this.seconds.has(replica)) return;
    this.seconds.set(replica, Math.round((now - (this.begun.get(line.address) ?? now)) / 100) / 10);
  }
}
