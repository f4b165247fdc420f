import type { Template } from "./template";

/** Agents of the same kind. */
export interface AgentKind {
  readonly group?: string;
  readonly count?: number;
  /** Greatest number, if AWS changes it. */
  readonly maxCount?: number;
}

/** A task of a cluster. */
export interface Task {
  readonly name: string;
  readonly application?: string;
  /** Number of replicas. Synthesized stacks of all releases use this name. */
  readonly copies: number;
  /** Group of agents that runs it. */
  readonly group?: string;
  readonly hostPorts?: readonly number[];
  /** Its TCP ports, with `hostPorts`. Absent in stacks of earlier releases. */
  readonly ports?: readonly number[];
  /** Host names and paths at which the routers serve it. */
  readonly routes?: readonly string[];
  readonly publishedPorts?: readonly {
    readonly port: number;
    /** `tcp` or `udp`. */
    readonly protocol: string;
    readonly cidrs: readonly string[];
  }[];
  readonly volumes?: readonly { readonly name: string; readonly path: string }[];
  readonly links?: readonly { readonly task: string; readonly port: number }[];
}

/** A cluster with its tasks, as the library summarizes them in a comment of the synthesized stack. */
export interface ClusterSummary {
  readonly name: string;
  /** Whether its machines are made elsewhere. */
  readonly isImported: boolean;
  readonly masters: number;
  /** Set if all masters are agents too. `agents` then leaves them out. */
  readonly mastersRunTasks?: boolean;
  /** Agents without a group, then each group. */
  readonly agents: readonly AgentKind[];
  readonly tasks?: readonly Task[];
  /** Its `defaultsVersion` and the newest one. Absent if they are the same. */
  readonly olderDefaults?: { readonly used: number; readonly newest: number };
  /** TCP ports of the masters that no task reaches. Absent unless masters run tasks. */
  readonly closedPorts?: readonly number[];
  /** Its `router.cidrs`. Absent behind a `LoadBalancer`, which has its own. */
  readonly routerCidrs?: unknown;
  /** Set for hosts with `firewall: false`. */
  readonly lacksFirewall?: boolean;
  /** Ports of the agents that are open to networks, if no security group lists them. */
  readonly open?: readonly { readonly port: number; readonly cidrs: unknown }[];
}

/** The clusters that a stack creates or imports, by the paths of their constructs. */
export function clusterSummaries(template: Template): [path: string, summary: ClusterSummary][] {
  return Object.entries((template["//"]?.mesos ?? {}) as Readonly<Record<string, ClusterSummary>>);
}
