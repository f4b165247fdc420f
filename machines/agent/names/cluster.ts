import type { NamedProcess, NamedTask } from "../../runtime/feed/network-tables";
import type { Rows } from "../../runtime/feed/table";

/** Everything in Mesos that has a name. */
export interface Cluster {
  readonly tasks: Rows<NamedTask>;
  readonly processes: Rows<NamedProcess>;
}

/** The fixed addresses, by service. */
export type Fixed = ReadonlyMap<string, string>;

export function lacksAgents({ processes }: Cluster): boolean {
  const leader = processes.get("leader");
  return leader?.kind === "leader" && leader.lacksAgents;
}

/** Adds the agents that have not registered with a new leader yet, and their tasks and frameworks, which it does not know. */
export function withLacking(now: Cluster, before: Cluster | undefined): Cluster {
  if (before === undefined || !lacksAgents(now)) return now;
  const unknown = [...before.tasks].filter(([, { agent }]) => !now.processes.has(agent));
  return {
    tasks: new Map([...unknown, ...now.tasks]),
    processes: new Map([...before.processes, ...now.processes]),
  };
}
