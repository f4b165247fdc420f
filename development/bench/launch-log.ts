import type { CdktfLine } from "./cdktf-line";

/** An event in the output of a deploy. */
export interface LogEntry {
  /** Seconds since the deploy began. */
  readonly at: number;
  /** Number of SSH connections opened until then. */
  readonly connections: number;
  readonly event: CdktfLine;
}

/**
 * Time and connections of the last stack, from the end of the previous apply to the end of its own.
 *
 * @throws Error if there were fewer than two applies
 */
export function lastStack(log: readonly LogEntry[]): { seconds: number; connections: number } {
  const ends = log.filter(({ event }) => event.kind === "applied");
  const [before, last] = ends.slice(-2);
  if (before === undefined || last === undefined) {
    throw new Error(`a deploy of two stacks must end two applies, got ${ends.length}`);
  }
  return { seconds: last.at - before.at, connections: last.connections - before.connections };
}

/** Seconds from the definition of each service of Sock Shop until it has run for a while, by the name of the service. */
export function serviceSeconds(log: readonly LogEntry[]): Record<string, number> {
  const created = log.flatMap(({ at, event }) => {
    if (event.kind !== "ended" || event.action !== "create") return [];
    const service = /^SockShop\/(\w+)\/Resource$/.exec(event.resource)?.[1];
    const begun = log.find(({ event: other }) => isBegin(other, event.resource));
    return service === undefined || begun === undefined ? [] : [[kebabCase(service), at - begun.at] as const];
  });
  return Object.fromEntries(created);
}

function isBegin(event: CdktfLine, resource: string): boolean {
  return event.kind === "begun" && event.action === "create" && event.resource === resource;
}

function kebabCase(name: string): string {
  return name.replace(/(?!^)[A-Z]/g, "-$&").toLowerCase();
}
