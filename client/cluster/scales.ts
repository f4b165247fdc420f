import type { Scale } from "../../lib/contracts/scale-format";
import type { LoadPolicy } from "../../lib/contracts/task-spec";
import { plural } from "../../lib/contracts/plural";

/** Like `scales by load between 1 and 4 replicas (target: 70 % CPU)`. */
export function policyText({ minReplicas, cpuPercent, requestsPerSec }: LoadPolicy, most: number): string {
  const targets = [
    cpuPercent && `${cpuPercent} % CPU`,
    requestsPerSec && `${plural(requestsPerSec, "request")} a second`,
  ];
  return `scales by load between ${minReplicas} and ${plural(most, "replica")} (target: ${targets.filter(Boolean).join(" and ")})`;
}

/** A line of `status` for each service whose number of replicas is not simply that of the code. */
export function scaleRemarks(all: readonly { readonly service: string; readonly scale?: Scale }[]): string[] {
  return [...new Map(all.map(({ service, scale }) => [service, scale]))].flatMap(([service, scale]) => {
    if (scale === undefined) return [];
    const { replicas, declared, policy } = scale;
    if (policy !== undefined) return `${service} ${policyText(policy, declared)}, and has ${replicas} now`;
    if (replicas === declared) return [];
    return `${service} was scaled to ${plural(replicas, "replica")} by hand; the next deploy returns to ${declared}, unless you change the code`;
  });
}
