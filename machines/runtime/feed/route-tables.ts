/** The tables of the topic `routes`. */
import { groupBy } from "../model/view";
import type { Rows, Table } from "./table";

/** The line `SERVICE JSON` of each service; see `machines/agent/routes/routes.ts`. */
export const ROUTES: Table<string> = "routes";
/**
 * The lines of each service: `SERVICE ADDRESS PORTS REPLICA` for each replica that may get requests, or `SERVICE` alone if it only has
 * replicas that may not. `PORTS` has commas between those of its routes, or 0, and its published ones, like `tcp/5432`.
 */
export const REPLICAS: Table<string> = "replicas";
/** The line of each host name; see `router/certificates.ts`. */
export const CERTIFICATES: Table<string> = "certificates";

/** While a service restarts on purpose, its requests wait for a replica that listens. */
export interface Hold {
  /** Each restart has another one. */
  readonly id: string;
  /** The time limit, from when a router first sees this id. */
  readonly seconds: number;
}

/** By service. */
export const HOLDS: Table<Hold> = "holds";

/** Lines by their first word. */
export function rowsOfLines(text: string): Rows<string> {
  const groups = groupBy(text.match(/[^\n]+/g) ?? [], (line) => line.split(" ", 1)[0] as string);
  return new Map([...groups].map(([key, lines]) => [key, lines.join("\n")]));
}
