/** One machine at a time has the reboot lock: it is drained, gets the order to reboot, and must come back. */
import { endpointOf, hostOf, type MasterState } from "../../runtime/model/mesos-json";

/** How long an order is published, so that a machine that was cut off does not obey it by day. */
const ORDER_SEC = 120;
/** A machine that has not begun to reboot by then loses the lock. */
const OBEY_SEC = 300;
/** A machine that takes longer has not come back. */
const BACK_SEC = 600;
/** How long a network load balancer may take to use an agent that is back. */
const BALANCER_SEC = 180;
/** The least time between two tries for a machine, so that it gets one a night. */
export const AGAIN_SEC = 20 * 3600;

/** A machine between two reboots. */
export interface Boot {
  readonly address: string;
  /** An id that changes with each reboot. */
  readonly boot: string;
  /** Its host name. */
  readonly name: string;
  /** Set for a master that is an agent too. The lock records that, as Mesos forgets an agent that reboots. */
  readonly hasBothRoles?: true;
}

export interface RebootLock extends Boot {
  readonly phase: "draining" | "ordered" | "back";
  /** The time since this phase began. */
  readonly ageSec: number;
}

/** The state of the machine that has the reboot lock, as the first master sees it. */
export interface Findings {
  /** The id of its current boot, if it answers. */
  readonly boot?: string;
  /** Whether it has rebooted, and is in its cluster again. */
  readonly isBack: boolean;
  /** Whether it may have been replaced or removed. */
  readonly hasLeft: boolean;
  readonly isBehindBalancer: boolean;
  readonly areRebootsOn: boolean;
}

export type Decision =
  | { readonly action: "order" | "wait" | "await-balancer" }
  /** `cancel` releases the lock without a reboot. */
  | { readonly action: "cancel" | "finish"; readonly reason: string };

/** The next action for the machine that has the lock. */
export function decideReboot(lock: RebootLock, found: Findings): Decision {
  // The process that drains an agent also ends that phase.
  if (lock.phase === "draining") return { action: "cancel", reason: "the first master was interrupted" };
  if (found.boot === lock.boot) {
    if (!found.areRebootsOn) return { action: "cancel", reason: "reboots were turned off" };
    if (lock.ageSec < ORDER_SEC) return { action: "order" };
    if (lock.ageSec < OBEY_SEC) return { action: "wait" };
    return { action: "cancel", reason: "it did not reboot in time; see its journal of mesos-reboots" };
  }
  if (found.isBack) {
    if (found.isBehindBalancer && lock.phase !== "back") return { action: "await-balancer" };
    if (found.isBehindBalancer && lock.ageSec < BALANCER_SEC) return { action: "wait" };
    return { action: "finish", reason: "is back" };
  }
  if (!found.areRebootsOn || found.hasLeft) return { action: "finish", reason: "is no longer waited for" };
  return { action: "wait" };
}

export function isOverdue({ ageSec }: Pick<RebootLock, "ageSec">): boolean {
  return ageSec >= BACK_SEC;
}

/** The addresses of all machines in the order of their reboots: agents that are no masters first, and the leading master last. */
export function rebootOrder(state: MasterState, masters: readonly string[]): string[] {
  const leader = hostOf(endpointOf(state.leader));
  const agents = activeAgents(state)
    .filter((agent) => !masters.includes(agent))
    .sort(new Intl.Collator("en", { numeric: true }).compare);
  return [...agents, ...masters.filter((master) => master !== leader), leader];
}

export function activeAgents(state: MasterState | undefined): string[] {
  return state?.slaves?.filter(({ active }) => active).map(({ hostname }) => hostname) ?? [];
}
