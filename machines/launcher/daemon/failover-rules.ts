/** Decides which frameworks a launcher takes over, and which it tears down because their task has ended. */
import type { Periods } from "../../runtime/model/periods";
import type { Framework } from "../../runtime/model/view";

/** Facts about a framework that the view lacks. Times are in seconds before the view was requested. */
export interface FrameworkStatus {
  /** Whether its task belongs to a service or job of this host. */
  readonly isOwn: boolean;
  readonly leads: boolean;
  readonly isSettled: boolean;
  /** Whether a `mesos-execute` of an earlier process is left on this host. */
  readonly hasLeftovers: boolean;
  /** Whether the view lists its task. A listed task that is not live has an unacknowledged last update. */
  readonly isListed: boolean;
  /** Time for which this launcher has waited for the next update of an ended task, if it is subscribed. */
  readonly waitedSec?: number;
  /** How long ago its last subscription ended. */
  readonly lostSec: number;
  /** Time since it lost its connection. */
  readonly aloneSec: number;
}

/**
 * Enough for a busy agent to send the next update. It sends each only after the acknowledgement of the one before, while the master
 * already lists the task's latest state.
 */
const LAST_UPDATE_SEC = 10;

export function failoverAction(
  framework: Framework,
  facts: FrameworkStatus,
  periods: Periods,
): "take" | "end" | undefined {
  if (framework.hasLiveTask) return shouldTakeOver(framework, facts, periods) ? "take" : undefined;
  const { isOwn, leads, waitedSec } = facts;
  // If Mesos has forgotten a teardown that an agent has missed, it takes the framework back without the task, which still runs.
  // An agent can also bring back the ended task of a removed service, which no launcher has ever taken over.
  const isLeftBehind = !isOwn && framework.hasOurLogin && facts.aloneSec >= periods.UNLISTED_SEC;
  if (isLeftBehind && leads && facts.isSettled) return "end";
  // Without any task, it belongs to a mesos-execute that looks for an offer, or the agent of its task has not come back yet.
  if (framework.service === undefined && !(framework.isTakenOver && facts.isSettled)) return undefined;
  // Mesos keeps a framework until it is torn down. Wait for the last update, which has the reason why the task ended.
  if (waitedSec !== undefined) return !facts.isListed || waitedSec >= LAST_UPDATE_SEC ? "end" : undefined;
  if (!leads || !(isOwn || (framework.isTakenOver && !framework.isConnected))) return undefined;
  return isOwn && facts.isListed && facts.lostSec > periods.TICK_SEC ? "take" : "end";
}

function shouldTakeOver(framework: Framework, facts: FrameworkStatus, periods: Periods): boolean {
  // An older view may show a framework that has been ended since, or lack the mark of a move.
  if (!facts.isOwn || facts.waitedSec !== undefined || facts.lostSec <= 0) return false;
  // Its task would die with the leftover process, or with the machine of a master that no longer leads.
  if (!framework.isTakenOver && (facts.leads || facts.hasLeftovers)) return true;
  // Two launchers may both lead for a moment, and must not take it from each other without a pause.
  if (framework.isConnected) return facts.leads && facts.lostSec >= periods.TICK_SEC;
  // Without acknowledgements, the leader learns of changes up to 10 minutes late, and a drain never ends.
  return facts.leads || facts.aloneSec >= periods.ORPHAN_SEC;
}
