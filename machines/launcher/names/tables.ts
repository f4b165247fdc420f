/** The tables from which agents make names. They hold facts, as the records would be several times as long. */
import type { Table } from "../feed/table";

export interface DiscoveryPort {
  readonly number: number;
  readonly protocol?: string;
  readonly name?: string;
}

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
