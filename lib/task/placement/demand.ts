import type { MachineSize } from "../../machine/instance-type";

/** Resources that a task needs on the agents: CPUs and memory for each replica, and ports. */
export interface Demand {
  readonly taskName: string;
  readonly cpus: number;
  readonly memoryMiB: number;
  readonly hostPorts: readonly number[];
  readonly spread: boolean;
  readonly agentGroup?: string;
  /** Path of its construct. */
  readonly path: string;
  /** Number of replicas that run. */
  readonly replicas: number;
  /** Present if it scales by load. `replicas` is the maximum then, unless `isLeast` is set. */
  readonly autoscaling?: { readonly minReplicas?: number };
  readonly isLeast?: boolean;
  /** Whether an update starts a new replica before it ends an old one. */
  readonly startsFirst: boolean;
  /** The agent with its volumes, if it has any. */
  readonly agent?: string;
}

/**
 * CPUs and memory that Mesos adds to each task for its executor. Offers do not count them.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/slave.cpp
 */
export const EXECUTOR: MachineSize = { cpus: 0.1, memoryMiB: 32 };

/** An amount in thousandths, the precision of Mesos, as a whole number: sums of fractions are not exact. */
export function thousandths(amount: number): number {
  return Math.round(amount * 1000);
}

/** The resources that a replica needs of an agent, each with the property that sets it and its unit in messages. */
export const DIMENSIONS = [
  { property: "cpus", unit: "cpus" },
  { property: "memoryMiB", unit: "MiB" },
] as const;

/** The property that sets its `replicas`, for messages. */
export function replicasProperty({ autoscaling, isLeast }: Pick<Demand, "autoscaling" | "isLeast">): string {
  return autoscaling ? `autoscaling.${isLeast ? "min" : "max"}Replicas` : "replicas";
}
