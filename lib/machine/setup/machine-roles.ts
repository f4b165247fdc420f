import type { Role } from "../../contracts/ports";

/** A role of a machine in its cluster. */
export type NodeRole = "master" | "agent";

/** The roles of a machine: one, or a set. */
export type NodeRoles = NodeRole | readonly NodeRole[];

/** The roles as a list in which the master comes first, so that equal sets give equal files. */
export function listOfRoles(roles: NodeRoles): NodeRole[] {
  return (["master", "agent"] as const).filter((role) => [roles].flat().includes(role));
}

/** The roles that a machine has, by the lists of its cluster. */
export function rolesOf<Host>(host: Host, cluster: Readonly<Record<Role, readonly Host[]>>): NodeRole[] {
  return (["master", "agent"] as const).filter((role) => cluster[`${role}s`].includes(host));
}

/** The roles as the start of a construct id: `Master`, `Agent` or `MasterAgent`. */
export function idOfRoles(roles: NodeRoles): string {
  return listOfRoles(roles)
    .map((role) => (role === "master" ? "Master" : "Agent"))
    .join("");
}

/** Each machine of a cluster once, masters first. */
export function nodesOf<Host>({ masters, agents }: Readonly<Record<Role, readonly Host[]>>): Host[] {
  return [...new Set([...masters, ...agents])];
}
