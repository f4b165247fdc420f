import type { Hold } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";

/** Gives each hold an end by this agent's clock, so that it ends even if no launcher answers any more. */
export class HoldLines {
  /** By the ids of the holds, in seconds since 1970. */
  private ends = new Map<string, number>();

  /** The lines `SERVICE until TIME`, which `copies.lua` reads with the replicas. */
  public of(holds: Rows<Hold> | undefined, now: number): string {
    const all = [...(holds ?? [])];
    this.ends = new Map(
      all.map(([, { id, seconds }]) => [id, this.ends.get(id) ?? Math.ceil(now + seconds)]),
    );
    return all.map(([service, { id }]) => `${service} until ${this.ends.get(id)}\n`).join("");
  }
}
