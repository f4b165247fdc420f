import type { CanaryShare } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import { hasSameLists, isSettled, type View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { writeShared } from "./router";
import { canaryShares, servedLines } from "./served";

/** With more tasks than this, the leader is not asked more often than usual. */
const FEW_TASKS = 50;
/** The time that a router may take to find the launcher of another master, and to apply its tables, in seconds. */
const ROUTER_SEC = 2;

/** The replicas that may get requests, for one installation of the router. */
export class ReplicaLines {
  /** Seconds between two checks by this master. */
  public tickSec = 1;
  /** The same list until the replicas change; undefined while they are unknown. */
  public lines?: readonly string[];
  /** The same rows until they change. The list is then a new one too. */
  public canaries: Rows<CanaryShare> = new Map();
  /** The inputs from which the lines were built. */
  private source?: { readonly view: View; readonly rest: string };

  constructor(private readonly host: Host) {}

  /** Whether it is known that no task has routes. */
  public get isEmpty(): boolean {
    return this.lines?.length === 0;
  }

  /** @param leaving frameworks that are about to end */
  public update(view: View, leaving: readonly string[]): void {
    const { host } = this;
    // The leading master orders the certificates.
    writeShared(host, "leads", view.leader?.address === host.address ? "yes" : "");
    if (view.leader === undefined) return;
    // A new leader knows the tasks of an agent only when that is back.
    const preservesEarlier = !isSettled(view, host.clock.now(), host.periods);
    if (preservesEarlier && this.lines === undefined) return;
    this.build(view, preservesEarlier, leaving);
    this.tickSec = view.tasks.length > FEW_TASKS ? host.periods.VIEW_SEC : 1;
    // The longest time until a router that follows another master knows of a change.
    writeShared(host, "lag", `${Math.ceil(2 * this.tickSec) + ROUTER_SEC}\n`);
  }

  private build(view: View, preservesEarlier: boolean, leaving: readonly string[]): void {
    const rest = `${preservesEarlier} ${leaving.join(" ")}`;
    if (this.source?.rest === rest && hasSameLists(view, this.source.view)) return;
    const lines = servedLines(view.tasks, new Set(leaving), preservesEarlier ? this.lines : []);
    const canaries = canaryShares(view.tasks, new Set(leaving));
    if (JSON.stringify([...canaries]) !== JSON.stringify([...this.canaries]))
      [this.canaries, this.lines] = [canaries, lines];
    if (lines.join("\n") !== this.lines?.join("\n")) this.lines = lines;
    this.source = { view, rest };
  }
}
