import * as fs from "node:fs";
import * as path from "node:path";
import {
  type Agent,
  type ClusterState,
  knownAgents,
  type RecoveredAgent,
} from "../../../../mesos/cluster-state";

/** Whether a master's replica of the registry may take part in decisions. */
export type ReplicaStatus = "EMPTY" | "VOTING";

/**
 * Next status of a replica, given the status of all present replicas (including this one). An empty replica may vote once a quorum of
 * replicas votes. If the registry is new, it may vote once 2 × quorum - 1 empty replicas are present. That is the largest number of
 * masters, as more could form two quorums.
 */
export function nextStatus(own: ReplicaStatus, all: readonly ReplicaStatus[], quorum: number): ReplicaStatus {
  if (own === "VOTING") return own;
  const voting = all.filter((status) => status === "VOTING").length;
  const empty = all.length - voting;
  return voting >= quorum || empty >= 2 * quorum - 1 ? "VOTING" : "EMPTY";
}

/**
 * The newest of each replica's ZooKeeper nodes, which are named `ADDRESS_SEQUENCE`. A restarted master has two until its old
 * session expires, and Mesos counts it once: https://github.com/apache/mesos/blob/1.11.0/src/log/network.hpp
 */
export function newestNodes(names: readonly string[]): string[] {
  return [...new Map([...names].sort().map((name) => [name.split("_")[0], name])).values()];
}

/** An agent's entry in the registry. */
export type RegisteredAgent = Pick<
  Agent,
  "id" | "address" | "total" | "attributes" | "deactivated" | "draining"
>;

/** The registry's entries for the agents of a cluster. */
export function registeredAgents(state: ClusterState): readonly RegisteredAgent[] {
  return knownAgents(state).map(({ id, address, total, attributes, deactivated, draining }) => ({
    id,
    address,
    total,
    attributes,
    deactivated,
    draining,
  }));
}

/**
 * Address of an agent that is known only from the registry. It matches no other agent, so only one that registers with the same
 * id replaces it.
 */
const NOWHERE = "";

/** An agent that a leader knows only from the registry, until the agent registers again. */
export function awaitedAgent(agent: RegisteredAgent, at: number): RecoveredAgent {
  return { agent: { ...agent, machine: NOWHERE, registeredAt: at, downSince: at }, frameworks: [] };
}

/** Whether a leader can read the registry. */
export function isReadable(all: readonly ReplicaStatus[], quorum: number): boolean {
  return all.filter((status) => status === "VOTING").length >= quorum;
}

/** A master's replica of the registry in its work directory. It only records whether it was ever filled. */
export class Replica {
  private readonly file: string;

  constructor(workDir: string) {
    const directory = path.join(workDir, "replicated_log");
    fs.mkdirSync(directory, { recursive: true });
    this.file = path.join(directory, "CURRENT");
  }

  public get status(): ReplicaStatus {
    return fs.existsSync(this.file) ? "VOTING" : "EMPTY";
  }

  /** Marks it as filled. */
  public fill(): void {
    fs.writeFileSync(this.file, "VOTING\n");
  }
}
