import type { Table } from "../feed/table";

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
