import * as fs from "node:fs";
import * as path from "node:path";
import {
  type Agent,
  type ClusterState,
  knownAgents,
  type RecoveredAgent,
} from "../../../../mesos/cluster-state";

/** Whether a master's replica of the registry may take part in decisions. */
export type ReplicaStatus = "EMPTY" | "STARTING" | "VOTING";

/**
 * Next status of a replica, given the status of all present replicas (including this one). It may vote once a quorum votes.
 *
 * A new registry needs all 2 × quorum - 1 replicas, and none votes until all are starting. Otherwise the others would take the first
 * voter for the rest of an old registry, and wait for a quorum forever: https://github.com/apache/mesos/blob/1.11.0/src/log/recover.cpp
 */
export function nextStatus(own: ReplicaStatus, all: readonly ReplicaStatus[], quorum: number): ReplicaStatus {
  if (own === "VOTING" || isReadable(all, quorum)) return "VOTING";
  const areAll = (...statuses: ReplicaStatus[]): boolean =>
    all.filter((status) => statuses.includes(status)).length >= 2 * quorum - 1;
  if (own === "EMPTY") return areAll("EMPTY", "STARTING") ? "STARTING" : own;
  return areAll("STARTING", "VOTING") ? "VOTING" : own;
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

/** A master's replica of the registry in its work directory. It only records its status. */
export class Replica {
  private readonly file: string;

  constructor(workDir: string) {
    const directory = path.join(workDir, "replicated_log");
    fs.mkdirSync(directory, { recursive: true });
    this.file = path.join(directory, "CURRENT");
  }

  public get status(): ReplicaStatus {
    if (!fs.existsSync(this.file)) return "EMPTY";
    return fs.readFileSync(this.file, "utf8") === "STARTING\n" ? "STARTING" : "VOTING";
  }

  /** Makes the next transition of `nextStatus` if it can, and returns whether it has. */
  public advance(all: readonly ReplicaStatus[], quorum: number): boolean {
    const next = nextStatus(this.status, all, quorum);
    if (next === this.status) return false;
    fs.writeFileSync(this.file, `${next}\n`);
    return true;
  }
}
