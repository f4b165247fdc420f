/** Decides which number of replicas applies: among masters, and after a deploy. */
import type { Choice, Scale } from "../../../lib/contracts/scale-format";
import type { LoadPolicy } from "../../../lib/contracts/task-spec";
import { secondsOf } from "../../runtime/model/ids";
import type { Task } from "../../runtime/model/view";
import { replicaCount, type Service } from "../model/declared";

/** @param now in seconds since 1970 */
export function choiceOf(service: Service, replicas: number, now: number, why: string): Choice {
  const reason = `from ${replicaCount(service)} to ${replicas} ${replicas === 1 ? "replica" : "replicas"}: ${why}`;
  return { replicas, at: Math.max(Math.floor(now), (service.scale?.at ?? 0) + 1), reason };
}

/** The scale of a service with another choice, or undefined if its own is at least as new. Of two at the same time, the larger wins. */
export function withChoice({ scale, wanted }: Service, { replicas, at, reason }: Choice): Scale | undefined {
  const [first] = wanted;
  if (first === undefined) return undefined;
  const next = withinLimits({ declared: wanted.length, ...scale, replicas, at, reason });
  // A deploy ends the choices before it, which a master that it has not reached yet still offers.
  if (scale === undefined) return at > secondsOf(first.declaredAt) ? next : undefined;
  return at > scale.at || (at === scale.at && next.replicas > scale.replicas) ? next : undefined;
}

/**
 * The scale after a deploy with `autoscaling`, which preserves the current number.
 *
 * @param tasks those of the service, from which a new master learns that number
 */
export function deployedScale(
  before: Service,
  policy: LoadPolicy,
  declared: number,
  tasks: readonly Task[],
): Scale {
  const running = tasks.filter(({ isLive }) => isLive).map(({ number }) => number);
  const replicas = before.wanted.length > 0 ? replicaCount(before) : Math.max(0, ...running);
  return withinLimits({ at: 0, ...before.scale, replicas, declared, policy });
}

function withinLimits(scale: Scale): Scale {
  const { replicas, declared, policy } = scale;
  return policy ? { ...scale, replicas: Math.min(Math.max(replicas, policy.minReplicas), declared) } : scale;
}
