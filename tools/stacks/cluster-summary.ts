import type * as format from "../../lib/contracts/summary-format";
import type { Template } from "./template";

/** Agents of the same kind. */
export type AgentKind = format.AgentSummary;

/** A task of a cluster. Stacks of earlier releases may have only its name and its number of replicas. */
export type Task = Pick<format.TaskSummary, "name" | "copies"> & Partial<format.TaskSummary>;

/** A summary after the synth, where a list of networks may be a Terraform expression. */
export interface ClusterSummary extends Omit<format.ClusterSummary, "tasks" | "routerCidrs" | "open"> {
  readonly tasks?: readonly Task[];
  readonly routerCidrs?: unknown;
  readonly open?: readonly { readonly port: number; readonly cidrs: unknown }[];
}

/** The clusters that a stack creates or imports, by the paths of their constructs. */
export function clusterSummaries(template: Template): [path: string, summary: ClusterSummary][] {
  return Object.entries((template["//"]?.mesos ?? {}) as Readonly<Record<string, ClusterSummary>>);
}
