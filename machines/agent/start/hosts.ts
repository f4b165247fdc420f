/** The host name of a container, and its `/etc/hosts`. */
import type { Identity } from "../../../lib/contracts/container-spec";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { TaskId } from "../../runtime/model/ids";

type Replica = Pick<TaskId, "service" | "number">;

/** A name with its number must fit into a label of DNS. */
const LONGEST_NAME = 58;

/**
 * All replicas share one definition, so Mesos has given them the same name.
 *
 * @returns the host name first, and then the replica's other names
 */
export function replicaNames(given: string, { service, number }: Replica, identity: Identity): string[] {
  const { containerName = service, numberedFrom = Infinity } = identity;
  const hostName = number >= numberedFrom ? `${service.slice(0, LONGEST_NAME)}-${number}` : given;
  return [...new Set([hostName, given, `${containerName}-${number}`])];
}

/** Replaces a name in the lines that begin with it. */
export function renamed(hosts: string, given: string, names: readonly string[]): string {
  const lines = linesOf(hosts).map((line) => {
    const [address, first, ...others] = fieldsOf(line);
    return first === given ? [address, ...names, ...others].join(" ") : line;
  });
  return textOf(lines);
}

export function withExtraHosts(hosts: string, extraHosts: Readonly<Record<string, string>>): string {
  return textOf([
    ...linesOf(hosts),
    ...Object.entries(extraHosts).flatMap(([name, addresses]) =>
      addresses.split(",").map((address) => `${address} ${name}`),
    ),
  ]);
}

/** Programs bind to their own name, so for them it must not be the fixed address of their service. */
export function withOwnAddress(hosts: string, service: string, address: string): string {
  // If two lines had the host name, `hostname -i` would print the address twice.
  const isListed = linesOf(hosts)
    .map(fieldsOf)
    .some(([first, ...names]) => first === address && names.includes(service));
  const line = [address, ...(isListed ? [] : [service]), `${service}.${TASK_DOMAIN}`].join(" ");
  return textOf([...linesOf(hosts), line]);
}

function linesOf(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

function fieldsOf(line: string): string[] {
  return line.trim().split(/\s+/);
}
