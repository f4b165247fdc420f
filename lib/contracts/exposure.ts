/** The table of exposure: each way from outside a cluster to a port of a task. A stack's summary has it for each cluster. */
import { bitsOf, commonNetworks } from "./networks";

/** All addresses of both families. */
export const EVERYONE: readonly string[] = ["0.0.0.0/0", "::/0"];

/** No client has this address. */
export const NOBODY = "0.0.0.0/32";

/** Stands for networks that only the deploy of another stack knows. */
export const UNKNOWN_NETWORKS = "networks that another stack sets";

/** Clients that may connect to a port of the cluster. */
export interface Ingress {
  /** An entry that is no network is a Terraform value with one or more, separated by commas, or `UNKNOWN_NETWORKS`. */
  readonly cidrs: readonly string[];
  /** Absent if the cluster's firewall admits them to the agents. A security group has no `cidrs`. */
  readonly via?: "load balancer" | "trusted proxy" | "security group" | "no firewall";
  /** The construct path of the load balancer, or the id of the rule for the security group. */
  readonly name?: string;
}

/** The requests that a route takes. */
export interface Requests {
  /** In lower case. Absent for all names without a route of their own. */
  readonly host?: string;
  /** As the routers compare it: empty for all paths. It may be a secret. */
  readonly path: string;
  /** Absent if the path is compared by whole names. */
  readonly pathMatch?: "prefix" | "exact";
  /** The task gets it in place of `path`. */
  readonly taskPath?: string;
}

/** The checks that a request must pass. */
export interface Guards {
  readonly hasPassword?: true;
  /** The only networks whose visitors pass, as in `Ingress`: the route's own, or else `router.routeCidrs`. */
  readonly cidrs?: readonly string[];
  /** A limit without a path or methods counts all. */
  readonly limits?: readonly { readonly path?: string; readonly methods?: readonly string[] }[];
  /** Set if a proxy of a Compose file may have a login or rules on addresses that we cannot read. */
  readonly hasUnreadRules?: true;
}

/** Whether there is any check to pass. */
export function hasGuards(guards: Guards): boolean {
  return Object.keys(guards).length > 0;
}

/** One way from outside to a port of a task. */
export interface Way {
  /** A `proxy` way leads through a route or a published port to a proxy of a Compose file, which passes requests on to the task. */
  readonly kind: "route" | "published port" | "host port" | "proxy";
  readonly task: string;
  /** `tcp` or `udp`. */
  readonly protocol: string;
  readonly taskPort: number;
  /** The port to which clients connect. A route has none, because it is served on 80 and 443. */
  readonly port?: number;
  /** Only present if it begins with a route. */
  readonly requests?: Requests;
  /** The name of the proxy's task. */
  readonly proxy?: string;
  /** Absent if the stack does not know the cluster's firewall. Empty if that keeps the port closed. */
  readonly ingress?: readonly Ingress[];
  readonly guards: Guards;
}

/** A way into a cluster that the tasks of all its stacks can use. Only the stack that creates the cluster knows these. */
export interface SharedWay {
  /** `routers` are ports 80 and 443, and `route` is each route there that has no `cidrs` of its own. */
  readonly kind: "routers" | "route" | "host port";
  /** Of a host port. Absent for all of them, on hosts without a firewall. */
  readonly port?: number;
  readonly ingress: readonly Ingress[];
  readonly guards: Guards;
}

/** A way of any stack, with the firewall as the stack that creates the cluster knows it. */
export function withIngress(way: Way, shared: readonly SharedWay[]): Way {
  if (way.requests === undefined && way.ingress !== undefined) return way;
  const found = shared.find(({ kind, port = way.port }) =>
    way.requests ? kind === "routers" : kind === "host port" && port === way.port,
  );
  return { ...way, ingress: found?.ingress ?? [] };
}

/** The networks that a route's `cidrs` admit. There, `0.0.0.0/0` also stands for IPv6, unless the list has an IPv6 network. */
export function admittedBy(cidrs: readonly string[] = EVERYONE): readonly string[] {
  return cidrs.includes("0.0.0.0/0") && !cidrs.some((one) => one.includes(":")) ? EVERYONE : cidrs;
}

/**
 * The networks whose requests reach the task by a way, if they pass its password and limits. Where Terraform values keep the result
 * open, it names more networks rather than fewer.
 */
export function visitorsOf({ ingress, guards }: Pick<Way, "ingress" | "guards">): string[] {
  const [outer, inner] = [ingress?.flatMap(({ cidrs }) => cidrs) ?? EVERYONE, admittedBy(guards.cidrs)];
  const unknown = (list: readonly string[]): string[] => list.filter((one) => bitsOf(one) === undefined);
  if (outer.length === 0) return [];
  if (unknown(outer).length > 0 && !inner.includes("0.0.0.0/0")) return [...inner];
  return [...new Set([...commonNetworks(outer, inner), ...unknown(outer), ...unknown(inner)])];
}
