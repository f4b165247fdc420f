import type * as format from "../../lib/contracts/summary-format";
import type { Template } from "./template";

/** A summary after the synth, where a list of networks may be a Terraform expression. */
export interface ClusterSummary extends Omit<format.ClusterSummary, "routerCidrs" | "open"> {
  readonly routerCidrs?: unknown;
  readonly open?: readonly { readonly port: number; readonly cidrs: unknown }[];
}

/** The clusters that a stack creates or imports, by the paths of their constructs. */
export function clusterSummaries(template: Template): [path: string, summary: ClusterSummary][] {
  return Object.entries((template["//"]?.mesos ?? {}) as Readonly<Record<string, ClusterSummary>>);
}
