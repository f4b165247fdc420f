import type { Forwarding } from "../../lib/contracts/summary-format";
import { textTable } from "../terminal/text";

/** A published port as a router reports it. The fields have the same names in `status --json`. */
export interface PortState extends Pick<Forwarding, "port" | "protocol" | "taskPort" | "hosts"> {
  readonly task: string;
  readonly cidrs: readonly string[];
  /** Number of replicas that get new connections. */
  readonly copies: number;
}

/** Number of networks that are printed for a port. */
const SHOWN_NETWORKS = 3;

/** Each published port once. */
export function portStates(reports: readonly { readonly ports?: readonly PortState[] }[]): PortState[] {
  const all = reports.flatMap(({ ports = [] }) => ports);
  return [...new Map(all.map((state) => [`${state.protocol} ${state.port}`, state])).values()];
}

/** Table of published ports for people; no lines if there are none. */
export function portTable(ports: readonly PortState[]): string[] {
  if (ports.length === 0) return [];
  const rows = ports.map(({ protocol, port, task, taskPort, copies, cidrs }) => [
    ...[`${protocol} ${port}`, `${task}:${taskPort}`, String(copies)],
    networksText(cidrs),
  ]);
  return textTable(["published port", "task", "replicas", "open to"], rows);
}

/** The first networks of a list, and the number of the others. */
export function networksText(cidrs: readonly string[]): string {
  const more = cidrs.length - SHOWN_NETWORKS;
  return cidrs.slice(0, SHOWN_NETWORKS).join(" ") + (more > 0 ? ` and ${more} more` : "");
}
