/**
 * Decides how many replicas a service needs for its load.
 *
 * Two things keep the number from flapping. There is a band around the target in which nothing changes. And a change needs a whole period
 * of samples that agree, all taken by this leader since the last change. So a new leader needs no history and no common clock.
 */
import type { LoadPolicy } from "../../../lib/contracts/task-spec";

/** Replicas are added above this share of the target, and removed only if the others then stay below the second one. */
const [HIGH, LOW] = [1.1, 0.9];

/** The load of a service since the sample before. */
export interface Sample {
  /** The beginning and the end of that time, by `Clock.elapsed`. */
  readonly from: number;
  readonly to: number;
  /** The sum over its replicas, each in percent of its reserved CPUs. */
  readonly cpuPercent: number;
  readonly requestsPerSec: number;
  /** False if a measurement is missing. The load may then be higher, but not lower. */
  readonly isComplete: boolean;
}

export interface Situation {
  readonly policy: LoadPolicy;
  readonly maxReplicas: number;
  readonly replicas: number;
  /** The number of healthy replicas before the first one that is not. */
  readonly healthy: number;
  /** Without gaps, the oldest first. */
  readonly samples: readonly Sample[];
}

export interface ScaleDecision {
  readonly replicas: number;
  readonly why: string;
}

/** Undefined if the number stays. */
export function nextNumber(situation: Situation): ScaleDecision | undefined {
  return more(situation) ?? fewer(situation);
}

/** At most twice as many: a replica that may use idle CPUs can be at many times its target. */
function more({ policy, maxReplicas, replicas, samples }: Situation): ScaleDecision | undefined {
  const [least] = needsIn(lastOf(samples, policy.upSec), policy);
  if (least === undefined || least.replicas <= HIGH * replicas || replicas >= maxReplicas) return undefined;
  return {
    replicas: Math.min(Math.ceil(least.replicas), 2 * replicas, maxReplicas),
    why: loadText(least, replicas, "at least", policy.upSec),
  };
}

/** The last replicas go, so those that stay must be healthy. */
function fewer({ policy, replicas, healthy, samples }: Situation): ScaleDecision | undefined {
  const last = lastOf(samples, policy.downSec);
  const most = needsIn(last, policy).pop();
  if (most === undefined || !last.every(({ isComplete }) => isComplete)) return undefined;
  const enough = Math.max(Math.ceil(most.replicas / LOW), policy.minReplicas);
  if (enough >= replicas || enough > healthy) return undefined;
  return { replicas: enough, why: loadText(most, replicas, "at most", policy.downSec) };
}

/** The fewest of the latest samples that cover a period, or none if all of them do not. */
function lastOf(samples: readonly Sample[], seconds: number): readonly Sample[] {
  const start = Math.max(...samples.map(({ to }) => to)) - seconds;
  return samples.some(({ from }) => from <= start) ? samples.filter(({ to }) => to > start) : [];
}

/** The number of replicas, with a fraction, at which a load would be at its target. */
interface Need {
  readonly replicas: number;
  readonly target: number;
  readonly unit: string;
}

/** The greater need of each sample, the least first. */
function needsIn(samples: readonly Sample[], policy: LoadPolicy): Need[] {
  const inOrder = (needs: Need[]): Need[] => needs.sort((a, b) => a.replicas - b.replicas);
  const need = (load: number, target: number | undefined, unit: string): Need[] =>
    target === undefined ? [] : [{ replicas: load / target, target, unit }];
  const greater = ({ cpuPercent, requestsPerSec }: Sample): Need[] =>
    inOrder([
      ...need(cpuPercent, policy.cpuPercent, "% of its CPUs in use"),
      ...need(requestsPerSec, policy.requestsPerSec, "requests a second"),
    ]).slice(-1);
  return inOrder(samples.flatMap(greater));
}

function loadText(need: Need, replicas: number, bound: string, seconds: number): string {
  const average = Number(((need.replicas * need.target) / replicas).toFixed(1));
  return `for ${seconds} s, the average replica had ${bound} ${average} ${need.unit}, and the target is ${need.target}`;
}
