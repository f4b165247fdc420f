/** The tables of the topic `routes`. Their lines are those of the shared files, which the router's `lib/router.sh` describes. */
import type { Rows, Table } from "../feed/table";
import { groupBy } from "../model/view";

/** The line of each service in the file `routes`. */
export const ROUTES: Table<string> = "routes";
/** The lines of each service in the file `copies`. */
export const REPLICAS: Table<string> = "replicas";
/** The line of each host name in the file `certificates`. */
export const CERTIFICATES: Table<string> = "certificates";

/** While a service restarts on purpose, its requests wait for a replica that listens. */
export interface Hold {
  /** Each restart has another one. */
  readonly id: string;
  /** The time limit, from when a router first sees this id. */
  readonly seconds: number;
}

/** By service. No shared file has them. */
export const HOLDS: Table<Hold> = "holds";

/** The lines of a shared file, by their first word. */
export function rowsOfLines(text: string): Rows<string> {
  const groups = groupBy(text.match(/[^\n]+/g) ?? [], (line) => line.split(" ", 1)[0] as string);
  return new Map([...groups].map(([key, lines]) => [key, lines.join("\n")]));
}
