/** A copy of `lib/mesos/workloads/task-definitions/policy-advice.ts`, as the tools are installed without the library. A test compares the two. */
import type * as original from "../../../lib/contracts/policy-advice";
import type { Access, Policy } from "../../../lib/contracts/policy-format";

/** The TCP ports of machines that a value of `clusterAccess` opens, apart from the one that opens all. */
export const ACCESS_PORTS = { routes: [80, 443], metrics: [6781] };

/** The least `clusterAccess` that opens a port of the machines. */
export const accessFor: typeof original.accessFor = (port) =>
  (["routes", "metrics"] as const).find((access) => ACCESS_PORTS[access].includes(port)) ?? "machines";

/** Whether a task's `clusterAccess` opens a port of the machines. */
export const hasAccess: typeof original.hasAccess = ({ access = [] }, port) =>
  access.includes("machines") || access.includes(accessFor(port));

/** The outcome of a connection between two tasks that have no link and share no network. */
export const outcomeOf: typeof original.outcomeOf = (from, to, hostPort) => {
  const isOfCluster = hostPort === undefined ? to.isInternal === true : !hasAccess(from, hostPort);
  const modes = [to.mode, isOfCluster ? from.mode : undefined];
  if (modes.includes("enforce")) return "dropped";
  return modes.includes("report") ? "reported" : "allowed";
};

/** How to declare a link. */
export const linkAdvice: typeof original.linkAdvice = (from, to, link) => {
  const isElsewhere = from.stack !== undefined && to.stack !== undefined && from.stack !== to.stack;
  const more = `${link.protocol === "udp" ? ", protocol: PortProtocol.UDP" : ""}${isElsewhere ? ", inOtherStack: true" : ""}`;
  const advice = addition(from, "links", `{ taskName: "${link.to}", port: ${link.port ?? "PORT"}${more} }`);
  const [own, other] = [from, to].map(({ origin }) => origin?.composeName);
  const [application, others] = [from, to].map(({ networks }) => networks?.[0]?.split("/")[0]);
  if (own === undefined || other === undefined || application !== others) return advice;
  return `put ${own} and ${other} on the same network in the Compose file, or ${advice}`;
};

/** How to declare access to the machines. */
export function accessAdvice(from: Policy, access: Access): string {
  return addition(from, "clusterAccess", `ClusterAccess.${access.toUpperCase()}`);
}

function addition({ origin }: Policy, property: string, value: string): string {
  if (origin === undefined) return `add to its ${property}: ${value}`;
  const advice = `add to ${property} in ${origin.place}: ${value}`;
  return origin.alternative === undefined ? advice : `${origin.alternative}, or ${advice}`;
}
