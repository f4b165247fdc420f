/** The summary of each cluster in the comment `mesos` of a synthesized stack. */
import type { SharedWay, Way } from "./exposure";

/** Summary of a cluster and its tasks. */
export interface ClusterSummary {
  readonly name: string;
  /** Whether its machines are made elsewhere. */
  readonly isImported: boolean;
  /** Number of masters. */
  readonly masters: number;
  /** Set if all masters are agents too. `agents` then leaves them out. */
  readonly mastersRunTasks?: boolean;
  /** Agents without a group, then each group. Counts may be unknown. */
  readonly agents: readonly AgentSummary[];
  readonly tasks: readonly TaskSummary[];
  /** The table of exposure, for the tasks of this stack. */
  readonly ways: readonly Way[];
  readonly sharedWays: readonly SharedWay[];
  /** TCP ports of the masters that no task reaches. Absent unless masters run tasks. */
  readonly closedPorts?: readonly number[];
  /** Set if it is on hosts of your own, which have no security groups. */
  readonly hasOwnHosts?: true;
}

/** Agents of the same kind. */
export interface AgentSummary {
  /** Absent for the agents that every cluster has. */
  readonly group?: string;
  readonly count?: number;
  /** Greatest number, if AWS changes it. `count` is the least then. */
  readonly maxCount?: number;
}

/** A task, with what connects it to others. */
export interface TaskSummary {
  readonly name: string;
  /** Absent if it has none. */
  readonly application?: string;
  /** Number of replicas. */
  readonly copies: number;
  /** Group of agents that runs it. */
  readonly group?: string;
  readonly hostPorts: readonly number[];
  /** Its TCP ports, with `hostPorts`. */
  readonly ports: readonly number[];
  readonly links: readonly { readonly task: string; readonly port: number }[];
  /** Host names and paths of its routes. Absent if it has none. */
  readonly routes?: readonly string[];
  /** Absent if it has none. */
  readonly publishedPorts?: readonly Forwarding[];
  /** Absent if it has none. */
  readonly volumes?: readonly { readonly name: string; readonly path: string; readonly subPath?: string }[];
}

/** A published port with its defaults, as the routers get it. */
export interface Forwarding {
  readonly port: number;
  /** `tcp` or `udp`. */
  readonly protocol: string;
  readonly taskPort: number;
  readonly cidrs: string[];
  readonly keepClientAddress?: boolean;
  /** The host names that a proxy is known to serve there. Commands print their URLs. */
  readonly hosts?: readonly string[];
}
