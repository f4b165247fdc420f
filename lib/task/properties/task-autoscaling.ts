import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateKind } from "../../private/property-kinds";
import { amount, wholeNumber } from "./number-checks";
import type { TaskRoute } from "./task-route";

/** Limits and targets by which a task scales with its load. It needs at least one target. With both, the one that needs more replicas counts. */
export interface TaskAutoscaling {
  /**
   * Least number of replicas, and the number with which a new task starts.
   *
   * @default 1
   */
  readonly minReplicas?: number;
  /** Greatest number of replicas, at most 1000. The agents must have capacity for so many, once each scaling group has its `maxCount`. */
  readonly maxReplicas: number;
  /**
   * Processor use of the average replica, in percent of its `cpus`, from 1 to 10,000. It may be above 100, as a task can use idle CPUs.
   *
   * @default - processor use does not count
   */
  readonly targetCpuPercent?: number;
  /**
   * Requests a second for the average replica, from 0.01 to 1,000,000. Only requests through the task's `routes` count.
   *
   * @default - requests do not count
   */
  readonly targetRequestsPerSec?: number;
  /**
   * Time for which the load must be above the target before replicas are added, in seconds, from 10 to 3600.
   *
   * @default 30
   */
  readonly scaleUpAfterSec?: number;
  /**
   * Time for which fewer replicas must have been enough before some are removed, in seconds, from 10 to 3600.
   *
   * @default 300
   */
  readonly scaleDownAfterSec?: number;
}

const CHECKS: Record<keyof TaskAutoscaling, ReturnType<typeof amount>> = {
  minReplicas: wholeNumber(1, 1000),
  maxReplicas: wholeNumber(1, 1000),
  targetCpuPercent: amount(1, 10_000),
  targetRequestsPerSec: amount(0.01, 1_000_000),
  scaleUpAfterSec: wholeNumber(10, 3600),
  scaleDownAfterSec: wholeNumber(10, 3600),
};

/** @throws ValidationError for a number out of its range, a minimum above the maximum, or no target */
export function validateAutoscaling(scope: Construct, property: string, given: TaskAutoscaling): void {
  for (const [name, check] of Object.entries(CHECKS)) {
    const value = given[name as keyof TaskAutoscaling] ?? undefined;
    validateKind(scope, `${property}.${name}`, value, { kind: "number", isRequired: name === "maxReplicas" });
    if (value !== undefined) check(scope, `${property}.${name}`, value);
  }
  const { minReplicas = 1, maxReplicas, targetCpuPercent, targetRequestsPerSec } = given;
  if (minReplicas > maxReplicas)
    throw new ValidationError(
      scope,
      `'${property}.minReplicas' must be at most 'maxReplicas', ${maxReplicas}, got ${minReplicas}`,
    );
  if (!targetCpuPercent && !targetRequestsPerSec)
    throw new ValidationError(
      scope,
      `'${property}' must have a target, got none; set 'targetCpuPercent' or 'targetRequestsPerSec'`,
    );
}

/** The properties of a task that decide its number of replicas. */
interface Scaled {
  readonly autoscaling?: TaskAutoscaling;
  readonly replicas?: number;
  readonly routes?: readonly TaskRoute[];
}

/** @throws ValidationError if the given properties also have a fixed number, or no requests could be counted */
export function validateAutoscalingUse(scope: Construct, { autoscaling, replicas, routes }: Scaled): void {
  if (autoscaling && replicas)
    throw new ValidationError(
      scope,
      `'replicas' must be left out with 'autoscaling', got ${replicas}; set 'autoscaling.minReplicas' instead`,
    );
  if (autoscaling?.targetRequestsPerSec && !routes?.some(({ redirectTo }) => redirectTo === undefined))
    throw new ValidationError(
      scope,
      "'routes' must lead to the task for 'autoscaling.targetRequestsPerSec', as the routers count the requests, got none; " +
        "add a route, or use 'targetCpuPercent'",
    );
}

/** The number of replicas that always run. With `autoscaling`, the `replicas` of a complete task is the maximum. */
export function leastReplicas({ autoscaling, replicas }: Scaled): number {
  return (autoscaling ? autoscaling.minReplicas : replicas) ?? 1;
}
