/** The numbers of replicas in a plan. The state knows nothing of `scale` and of scaling by load, so they come from the masters. */
import { policyText } from "../../../client/cluster/scales";
import { plural } from "../../../lib/contracts/plural";
import { type Change, isSame, recordedSpecs } from "./changes";
import type { DeclarationsByCluster, Declaration } from "./declarations";
import { installedIn, type Task } from "./tasks";

/**
 * The addresses to replace, so that a deploy returns services that were scaled by hand to the number in the code.
 *
 * @param resources all of the stack
 * @param changes its plan so far
 */
export function scaledByHand(
  resources: readonly Change[],
  responses: DeclarationsByCluster,
  changes: readonly Change[],
): string[] {
  const planned = installedIn(changes);
  return resources.flatMap((resource) => {
    const name = resource.metadata.installs?.name ?? "";
    return isByHand(responses.get(resource.cluster)?.get(name)) && !planned.has(resource.address)
      ? resource.address
      : [];
  });
}

function isByHand({ scale }: Pick<Declaration, "scale"> = {}): boolean {
  return scale !== undefined && scale.policy === undefined && scale.replicas !== scale.declared;
}

/** The effect of an installation on the number of replicas. */
export interface Scaling {
  /** The number afterwards; the least one if it is not known. */
  readonly replicas: number;
  /** Empty if neither the number nor the way to choose it changes. */
  readonly reasons: readonly string[];
  /** How many more replicas run afterwards; NaN if that is not known. */
  readonly change: number;
}

/** @param known the number before, from the masters or else from the state */
export function scalingOf({ old, spec }: Task, known?: number, declaration?: Declaration): Scaling {
  const was = recordedSpecs(old)[0]?.autoscaling;
  const { autoscaling: policy, replicas: most = 1 } = spec;
  // Of a service that scales by load, the state has only the maximum.
  const isUnknown = was !== undefined && declaration === undefined;
  const before = isUnknown ? undefined : known;
  const replicas = policy ? Math.min(Math.max(before ?? 0, policy.minReplicas), most) : most;
  const change = replicas - (before ?? replicas);
  const isSamePolicy =
    isSame(was, policy) && (!policy || (declaration?.scale?.declared ?? known ?? most) === most);
  const reasons = [
    change !== 0 && `from ${before} to ${plural(replicas, "replica")}`,
    isByHand(declaration) &&
      (change === 0 ? "keeps the number of replicas that was set by hand" : "undoes a scale by hand"),
    !isSamePolicy && (policy ? policyText(policy, most) : "no longer scales by load"),
  ];
  return {
    replicas,
    reasons: reasons.filter((reason) => reason !== false),
    change: isUnknown && !isSamePolicy ? NaN : change,
  };
}

/** The replicas of a service that starts, in words. */
export function firstReplicas(task: Task): string {
  const { replicas, reasons } = scalingOf({ ...task, old: undefined });
  return [plural(replicas, "replica"), ...reasons].join(", ");
}
