/** The tables of the topic `routes`. */
import type { Forwarding } from "../../../lib/contracts/summary-format";
import type { RouteSpec } from "../../../lib/contracts/task-spec";
import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { Rows, Table } from "./table";

/** The line `SERVICE JSON` of each service, with its `ServiceRoutes`. */
export const ROUTES: Table<string> = "routes";
/**
 * The lines of each service: `SERVICE ADDRESS PORTS REPLICA` for each replica that may get requests, or `SERVICE` alone if it only has
 * replicas that may not. `PORTS` has commas between those of its routes, or 0, and its published ones, like `tcp/5432`.
 */
export const REPLICAS: Table<string> = "replicas";
/** The line of each host name; see `router/certificates.ts`. */
export const CERTIFICATES: Table<string> = "certificates";

/** By the address of each replica: `REPLICA RELEASE COMMIT`, for the log of requests. What is unknown is `-`. */
export const SOURCES: Table<string> = "sources";
/** The blocks and the maintenance that were not ended, by their keys. */
export const TRAFFIC_RULES: Table<TrafficRule> = "traffic-rules";

/** While a service restarts on purpose, its requests wait for a replica that listens. */
export interface Hold {
  /** Each restart has another one. */
  readonly id: string;
  /** The time limit, from when a router first sees this id. */
  readonly seconds: number;
}

/** By service. */
export const HOLDS: Table<Hold> = "holds";

/** The new version of a service gets a share of its requests. Its replicas are not in `REPLICAS`. */
export interface CanaryShare {
  /** Its hash. */
  readonly version: string;
  readonly percent: number;
  /** Each is `ADDRESS:PORT`. */
  readonly targets: readonly string[];
}

/** By `SERVICE:PORT`, with the port of a route. */
export const CANARIES: Table<CanaryShare> = "canaries";

/** Lines by their first word. */
export function rowsOfLines(text: string): Rows<string> {
  const groups = Map.groupBy(text.match(/[^\n]+/g) ?? [], (line) => line.split(" ", 1)[0] as string);
  return new Map([...groups].map(([key, lines]) => [key, lines.join("\n")]));
}

export interface DeclaredRoute extends Pick<
  RouteSpec,
  | "taskPath"
  | "port"
  | "redirectTo"
  | "cidrs"
  | "hasDefaultCidrs"
  | "page"
  | "rateLimits"
  | "responseTimeoutSec"
  | "protocol"
  | "requestLog"
> {
  /** A name, `*.NAME`, or none for all others. */
  readonly host?: string;
  /** Empty for all paths. It has a final slash only with `pathMatch`. */
  readonly path: string;
  readonly environments?: RouteSpec["environments"];
  readonly pathMatch?: "prefix" | "exact";
  readonly redirects?: readonly { pattern: string; location: string; permanent?: boolean }[];
  readonly requestHeaders?: Readonly<Record<string, string>>;
  readonly responseHeaders?: Readonly<Record<string, string>>;
  readonly compress?: boolean;
  /** The lines of an htpasswd file, which count instead of `login`. */
  readonly users?: readonly (readonly [name: string, hash: string])[];
  /** SHA-256 of the credentials of basic authentication. */
  readonly login?: string;
  readonly certificate: "automatic" | "own" | "none";
  /** The chain and the key of your own certificate. */
  readonly pem?: string;
  readonly pemId?: string;
  /** Whether Let's Encrypt would accept the host name. */
  readonly isPublic?: boolean;
  /** Whether it only guards a part of another route until an update has succeeded. */
  readonly isInterim?: true;
}

export interface DeclaredPort extends Omit<Forwarding, "cidrs" | "hosts"> {
  readonly cidrs: readonly string[];
}

/** The JSON in a line of `ROUTES`. */
export interface ServiceRoutes {
  /** The declared number of replicas. */
  readonly copies: number;
  readonly routes: readonly DeclaredRoute[];
  readonly ports?: readonly DeclaredPort[];
  /** As in `Routing`. */
  readonly upstreams?: readonly string[];
}
