/** Decides whether an undeclared connection passes, and says how to declare it. */
import { METRICS_PORT, ROUTER_PORTS } from "./ports";
import type { Access, Policy, PolicyLink } from "./policy-format";

/** `reported` connections pass, but `status` and `events` show them. */
export type Outcome = "allowed" | "reported" | "dropped";

/** The TCP ports of machines that a value of `clusterAccess` opens, apart from the one that opens all. */
export const ACCESS_PORTS = { routes: ROUTER_PORTS.map(({ port }): number => port), metrics: [METRICS_PORT] };

/** The least `clusterAccess` that opens a port of the machines. */
export function accessFor(port: number): Access {
  if (port === METRICS_PORT) return "metrics";
  return ACCESS_PORTS.routes.includes(port) ? "routes" : "machines";
}

/** Whether a task's `clusterAccess` opens a port of the machines. */
export function hasAccess({ access = [] }: Policy, port: number): boolean {
  return access.includes("machines") || access.includes(accessFor(port));
}

/**
 * The outcome of a connection between two tasks that have no link and share no network.
 *
 * @param hostPort the port, if the other task listens on its agent's network
 */
export function outcomeOf(from: Policy, to: Policy, hostPort?: number): Outcome {
  const isOfCluster = hostPort === undefined ? to.isInternal === true : !hasAccess(from, hostPort);
  const modes = [to.mode, isOfCluster ? from.mode : undefined];
  if (modes.includes("enforce")) return "dropped";
  return modes.includes("report") ? "reported" : "allowed";
}

/** Such as `add to its links: { taskName: "db", port: 5432 }`, or what the user of the construct that declares the task can do. */
export function linkAdvice(
  from: Policy,
  to: Policy,
  link: Omit<PolicyLink, "port"> & { readonly port?: number },
): string {
  const isElsewhere = from.stack !== undefined && to.stack !== undefined && from.stack !== to.stack;
  const more = `${link.protocol === "udp" ? ", protocol: PortProtocol.UDP" : ""}${isElsewhere ? ", inOtherStack: true" : ""}`;
  const advice = addition(from, "links", `{ taskName: "${link.to}", port: ${link.port ?? "PORT"}${more} }`);
  const [own, other] = [from, to].map(({ origin }) => origin?.composeName);
  const [application, others] = [from, to].map(({ networks }) => networks?.[0]?.split("/")[0]);
  if (own === undefined || other === undefined || application !== others) return advice;
  return `put ${own} and ${other} on the same network in the Compose file, or ${advice}`;
}

/** Such as `add to its clusterAccess: ClusterAccess.ROUTES`. */
export function accessAdvice(from: Policy, access: Access): string {
  return addition(from, "clusterAccess", `ClusterAccess.${access.toUpperCase()}`);
}

function addition({ origin }: Policy, property: string, value: string): string {
  if (origin === undefined) return `add to its ${property}: ${value}`;
  const advice = `add to ${property} in ${origin.place}: ${value}`;
  return origin.alternative === undefined ? advice : `${origin.alternative}, or ${advice}`;
}
