/** The tables of the topic `network`. They hold facts, as the names and rules that agents derive would be several times as long. */
import type { Policy } from "../../../lib/contracts/policy-format";
import type { DiscoveryPort } from "../model/mesos-json";
import type { Table } from "./table";

export interface NamedTask {
  readonly id: string;
  /** Its name for service discovery if it has one, and otherwise its own. */
  readonly name: string;
  /** The name of its framework. */
  readonly framework: string;
  /** The id of its agent. */
  readonly agent: string;
  readonly addresses: readonly string[];
  /** Ranges such as `[80-80, 31000-31001]`. */
  readonly hostPorts?: string;
  /** Only present if it has a name for service discovery. */
  readonly ports?: readonly DiscoveryPort[];
  /** The service or job of which it is a replica. */
  readonly service?: string;
  /** Its application and then its aliases, if it has an application. */
  readonly names?: readonly string[];
}

/** A process of Mesos. */
export type NamedProcess = { readonly host: string; readonly port?: number } & (
  | { readonly kind: "leader"; readonly lacksAgents: boolean }
  | { readonly kind: "agent" }
  | { readonly kind: "framework"; readonly name: string }
);

export interface Application {
  /** All its aliases, even those that no task has now. */
  readonly aliases: readonly string[];
  /** Its installed services, each followed by its aliases. */
  readonly services: readonly (readonly string[])[];
}

/** The running tasks of all frameworks. */
export const NAMED_TASKS: Table<NamedTask> = "named-tasks";

/** The leader by the key `leader`, and agents and frameworks by their ids. */
export const NAMED_PROCESSES: Table<NamedProcess> = "named-processes";

/** By name. */
export const APPLICATIONS: Table<Application> = "applications";

export interface ServiceAddress {
  /** In `ADDRESS_RANGE`. It never changes. */
  readonly address: string;
  /** The addresses of the replicas that get new connections. */
  readonly targets: readonly string[];
  /** Those of the other replicas that run. They keep the connections and the flows of UDP that they have. */
  readonly draining?: readonly string[];
  /** Those of the replicas that have been told to end. They keep only their open connections of TCP. */
  readonly stopping?: readonly string[];
}

/** By the name of each service that has a fixed address, even while it has no replica. */
export const ADDRESSES: Table<ServiceAddress> = "addresses";

/** A container that has an address. */
export interface Member {
  readonly container: string;
  /** The name of its service or job; `VISITOR` for a task that has neither. */
  readonly service: string;
  /** The address of its agent. */
  readonly agent: string;
  /** On its agent's network, that of the agent. */
  readonly address: string;
  readonly startedAt: number;
  /** The ports that the routers connect to. */
  readonly routed?: readonly number[];
  readonly hostPorts?: readonly number[];
  /** The services that a visitor may reach, or `*`. */
  readonly visits?: readonly string[];
}

export const isOnHost = ({ agent, address }: Member): boolean => address === agent;

/** By the name of the service or job. */
export type Policies = ReadonlyMap<string, Policy>;

export const isAnyProtected = (policies: Policies): boolean =>
  [...policies.values()].some(({ mode }) => mode !== undefined);

/** All containers that have an address, by their ids. */
export const MEMBERS: Table<Member> = "members";
/** By the name of the service or job. */
export const POLICIES: Table<Policy> = "policies";
/** By the address of each agent. */
export const AGENTS: Table<true> = "agents";

/** Texts from Mesos become part of rules and of file names. */
export const isAddress = (text = ""): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(text);
