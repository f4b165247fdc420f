import type { Table } from "../feed/table";

export interface ServiceAddress {
  /** In 240.0.0.0/4. It never changes. */
  readonly address: string;
  /** The addresses of the replicas that get new connections. */
  readonly targets: readonly string[];
}

/** By the name of each service that has a fixed address, even while it has no replica. */
export const ADDRESSES: Table<ServiceAddress> = "addresses";
