/** Which frameworks a launcher takes over, and which it ends because their task has ended. */
import type { Periods } from "../model/periods";
import type { Framework } from "../model/view";

/** What a launcher knows of a framework besides the view. Times are seconds before the leader was asked for that view. */
export interface Custody {
  /** Whether its task belongs to a service or job of this host. */
  readonly isOwn: boolean;
  readonly leads: boolean;
  readonly isSettled: boolean;
  /** Whether a `mesos-execute` of an earlier process is left on this host. */
  readonly hasLeftovers: boolean;
  /** Whether the view lists its task, whose end nobody has acknowledged if it is not live. */
  readonly isListed: boolean;
  /** For how long this launcher has been subscribed, if it is. */
  readonly heldSec?: number;
  /** How long ago its last subscription ended. */
  readonly lostSec: number;
  /** For how long it has been without a connection. */
  readonly aloneSec: number;
}

/** Enough for the last update of a task to reach a new subscriber. */
const LAST_UPDATE_SEC = 1;

export function custodyOf(
  framework: Framework,
  facts: Custody,
  periods: Periods,
): "take" | "end" | undefined {
  if (framework.hasLiveTask) return isToBeTaken(framework, facts, periods) ? "take" : undefined;
  const { isOwn, leads, heldSec } = facts;
  // Without any task, it belongs to a mesos-execute that looks for an offer, or the agent of its task has not come back yet.
  if (framework.service === undefined && !(framework.isTakenOver && facts.isSettled)) return undefined;
  // Mesos keeps a framework until somebody ends it. The last update has the reason why its task has ended.
  if (heldSec !== undefined) return !facts.isListed || heldSec >= LAST_UPDATE_SEC ? "end" : undefined;
  if (!leads || !(isOwn || (framework.isTakenOver && !framework.isConnected))) return undefined;
  return isOwn && facts.isListed && facts.lostSec > periods.TICK_SEC ? "take" : "end";
}

function isToBeTaken(framework: Framework, facts: Custody, periods: Periods): boolean {
  // An older view may show a framework that has been ended since, or lack the mark of a move.
  if (!facts.isOwn || facts.heldSec !== undefined || facts.lostSec <= 0) return false;
  // Its task would end with the leftover, or with the machine of a master that no longer leads.
  if (!framework.isTakenOver && (facts.leads || facts.hasLeftovers)) return true;
  // Two launchers may both lead for a moment, and must not take it from each other without a pause.
  if (framework.isConnected) return facts.leads && facts.lostSec >= periods.TICK_SEC;
  // Without acknowledgements, the leader learns of changes up to 10 minutes late, and a drain never ends.
  return facts.leads || facts.aloneSec >= periods.ORPHAN_SEC;
}
