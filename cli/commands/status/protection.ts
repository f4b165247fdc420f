import type { ReplicaStatus } from "../../../client/cluster/replicas";

/** Number of services that the line names in each group. */
const MOST_NAMES = 8;

/** A line on the protection of the services, unless none has any, and one for each connection that was refused. */
export function protectionRemarks(replicas: readonly ReplicaStatus[]): string[] {
  const modes = new Map(replicas.map(({ service, protection }) => [service, protection]));
  const having = (mode?: string) => [...modes.keys()].filter((name) => modes.get(name) === mode).sort();
  const parts = [
    `protected services: ${having("enforce").length} of ${modes.size}`,
    ...named("only reporting", having("report")),
    ...named("not protected", having(undefined)),
  ];
  return [
    ...(having(undefined).length === modes.size ? [] : [parts.join("; ")]),
    ...replicas.flatMap(({ refused = [] }) => refused),
  ];
}

function named(heading: string, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const rest = names.length > MOST_NAMES ? ` and ${names.length - MOST_NAMES} more (see --json)` : "";
  return [`${heading}: ${names.slice(0, MOST_NAMES).join(", ")}${rest}`];
}
