import type { PlannedStack } from "../stack-runner";

/** A plan in the terms of a cluster. `diff --json` prints it. */
export interface Summary {
  /** Addresses of the resources that change. */
  readonly resources: readonly string[];
}

/** Finds out what a plan means for a cluster. */
export function summarize({ plan }: PlannedStack): Summary {
  const changes = (plan?.resource_changes ?? []).filter(({ change }) => change.actions[0] !== "no-op");
  return { resources: changes.map(({ address }) => address) };
}

/** Formats a summary for people. */
export function summaryLines(stack: string, { resources }: Summary): string[] {
  return [`${stack}: ${resources.length === 0 ? "no changes" : `${resources.length} resources change`}`];
}
